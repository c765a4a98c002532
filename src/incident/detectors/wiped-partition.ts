import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import type { PartitionState } from '../../kafka/cluster/snapshot.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import { hasRecordsBeforeEpoch, logOfLeader, logReadFromBroker } from './held-logs.js'
import { partitionAtEpoch, type SeenEmptyPartition, type WipedPartition } from './seen-partition.js'

/** Describes a log that was seen empty, once its old records are either safe or lost. `log` is the leader's log. */
export interface WipeCheckInput {
  readonly broker: number
  readonly seenAt: Date
  readonly seen: SeenEmptyPartition
  readonly state: PartitionState
  readonly log: ReplicaLog | null
  /** Whether the given replica was seen without any record. */
  readonly hadNothing: (broker: number) => boolean
  readonly now: Date
}

/**
 * Returns the partition as wiped if the records that other replicas held are gone. Example: broker 1 was seen empty in
 * epoch 7, while broker 2 held 13 records. If the leader's log now starts at offset 0 with epoch 7 or later, they are
 * lost. If it starts at offset 13 or later, retention may have deleted them, which is no wipe.
 */
export function detectWipeSinceSeenEmpty({
  broker,
  seenAt,
  seen,
  state,
  log,
  hadNothing,
  now,
}: WipeCheckInput): WipedPartition[] {
  const furthest = highestEndOfOtherReplicas(seen)
  // A topic that was never written to looks wiped after every outage. So if no replica was seen with records, a wipe is
  // reported only under three conditions: the log was certainly emptied, its broker is now the leader, and at least one
  // other replica was not seen empty.
  if (furthest === 0 && seen.unsure === true) return []
  const nothingToLose = seen.replicas.every((id) => id === broker || hadNothing(id))
  if (log === null || (furthest === 0 && (state.leader !== broker || nothingToLose))) return []
  return lacksOldRecords(seen, log) ? [wipedPartition(broker, seen, seenAt, now)] : []
}

/**
 * Whether an emptied replica rejoined the ISR without ever leading, and so cannot have truncated any other log. It is
 * false if another replica was seen with records, because the leader's log must then show whether they survived.
 */
export function hasRejoinedIsrWithNoRecordsAtRisk(
  broker: number,
  seen: SeenEmptyPartition,
  { leader, isr }: PartitionState,
): boolean {
  return seen.followsFirst === true && highestEndOfOtherReplicas(seen) === 0 && leader !== null && isr.includes(broker)
}

export function wipedPartition(broker: number, seen: SeenEmptyPartition, seenAt: Date, now: Date): WipedPartition {
  return { ...partitionAtEpoch(seen), broker, held: seen.held, seenAt, noticedAt: now }
}

/**
 * Whether a log starts after the records that the other replicas held, so that lacking them is no sign of a wipe. Example:
 * broker 1 was seen empty while broker 2 held offsets 0-4,999, and now starts at 6,000. If nothing shows what they held,
 * and the broker may have run unwatched, any deletion counts.
 */
export function hasRetentionPassed(seen: SeenEmptyPartition, log: ReplicaLog | null): boolean {
  if (log === null) return false
  const furthest = highestEndOfOtherReplicas(seen)
  return furthest > 0 ? log.logStartOffset >= furthest : seen.isOutdated === true && log.logStartOffset > 0
}

function lacksOldRecords(seen: SeenEmptyPartition, log: ReplicaLog): boolean {
  if (hasRetentionPassed(seen, log)) return false
  const [first] = log.epochs
  // If the records have no epochs, they may be the old ones, so the log does not count as lacking them.
  return isEmptyLog(log) || (first !== undefined && first.epoch >= seen.leaderEpoch)
}

/** Whether every replica has lost the records that were seen earlier, and no unread replica may still have them. */
export function haveAllReplicasLostOldRecords(
  seen: SeenEmptyPartition,
  evidence: PartitionEvidence | undefined,
  hadNothing: WipeCheckInput['hadNothing'],
): boolean {
  if (evidence === undefined || highestEndOfOtherReplicas(seen) === 0 || showsOldRecords(seen, evidence)) return false
  const { state } = evidence
  // A replica truncates its log only when it follows a leader. So if the leader epoch has not risen since `seen`, a
  // replica that has become empty too has probably started without its disk, which is no wipe.
  if (state.leaderEpoch <= seen.leaderEpoch) return false
  return state.replicas.every((broker) => {
    const log =
      logReadFromBroker(broker, evidence) ?? (state.isr.includes(broker) ? logOfLeader(state, evidence) : null)
    return log === null ? hadNothing(broker) : lacksOldRecords(seen, log)
  })
}

/**
 * Whether a loss was reported and must not be reported again. It is false if the partition is offline in or after the
 * epoch of that report and a replica shows the old records again, since they can then be lost a second time.
 */
export function isLossAlreadyReported(seen: SeenEmptyPartition, evidence: PartitionEvidence | undefined): boolean {
  if (seen.lossKnownEpoch === undefined) return false
  if (evidence?.state.leader !== null || evidence.state.leaderEpoch < seen.lossKnownEpoch) return true
  return !showsOldRecords(seen, evidence)
}

function showsOldRecords({ leaderEpoch }: SeenEmptyPartition, { replicas }: PartitionEvidence): boolean {
  return replicas.some((log) => log.kind === 'read' && hasRecordsBeforeEpoch(leaderEpoch, log))
}

/** Returns the highest log end offset that was read on any other replica, or 0 if no such log had records. */
export function highestEndOfOtherReplicas({ held }: Pick<SeenEmptyPartition, 'held'>): number {
  return Math.max(0, ...held.map(({ logEndOffset }) => logEndOffset))
}
