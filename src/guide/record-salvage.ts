import { resolve } from 'node:path'
import { partitionName } from '../cluster/snapshot.js'
import { groupBy } from '../lib/groups.js'
import type { IncidentEvent, PartitionRanges } from '../recovery/incident/event.js'
import type { LostRange } from '../recovery/planning/plan.js'
import { mergeRanges } from '../recovery/planning/ranges.js'
import type { SalvageManifest } from '../salvage/manifest.js'
import { readManifest } from '../salvage/manifest-file.js'
import { type IncidentStores, record } from './incident-stores.js'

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
