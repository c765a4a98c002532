import { NONE } from '../../lib/shared-lists.js'
import type { ReplicaLog } from '../cluster/replica-log.js'
import { sameEpochs } from '../cluster/same-reads.js'
import { byEpoch, lossOf, rangesOf } from './loss.js'
import { commonRanges, mergeRanges, type OffsetRange, within, withoutRanges } from './ranges.js'
import { epochsKnownFrom, hasUnknownEpochs } from './truncation.js'

// Compares the logs of one partition by ranges of offsets. A record is identified by its offset and its leader epoch.

/** The offsets of `other` that `leader` lacks. A log without any epoch can only be compared by its end offset. */
export function rangesLackedBy(leader: ReplicaLog, other: ReplicaLog): readonly OffsetRange[] {
  return hasUnknownEpochs(leader) || hasUnknownEpochs(other)
    ? byEpoch(other, leader.logEndOffset, other.logEndOffset)
    : lossOf(leader, other).ranges
}

/**
 * The offsets of `other` below the leader's log start that the leader may never have had. The leader's epoch history
 * begins at its log start, so nothing shows where an older epoch ended in its log.
 *
 * Example: broker 2 starts at offset 155 with epoch 3, and broker 1 has epoch 0 up to 41. Either broker 1 had fallen
 * behind, and retention has since deleted all those records. Or an unclean election chose a log that ended at 31, and
 * broker 2 never had 31-41.
 *
 * The same doubt applies to a leader with missing segments: Kafka has deleted nothing, yet the followers adopt its log
 * start.
 */
export function rangesOfUnknownBranch(leader: ReplicaLog, other: ReplicaLog): readonly OffsetRange[] {
  const [first] = leader.epochs
  if (first === undefined || other.logStartOffset >= leader.logStartOffset) return NONE
  if (leader.hasMissingSegments) return within(rangesOf(other), 0, leader.logStartOffset)
  if (other.epochs.some(({ epoch }) => leader.epochs.some((own) => own.epoch === epoch))) return NONE
  return olderThan(first.epoch, within(rangesOf(other), 0, leader.logStartOffset))
}

/**
 * The offsets on a stopped broker's disk that its leader lacks, although they are of the leader's epoch or a later one.
 * That happens only after the controllers were restored from a backup. Such a leader forgets its own later epochs, so
 * it may still have the records. They are therefore saved, and their loss is unknown.
 */
export function rangesOfReusedEpochs(
  leader: ReplicaLog,
  onDisk: ReplicaLog,
  leaderEpoch: number,
): readonly OffsetRange[] {
  return leaderEpoch < 0
    ? NONE
    : rangesLackedBy(leader, onDisk).filter(({ epoch }) => epoch !== null && epoch >= leaderEpoch)
}

/** The ranges that are known to have been written before a leader epoch. */
export function olderThan(leaderEpoch: number, ranges: readonly OffsetRange[]): OffsetRange[] {
  return ranges.filter(({ epoch }) => epoch !== null && epoch < leaderEpoch)
}

/**
 * The parts of `ranges`, which all come from one other log, that `log` lacks. Two logs that have one offset in the same
 * epoch are equal below it, even if their epoch histories differ there. A follower notes an epoch at the first record
 * that it fetches, and the cleaner may have removed the earlier ones. Example: epoch 1 begins at offset 10, and 10-14
 * are compacted away. A follower that catches up then counts 10-14 as epoch 0, and neither log lacks anything.
 */
export function missingFrom(log: ReplicaLog, ranges: readonly OffsetRange[]): readonly OffsetRange[] {
  const unmatched = unmatchedIn(log, ranges)
  return unmatched.length === 0 ? unmatched : within(unmatched, agreedEnd(log, ranges), Number.POSITIVE_INFINITY)
}

/** The offset after the last one that a log has in the same epoch as `ranges`, or 0 if there is none. */
function agreedEnd(log: ReplicaLog, ranges: readonly OffsetRange[]): number {
  return commonRanges(ranges, rangesOf(log)).reduce((end, { to }) => Math.max(end, to + 1), 0)
}

/**
 * The parts of `ranges`, which may come from diverged logs, that a log does not have in the same epoch. Offsets below
 * its start do not count: retention has deleted them.
 */
export function unmatchedIn(log: ReplicaLog, ranges: readonly OffsetRange[]): readonly OffsetRange[] {
  return withoutRanges(within(ranges, epochsKnownFrom(log), Number.POSITIVE_INFINITY), rangesOf(log))
}

/**
 * The offsets that a replica and its leader assign to different epochs only because of compaction (see `missingFrom`).
 * Offsets that a diverged log really holds are left out, and so are those in `cut`, which were truncated.
 */
export function compactedGaps(
  leader: ReplicaLog,
  known: readonly ReplicaLog[],
  cut: readonly OffsetRange[],
): readonly OffsetRange[] {
  const histories = known.filter((log) => !isPrefixOf(leader, log)).map(rangesOf)
  if (histories.length === 0) return NONE
  const unmatched = histories.flatMap((ranges) => unmatchedIn(leader, ranges))
  const diverged = histories.flatMap((ranges) => missingFrom(leader, ranges))
  return withoutRanges(unmatched, [...cut, ...diverged])
}

/** Whether `log` has the epoch history of `whole`, and ends no later. Most replicas do, and need no comparison. */
function isPrefixOf(whole: ReplicaLog, log: ReplicaLog): boolean {
  return log.logEndOffset <= whole.logEndOffset && sameEpochs(log.epochs, whole.epochs)
}

/**
 * The offsets that count as truncated under `leader`. They are those of `held` that it lacks, and those of `before`
 * that its epochs cannot show to be back:
 * - offsets below its epoch history, as when retention has since passed them, and offsets without a known epoch;
 * - offsets that one of the `known` logs lacks, although it equals the leader's log beyond them. The leader then has
 *   only a compacted gap there, which it assigns to the epoch of the truncated records.
 * @param known the replicas' logs as they were read
 * @param held the offsets that any replica was seen to hold
 * @param before the offsets that counted as truncated until now
 */
export function truncatedRangesOf(
  leader: ReplicaLog,
  known: readonly ReplicaLog[],
  held: readonly OffsetRange[],
  before: readonly OffsetRange[],
): OffsetRange[] {
  const lacked = (log: ReplicaLog) => within(unmatchedIn(log, before), 0, agreedEnd(leader, rangesOf(log)))
  const inGaps = before.length === 0 ? NONE : known.flatMap(lacked)
  const notComparable = within(before, 0, epochsKnownFrom(leader)).concat(before.filter(({ epoch }) => epoch === null))
  return mergeRanges([...notComparable, ...inGaps, ...unmatchedIn(leader, held)])
}
