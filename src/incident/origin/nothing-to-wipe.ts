import { findPartition } from '../../kafka/cluster/partition-map.js'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import type { PartitionState, TopicPartition } from '../../kafka/cluster/snapshot.js'
import { olderThan } from '../../kafka/replication/log-ranges.js'
import { rangesOf } from '../../kafka/replication/loss.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import { lookAt } from '../disks/host-reads.js'
import { isExact, type Progress, type SeenLog, type WatchedPartition } from '../state/progress.js'
import { isUnknownOn } from '../state/unknown-loss-list.js'
import type { LogOrigins } from './log-origin.js'

// A log that begins at offset 0 in a late leader epoch wipes the replicas that have older records. Once those replicas
// are read, it may turn out that there are no such records.

/** Whether this leader cannot wipe anything on a stopped broker, as its disk shows. */
export function hasNothingToWipe(
  progress: Progress,
  partition: TopicPartition,
  broker: number,
  leaderLog: ReplicaLog | null,
): boolean {
  const watched = findPartition(progress.partitions, partition)
  const seen = watched?.logs.find(({ log }) => log.broker === broker)
  // In ZooKeeper mode, the disks are read before any partition is known.
  const early = findPartition(lookAt(progress, broker, null)?.logs ?? [], partition)
  if (seen === undefined && early?.end === 0 && early.isTorn !== true) return true
  const first = leaderLog?.epochs[0]?.epoch ?? Number.POSITIVE_INFINITY
  return watched !== undefined && seen?.source === 'disk' && showsNoRecordBefore(first, watched, seen)
}

/**
 * Whether logs of the partition count as emptied, but can wipe nothing: every other replica was read without an older
 * record, before it could follow them.
 *
 * Example: broker 1 is declared emptied, and is stopped because it leads with records from epoch 5 on. The logs of
 * brokers 2 and 3 turn out to begin in epoch 5 too. When they follow broker 1 again, that is no wipe.
 *
 * If broker 2 was in sync with broker 1, its log counts as emptied too, and may have lost older records before it was
 * read. Broker 3 then has to show that the log begins in epoch 5. An empty log there may only have fallen behind.
 */
export function isEmptiedLogHarmless(watched: WatchedPartition, state: PartitionState, origins: LogOrigins): boolean {
  const epochs = state.replicas.flatMap((id) => origins.emptiedIn(id, state) ?? [])
  if (epochs.length === 0 || epochs.length === state.replicas.length) return false
  const hasNothingOlder = (id: number): boolean => {
    const seen = watched.logs.find(({ log }) => log.broker === id)
    if (seen === undefined || (epochs.length > 1 && isEmptyLog(seen.log))) return false
    const isUntruncated = state.leader === null ? isExact(seen, state.leaderEpoch) : seen.source === 'disk'
    return isUntruncated && showsNoRecordBefore(Math.max(...epochs), watched, seen)
  }
  return state.replicas.every((id) => origins.emptiedIn(id, state) !== undefined || hasNothingOlder(id))
}

/** Whether the log was read without damage, and neither it nor any other replica was ever seen with an older record. */
function showsNoRecordBefore(epoch: number, watched: WatchedPartition, { log }: SeenLog): boolean {
  const isComparable = log.logEndOffset === 0 || (log.epochs.length > 0 && log.epochCoverage === 'whole')
  return (
    isComparable &&
    !isUnknownOn(watched, log.broker) &&
    olderThan(epoch, watched.held.concat(rangesOf(log))).length === 0
  )
}
