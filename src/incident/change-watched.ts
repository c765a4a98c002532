import { byTopicPartition, partitionName, type TopicPartition } from '../kafka/cluster/snapshot.js'
import { NONE } from '../lib/shared-lists.js'
import type { Progress, WatchedPartition } from './record.js'

export function newlyWatched({ topic, partition }: TopicPartition): WatchedPartition {
  return {
    topic,
    partition,
    state: null,
    logs: NONE,
    held: NONE,
    cut: NONE,
    saved: NONE,
    givenUp: NONE,
    produced: NONE,
    producedRecords: 0,
    unknownOn: NONE,
  }
}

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
