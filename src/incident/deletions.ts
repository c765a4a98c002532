import { findPartition } from '../kafka/cluster/partition-map.js'
import { type ReplicaLog, showsDeletion } from '../kafka/cluster/replica-log.js'
import { lastLeader, type PartitionState, type TopicPartition } from '../kafka/cluster/snapshot.js'
import { commonRanges, type LostRange, mergeRanges, within, withoutRanges } from '../kafka/replication/ranges.js'
import { NONE } from '../lib/shared-lists.js'
import { rangesLackedBy, rangesOf, rangesOfUnknownBranch } from './log-ranges.js'
import type { Progress, ServedAgain, WatchedPartition } from './record.js'

/**
 * Notes the offsets that one replica has deleted while another log still holds them, and those that the leader serves.
 * `before` and `after` are the partition without and with the logs that were just `read`.
 *
 * DeleteRecords and retention reach only the replicas that run, and a kill can undo them. Example: broker 1 deletes up
 * to offset 890 and dies. The stale broker 2 is elected with 0-299, and serves those again. Offsets 300-899 are saved
 * from the disk of broker 1, but only 890-899 may be replayed.
 *
 * A deletion never makes a save needless and never hides a loss, because a lost epoch checkpoint can look like one.
 */
export function withDeletions(
  before: WatchedPartition,
  after: WatchedPartition,
  state: PartitionState,
  read: readonly ReplicaLog[],
): WatchedPartition {
  const seen = before.logs.map(({ log, salvageable }) => salvageable ?? log)
  if (
    after.deleted === undefined &&
    after.servedAgain === undefined &&
    !seen.some(showsDeletion) &&
    !read.some(showsDeletion)
  )
    return after
  const logs = read.concat(seen.filter(({ broker }) => !read.some((log) => log.broker === broker)))
  const leader = read.find(({ broker }) => broker === state.leader)
  // While a partition is in service, each replica applies retention by itself, so different log starts mean nothing.
  const isDisturbed = state.leader === null || before.state?.leader === null
  const passedOver = seen.filter((log) => commonRanges(after.cut, rangesOf(log)).length > 0)
  const witnesses = (isDisturbed ? seen : passedOver).concat(
    state.leader === null ? read : leader?.historyStart !== undefined ? [leader] : NONE,
  )
  // An empty log has no epoch that shows its branch, so it speaks only for a partition that its broker led last.
  const isOnKnownBranch = (log: ReplicaLog): boolean =>
    log.epochs.length > 0 || (state.leader === null && lastLeader(state) === log.broker)
  const found = witnesses
    .filter(isOnKnownBranch)
    .flatMap((witness) => logs.flatMap((log) => rangesDeletedBy(witness, log)))
  const deleted = mergeRanges(found.concat(after.deleted ?? NONE))
  const { servedAgain: known, ...rest } = after
  const servedAgain = leader === undefined ? known : servedAgainBy(leader, deleted)
  const successor =
    before.state?.leader === null ? (seen.find(({ broker }) => broker === state.leader) ?? leader) : undefined
  const ofUnknownBranch = successor === undefined ? [] : seen.flatMap((log) => rangesOfUnknownBranch(successor, log))
  return {
    ...rest,
    ...(ofUnknownBranch.length > 0 && {
      ofUnknownBranch: mergeRanges(ofUnknownBranch.concat(after.ofUnknownBranch ?? NONE)),
    }),
    ...(deleted.length > 0 && { deleted }),
    ...(servedAgain && { servedAgain }),
  }
}

/** The offsets of `log` that the witness has deleted. It never had those of a branch that had diverged before. */
function rangesDeletedBy(witness: ReplicaLog, log: ReplicaLog): readonly LostRange[] {
  const end = witness.historyStart ?? witness.logStartOffset
  if (end <= log.logStartOffset) return NONE
  const held = within(rangesOf(log), 0, end)
  const belowStart = withoutRanges(within(held, 0, witness.logStartOffset), rangesLackedBy(witness, log))
  return belowStart.concat(commonRanges(held, rangesOf(witness)))
}

function servedAgainBy(leader: ReplicaLog, deleted: readonly LostRange[]): ServedAgain | undefined {
  const [served, from] = [commonRanges(deleted, rangesOf(leader)), leader.logStartOffset]
  if (served.length > 0) return { from, end: Math.max(...served.map(({ to }) => to + 1)) }
  return leader.historyStart === null ? { from, end: null } : undefined
}

/** Whether a leader with this log start no longer serves the deleted records. */
export function isDeletedAgain({ from, end }: ServedAgain, logStartOffset: number): boolean {
  return end === null ? logStartOffset > from : logStartOffset >= end
}

/** The deleted offsets of a partition, as this incident and the earlier ones know them. */
export function deletedRangesOf(progress: Progress, partition: TopicPartition): LostRange[] {
  return [progress, ...(progress.earlier ?? [])].flatMap(
    ({ partitions }) => findPartition(partitions, partition)?.deleted ?? NONE,
  )
}
