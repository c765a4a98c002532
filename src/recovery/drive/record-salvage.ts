import { resolve } from 'node:path'
import type { IncidentEvent, PartitionRanges } from '../../incident/event.js'
import { type IncidentStores, record } from '../../incident/incident-stores.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import type { LostRange } from '../../kafka/replication/ranges.js'
import { mergeRanges } from '../../kafka/replication/ranges.js'
import { groupBy } from '../../lib/groups.js'
import type { SalvageManifest } from '../../salvage/manifest.js'
import { readManifest } from '../../salvage/manifest-file.js'

export function rangesByPartition(
  entries: readonly { readonly topic: string; readonly partition: number; readonly ranges: readonly LostRange[] }[],
): PartitionRanges[] {
  return [...groupBy(entries, partitionName).values()].flatMap((same) => {
    const [first] = same
    const ranges = mergeRanges(same.flatMap((entry) => entry.ranges))
    return first === undefined ? [] : [{ topic: first.topic, partition: first.partition, ranges }]
  })
}

/** Only what the manifest lists counts as saved. */
export function savedEvent(folder: string, { files }: SalvageManifest, at: Date): IncidentEvent {
  return { type: 'saved', folder: resolve(folder), partitions: rangesByPartition(files), at }
}

/** Notes a salvage that was taken outside the steps, so that it is neither taken again nor left unproduced. */
export async function recordSalvage(stores: IncidentStores, folder: string): Promise<void> {
  const manifest = await readManifest(folder)
  await record(stores, manifest.clusterId, savedEvent(folder, manifest, new Date()))
}
