import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { rangesOf } from '../../kafka/replication/loss.js'
import { commonRanges, type OffsetRange, within } from '../../kafka/replication/ranges.js'
import { NONE } from '../../lib/shared-lists.js'
import { type Commit, groupBeforeElection, refersToOldLog, type Truncation } from '../state/truncation.js'
import { endOfKeptEpochs, truncationOffset, unexplained } from './truncation-offset.js'

/** A leader that a reading shows or a dry run foresees, and what was known of its partition before. */
export interface NewLeader {
  readonly log: ReplicaLog
  readonly leaderEpoch: number
  /** The replicas' logs as they were last read before the election. */
  readonly logsBefore: readonly ReplicaLog[]
  /** The offsets that were seen on a replica, and that the leader lacks. */
  readonly lacked: readonly OffsetRange[]
  /** The commits that were read while the partition was offline. */
  readonly commits: readonly Commit[]
}

/**
 * A partition's truncations once the new leader's log is known. In `noted`, an election still has no offset.
 *
 * Whatever the leader lacks beyond those was truncated by an earlier election, which this program did not see. The
 * commits may have been made after that one, so its groups are left to the next reading of the commits.
 */
export function truncationsUnder(leader: NewLeader, noted: readonly Truncation[]): Truncation[] {
  let all = noted.filter(({ offset }) => offset !== null).map((one) => raisedByLeader(one, leader))
  for (const election of noted) if (election.offset === null) all = withElection(all, election, leader)
  // The newest epoch comes first, because its truncation may also explain the older ones.
  for (const range of leader.lacked.toSorted((a, b) => (b.epoch ?? 0) - (a.epoch ?? 0) || a.from - b.from)) {
    if (range.epoch === null || unexplained([range], all).length === 0) continue
    const isUnclean = wasCommitted([range], leader.logsBefore)
    const unseen = { leaderEpoch: range.epoch, isUnclean, isChecked: false, groups: NONE }
    all = withElection(all, unseen, { ...leader, commits: NONE })
  }
  return all
}

/** Whether one of the logs has some of these offsets below its high watermark, where consumers can have read them. */
export function wasCommitted(ranges: readonly OffsetRange[], logs: readonly ReplicaLog[]): boolean {
  return logs.some(
    (log) => commonRanges(ranges, within(rangesOf(log), 0, log.highWatermark ?? log.logEndOffset)).length > 0,
  )
}

/**
 * Adds the truncation of an election.
 *
 * A leader can bring back records that an earlier truncation had removed. Example: a log has offsets 0-999 up to epoch
 * 4. An emptied leader begins again in epoch 7 and takes 30 records, and then the old log is elected. That makes two
 * truncations. The records of epoch 7 are removed from offset 0, so a group that has read them must go back to 0. The
 * older ones end at 1,000, so a group that has committed 800 in epoch 4 stays where it is, and proves no loss.
 */
function withElection(
  known: readonly Truncation[],
  election: Omit<Truncation, 'offset'>,
  { log, logsBefore, lacked, commits }: NewLeader,
): Truncation[] {
  const withGroups = (truncation: Truncation & { readonly offset: number }, some = commits): Truncation => ({
    ...truncation,
    groups: some.map((commit) => groupBeforeElection(commit, truncation, known)),
  })
  const removed = unexplained(lacked, known)
  const offset = truncationOffset(log, election.leaderEpoch, removed)
  const kept = endOfKeptEpochs(log, election.leaderEpoch)
  const servedUntil = logsBefore.find(({ broker }) => broker === log.broker)?.highWatermark ?? 0
  // A stale tail was never committed, so no group has read it. An old log may return without its high watermark.
  const isRestored = kept !== null && kept.endOffset > offset && (offset === 0 || servedUntil > offset)
  const laterEpochs = isRestored
    ? removed.flatMap(({ epoch }) => (epoch !== null && epoch > kept.epoch ? epoch : []))
    : []
  if (!isRestored || laterEpochs.length === 0) return [...known, withGroups({ ...election, offset })]
  const firstEpoch = Math.min(...laterEpochs)
  const branch = withGroups({ ...election, offset, firstEpoch })
  if (known.some(({ leaderEpoch }) => leaderEpoch >= kept.epoch && leaderEpoch < firstEpoch)) return [...known, branch]
  // Only a commit can show that the restored log was once longer, so no group is in doubt without that proof.
  const end = { ...election, leaderEpoch: firstEpoch - 1, offset: kept.endOffset, isUnclean: false }
  const ofOldLog = commits.filter((commit) => refersToOldLog(commit, end, null))
  return [...known, withGroups(end, ofOldLog), branch]
}

/**
 * Raises a truncation to the end of the records that the leader has brought back. One of an earlier incident stays,
 * because the offsets that it has removed are no longer in `lacked`.
 */
function raisedByLeader(truncation: Truncation, { log, leaderEpoch, lacked }: NewLeader): Truncation {
  if (truncation.offset === null || truncation.isOfEarlierIncident || truncation.firstEpoch !== undefined)
    return truncation
  // Stale metadata can still name the leader from before a truncation, whose log has brought nothing back.
  if (truncation.leaderEpoch >= leaderEpoch || endOfKeptEpochs(log, truncation.leaderEpoch) === null) return truncation
  const offset = truncationOffset(log, truncation.leaderEpoch, lacked)
  if (offset <= truncation.offset) return truncation
  const { logStartOffset: _, lastKeptTimestamp: __, groups, ...rest } = truncation
  return {
    ...rest,
    offset,
    groups: groups.map((group) =>
      Math.max(group.committed ?? 0, group.offset) > offset ? group : { ...group, outcome: 'unaffected' },
    ),
  }
}
