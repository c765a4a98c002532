import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import type { PartitionState } from '../../kafka/cluster/snapshot.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import { hasRecordsBeforeEpoch, logOfLeader, logReadFromBroker } from './held-logs.js'
import { partitionAtEpoch, type SeenEmptyPartition, type WipedPartition } from './seen-partition.js'

/** A remembered empty log whose old records are now either safe or lost for good. `log` is the leader's log. */
export interface SettledEmptyLog {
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
export function wipedSinceSeenEmpty({
  broker,
  seenAt,
  seen,
  state,
  log,
  hadNothing,
  now,
}: SettledEmptyLog): WipedPartition[] {
  const furthest = highestEndOfOtherReplicas(seen)
  // A topic that was never written to looks wiped after every outage. So if no replica was seen with records, the log
  // must surely have been emptied, its broker must lead, and another replica must possibly have had records.
  if (furthest === 0 && seen.unsure === true) return []
  const nothingToLose = seen.replicas.every((id) => id === broker || hadNothing(id))
  if (log === null || (furthest === 0 && (state.leader !== broker || nothingToLose))) return []
  return lacksOldRecords(seen, log) ? [wipedPartition(broker, seen, seenAt, now)] : []
}

/** Whether an emptied replica rejoined the ISR without ever leading, and so cannot have truncated any other log. */
export function hasCaughtUpAsFollower(
  broker: number,
  seen: SeenEmptyPartition,
  { leader, isr }: PartitionState,
): boolean {
  return seen.followsFirst === true && highestEndOfOtherReplicas(seen) === 0 && leader !== null && isr.includes(broker)
}

export function wipedPartition(broker: number, seen: SeenEmptyPartition, seenAt: Date, now: Date): WipedPartition {
  return { ...partitionAtEpoch(seen), broker, held: seen.held, seenAt, noticedAt: now }
}

function lacksOldRecords(seen: SeenEmptyPartition, log: ReplicaLog): boolean {
  const furthest = highestEndOfOtherReplicas(seen)
  if (furthest > 0 && log.logStartOffset >= furthest) return false
  const [first] = log.epochs
  // If the records have no epochs, they may be the old ones, so the log does not count as lacking them.
  return isEmptyLog(log) || (first !== undefined && first.epoch >= seen.leaderEpoch)
}

/** Whether every replica has lost the records that were seen earlier, and no unread replica may still have them. */
export function areAllCopiesTruncated(
  seen: SeenEmptyPartition,
  evidence: PartitionEvidence | undefined,
  hadNothing: SettledEmptyLog['hadNothing'],
): boolean {
  if (evidence === undefined || highestEndOfOtherReplicas(seen) === 0 || showsOldRecords(seen, evidence)) return false
  const { state } = evidence
  // Logs are truncated only under a leader. If none was elected since, an empty log means an unmounted disk.
  if (state.leaderEpoch <= seen.leaderEpoch) return false
  return state.replicas.every((broker) => {
    const log =
      logReadFromBroker(broker, evidence) ?? (state.isr.includes(broker) ? logOfLeader(state, evidence) : null)
    return log === null ? hadNothing(broker) : lacksOldRecords(seen, log)
  })
}

/** Whether a loss was reported and still applies. Records that reappear in a later outage can be lost again. */
export function isLossAlreadyReported(seen: SeenEmptyPartition, evidence: PartitionEvidence | undefined): boolean {
  if (seen.lossKnownEpoch === undefined) return false
  if (evidence?.state.leader !== null || evidence.state.leaderEpoch < seen.lossKnownEpoch) return true
  return !showsOldRecords(seen, evidence)
}

function showsOldRecords({ leaderEpoch }: SeenEmptyPartition, { replicas }: PartitionEvidence): boolean {
  return replicas.some((log) => log.kind === 'read' && hasRecordsBeforeEpoch(leaderEpoch, log))
}

/** Returns the highest log end that the other replicas were read with, or 0 if none was read with records. */
export function highestEndOfOtherReplicas({ held }: Pick<SeenEmptyPartition, 'held'>): number {
  return Math.max(0, ...held.map(({ logEndOffset }) => logEndOffset))
}
