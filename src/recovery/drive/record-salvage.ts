import { resolve } from 'node:path'
import type { IncidentEvent, PartitionRanges } from '../../incident/event.js'
import { type IncidentStores, record } from '../../incident/incident-stores.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import type { LostRange } from '../../kafka/replication/ranges.js'
import { mergeRanges } from '../../kafka/replication/ranges.js'
import { groupBy } from '../../lib/groups.js'
import type { SalvageManifest } from '../../salvage/manifest.js'
import { readManifest } from '../../salvage/manifest-file.js'

export function mergeRangesByPartition(
  entries: readonly { readonly topic: string; readonly partition: number; readonly ranges: readonly LostRange[] }[],
): PartitionRanges[] {
  return [...groupBy(entries, partitionName).values()].flatMap((same) => {
    const [first] = same
    const ranges = mergeRanges(same.flatMap((entry) => entry.ranges))
    return first === undefined ? [] : [{ topic: first.topic, partition: first.partition, ranges }]
  })
}

/** The event that records a salvage. Only the offsets that its manifest lists count as saved. */
export function salvageSavedEvent(folder: string, { files }: SalvageManifest, at: Date): IncidentEvent {
  return { type: 'saved', folder: resolve(folder), partitions: mergeRangesByPartition(files), at }
}

/** Records a salvage that was taken outside the steps, so that the steps replay it and do not save its records again. */
export async function recordSalvage(stores: IncidentStores, folder: string): Promise<void> {
  const manifest = await readManifest(folder)
  await record(stores, manifest.clusterId, salvageSavedEvent(folder, manifest, new Date()))
}
