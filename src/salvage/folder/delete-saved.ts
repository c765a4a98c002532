import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { chunks } from '../../lib/groups.js'
import type { SalvageManifest } from '../manifest.js'
import { writeManifest } from '../manifest-file.js'

/** Each removal can wait for the disk, and a folder of saved records (a salvage) can have thousands of subfolders. */
const REMOVED_AT_ONCE = 64

/**
 * Deletes what a salvage holds of these partitions, and its folder if nothing else is saved there. The caller has
 * locked the folder. The manifest changes first, so a kill leaves a salvage that still opens.
 * @throws the system's error
 */
export async function deleteSaved(
  folder: string,
  manifest: SalvageManifest,
  partitions: readonly TopicPartition[],
): Promise<void> {
  const names = new Set(partitions.map(partitionName))
  const stays = (entry: TopicPartition): boolean => !names.has(partitionName(entry))
  const [files, missing] = [manifest.files.filter(stays), manifest.missing.filter(stays)]
  await writeManifest(folder, { ...manifest, files, missing })
  const remove = (path: string): Promise<void> => rm(path, { recursive: true, force: true })
  for (const some of chunks([...names], REMOVED_AT_ONCE))
    await Promise.all(some.map((name) => remove(join(folder, name))))
  if (files.length === 0) await remove(folder)
}
