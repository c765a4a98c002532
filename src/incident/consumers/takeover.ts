import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import type { OffsetRange } from '../../kafka/replication/ranges.js'
import {
  type Commit,
  groupBeforeElection,
  groupInOldLog,
  refersToOldLog,
  type Truncation,
} from '../state/truncation.js'
import { endOfKeptEpochs, truncationOffset, unexplained } from './truncation-offset.js'

/** A new leader, and what was known of its partition at the election. */
export interface Takeover {
  readonly log: ReplicaLog
  /** The leader's high watermark before the election. Consumers may have read its records below that. */
  readonly servedUntil: number
  /** The offsets that were seen on a replica, and that the leader lacks. */
  readonly lacked: readonly OffsetRange[]
  readonly commits: readonly Commit[]
}

/**
 * Adds the truncation of an election, now that the new leader's log shows its offset. The `known` ones have passed
 * through `raisedByLeader`.
 *
 * A leader can bring back records that an earlier truncation had removed. Example: a log has offsets 0-999 up to epoch
 * 4. An emptied leader begins again in epoch 7 and takes 30 records, and then the old log is elected. That makes two
 * truncations. The records of epoch 7 are removed from offset 0, so a group that has read them must go back to 0. The
 * older ones end at 1,000, so a group that has committed 800 in epoch 4 stays where it is, and proves no loss.
 */
export function withElection(
  known: readonly Truncation[],
  election: Omit<Truncation, 'offset'>,
  { log, servedUntil, lacked, commits }: Takeover,
): Truncation[] {
  const removed = unexplained(lacked, known)
  const offset = truncationOffset(log, election.leaderEpoch, removed)
  const kept = endOfKeptEpochs(log, election.leaderEpoch)
  // A stale tail was never committed, so no group has read it. An old log may return without its high watermark.
  const isRestored = kept !== null && kept.endOffset > offset && (offset === 0 || servedUntil > offset)
  const laterEpochs = isRestored
    ? removed.flatMap(({ epoch }) => (epoch !== null && epoch > kept.epoch ? epoch : []))
    : []
  if (!isRestored || laterEpochs.length === 0)
    return [...known, { ...election, offset, groups: commits.map((commit) => groupInOldLog(commit, offset)) }]
  const firstEpoch = Math.min(...laterEpochs)
  const branch = { ...election, offset, firstEpoch }
  const groups = commits.map((commit) => groupBeforeElection(commit, branch, known))
  if (known.some(({ leaderEpoch }) => leaderEpoch >= kept.epoch && leaderEpoch < firstEpoch))
    return [...known, { ...branch, groups }]
  // Only a commit can show that the restored log was once longer, so no group is in doubt without that proof.
  const end = { ...election, leaderEpoch: firstEpoch - 1, offset: kept.endOffset, isUnclean: false }
  const ofOldLog = commits.filter((commit) => refersToOldLog(commit, end, null))
  return [
    ...known,
    { ...end, groups: ofOldLog.map((commit) => groupInOldLog(commit, end.offset)) },
    { ...branch, groups },
  ]
}

/**
 * Raises a truncation to the end of the records that the leader has brought back. One of an earlier incident stays,
 * because the offsets that it has removed are no longer in `lacked`.
 */
export function raisedByLeader(truncation: Truncation, { log, lacked }: Takeover): Truncation {
  if (truncation.offset === null || truncation.isOfEarlierIncident || truncation.firstEpoch !== undefined)
    return truncation
  if (endOfKeptEpochs(log, truncation.leaderEpoch) === null) return truncation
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
