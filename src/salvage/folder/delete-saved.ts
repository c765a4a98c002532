import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { eachInSlices, sharedSlices } from '../../lib/slices.js'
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
  // Removing a small folder through the thread pool takes a dozen of its turns, and there can be thousands.
  const paths = [...names].map((name) => join(folder, name)).concat(files.length === 0 ? folder : [])
  await eachInSlices(paths, sharedSlices, 1, (path) => rmSync(path, { recursive: true, force: true }))
}
