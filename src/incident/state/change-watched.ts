import type { UnknownLossCause } from '../../kafka/cluster/replica-log.js'
import { byTopicPartition, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { NONE } from '../../lib/shared-lists.js'
import type { Progress, WatchedPartition } from './progress.js'
import { withUnknownLossOn } from './unknown-loss-list.js'

// The incident state tracks (watches) each partition whose records may be truncated. These helpers change that list.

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
    unknownLosses: NONE,
  }
}

/** A partition's log on one broker. */
export interface LogOnBroker extends TopicPartition {
  readonly broker: number
}

/** Marks the loss in each of these logs as unknown. */
export function withUnknownLosses(progress: Progress, logs: readonly LogOnBroker[], cause: UnknownLossCause): Progress {
  if (logs.length === 0) return progress
  const partitions = changed(progress, logs, (watched, { broker }) => withUnknownLossOn(watched, [broker], cause))
  return { ...progress, partitions }
}

/**
 * Applies `change` to the watched partition of each entry, and returns all of them. A partition that is not watched yet
 * is added.
 */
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
