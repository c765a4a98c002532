import { resolve } from 'node:path'
import { type IncidentStores, record } from '../../../incident/incident-stores.js'
import type { IncidentEvent, PartitionRanges } from '../../../incident/state/event.js'
import type { SalvageMaker } from '../../../incident/state/progress.js'
import { findPartition } from '../../../kafka/cluster/partition-map.js'
import { partitionName, sameTopic } from '../../../kafka/cluster/snapshot.js'
import type { OffsetRange } from '../../../kafka/replication/ranges.js'
import { mergeRanges } from '../../../kafka/replication/ranges.js'
import { SalvageFolderError } from '../../../salvage/folder/folder-error.js'
import type { SalvagedFile, SalvageManifest } from '../../../salvage/manifest.js'
import { readManifest } from '../../../salvage/manifest-file.js'

export function mergeRangesByPartition(
  entries: readonly { readonly topic: string; readonly partition: number; readonly ranges: readonly OffsetRange[] }[],
): PartitionRanges[] {
  return [...Map.groupBy(entries, partitionName).values()].flatMap((same) => {
    const [first] = same
    const ranges = mergeRanges(same.flatMap((entry) => entry.ranges))
    return first === undefined ? [] : [{ topic: first.topic, partition: first.partition, ranges }]
  })
}

/** The event that records a salvage. Only the offsets that its manifest lists count as saved. */
export function salvageSavedEvent(
  folder: string,
  { files }: Pick<SalvageManifest, 'files'>,
  at: Date,
  maker?: SalvageMaker,
): IncidentEvent {
  return { type: 'saved', folder: resolve(folder), partitions: mergeRangesByPartition(files), ...maker, at }
}

/** Records a salvage, so that the steps replay it and do not save its records again. */
export async function recordSalvage(stores: IncidentStores, folder: string, maker?: SalvageMaker): Promise<void> {
  const { clusterId, files } = await filesOfPresentTopics(stores, folder)
  await record(stores, clusterId, salvageSavedEvent(folder, { files }, new Date(), maker))
}

/** A folder that is used again may hold files of a deleted topic. Their offsets say nothing about a new one of that name. */
async function filesOfPresentTopics(stores: IncidentStores, folder: string) {
  const { clusterId, files } = await readManifest(folder)
  const { partitions: watched } = await stores.progress.load(clusterId)
  const isPresent = (file: SalvagedFile): boolean =>
    sameTopic(file, findPartition(watched, file)?.state?.topicId ?? null)
  return { clusterId, watched, files: files.filter(isPresent) }
}

/**
 * Records a salvage of whole disks for the partitions that the incident state watches. Any other partition has lost
 * nothing that the steps know of, or belongs to a cluster whose metadata is lost.
 */
export async function recordWholeDisks(stores: IncidentStores, folder: string): Promise<void> {
  const { clusterId, watched, files: present } = await filesOfPresentTopics(stores, folder)
  const files = present.filter((file) => findPartition(watched, file) !== undefined)
  if (files.length > 0) await record(stores, clusterId, salvageSavedEvent(folder, { files }, new Date()))
}

/**
 * Returns a `catch` handler for a save. If the folder has filled up, it records the part that was saved, so that the
 * next save needs room only for the rest. It always rethrows the error.
 */
export function recordingSavedPart(
  stores: IncidentStores,
  folder: string,
  maker?: SalvageMaker,
): (error: unknown) => Promise<never> {
  return async (error) => {
    if (error instanceof SalvageFolderError && error.isSavedPartKept)
      await recordSalvage(stores, folder, maker).catch(() => {})
    throw error
  }
}
