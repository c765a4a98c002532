import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { SalvageManifest } from '../manifest.js'
import { writeManifest } from '../manifest-file.js'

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
  for (const path of files.length === 0 ? [folder] : [...names].map((name) => join(folder, name))) {
    await rm(path, { recursive: true, force: true })
  }
}
