import { byTopicPartition, partitionName, type TopicPartition } from '../kafka/cluster/snapshot.js'
import { newlyWatched } from './observe-partitions.js'
import type { Progress, WatchedPartition } from './record.js'

/** The watched partitions with each of `entries` applied to its own; those that are not watched yet are added. */
export function changed<Entry extends TopicPartition>(
  { partitions }: Progress,
  entries: readonly Entry[],
  change: (watched: WatchedPartition, entry: Entry) => WatchedPartition,
): WatchedPartition[] {
  const byName = new Map(partitions.map((watched) => [partitionName(watched), watched]))
  for (const entry of entries) {
    const name = partitionName(entry)
    byName.set(name, change(byName.get(name) ?? newlyWatched(entry), entry))
  }
  return [...byName.values()].sort(byTopicPartition)
}
