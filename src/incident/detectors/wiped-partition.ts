import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import type { PartitionState } from '../../kafka/cluster/snapshot.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import { hasOlderThan, leaderLog, readLog } from './held-logs.js'
import { type SeenEmptyPartition, seenPartition, type WipedPartition } from './seen-partition.js'

/** A remembered empty log whose partition is settled: `log` is that of its leader, which every replica in sync follows. */
export interface Settled {
  readonly broker: number
  readonly seenAt: Date
  readonly seen: SeenEmptyPartition
  readonly state: PartitionState
  readonly log: ReplicaLog | null
  /** Whether that replica was seen without a record. */
  readonly hadNothing: (broker: number) => boolean
  readonly now: Date
}

/**
 * The partition, if the records that others held are gone: the leader's log has none of an epoch from before, and does not begin beyond what
 * they held (retention would explain that). Where nothing is known of the others, only where the emptied broker itself leads, and was surely emptied:
 * topics that nothing was ever written to look the same after each outage.
 */
export function wipedSince({ broker, seenAt, seen, state, log, hadNothing, now }: Settled): WipedPartition[] {
  const furthest = furthestHeld(seen)
  if (furthest === 0 && seen.unsure === true) return []
  const nothingToLose = seen.replicas.every((id) => id === broker || hadNothing(id))
  if (log === null || (furthest === 0 && (state.leader !== broker || nothingToLose))) return []
  return lacksOldRecords(seen, log) ? [wipedPartition(broker, seen, seenAt, now)] : []
}

/** Whether an emptied replica is in sync by copying. It has cut no other log, so its own explains nothing any more. */
export function hasCaughtUp(broker: number, seen: SeenEmptyPartition, { leader, isr }: PartitionState): boolean {
  return seen.followsFirst === true && furthestHeld(seen) === 0 && leader !== null && isr.includes(broker)
}

export function wipedPartition(broker: number, seen: SeenEmptyPartition, seenAt: Date, now: Date): WipedPartition {
  return { ...seenPartition(seen), broker, held: seen.held, seenAt, noticedAt: now }
}

function lacksOldRecords(seen: SeenEmptyPartition, log: ReplicaLog): boolean {
  const furthest = furthestHeld(seen)
  if (furthest > 0 && log.logStartOffset >= furthest) return false
  const [first] = log.epochs
  // Records without epochs: whether they are the old ones is unknown.
  return isEmptyLog(log) || (first !== undefined && first.epoch >= seen.leaderEpoch)
}

/** Whether the records that were read are gone, under any leader, and no unread replica may still have them. */
export function areHoldersTruncated(
  seen: SeenEmptyPartition,
  evidence: PartitionEvidence | undefined,
  hadNothing: Settled['hadNothing'],
): boolean {
  if (evidence === undefined || furthestHeld(seen) === 0 || showsOldRecords(seen, evidence)) return false
  const { state } = evidence
  // Only a leader cuts logs. If none has led since, an empty log is a disk that is not mounted.
  if (state.leaderEpoch <= seen.leaderEpoch) return false
  return state.replicas.every((broker) => {
    const log = readLog(broker, evidence) ?? (state.isr.includes(broker) ? leaderLog(state, evidence) : null)
    return log === null ? hadNothing(broker) : lacksOldRecords(seen, log)
  })
}

/** Whether the known loss still stands. Records that turn up in a later outage can be lost again. */
export function isLossKnown(seen: SeenEmptyPartition, evidence: PartitionEvidence | undefined): boolean {
  if (seen.lossKnownEpoch === undefined) return false
  if (evidence?.state.leader !== null || evidence.state.leaderEpoch < seen.lossKnownEpoch) return true
  return !showsOldRecords(seen, evidence)
}

function showsOldRecords({ leaderEpoch }: SeenEmptyPartition, { replicas }: PartitionEvidence): boolean {
  return replicas.some((log) => log.kind === 'read' && hasOlderThan(leaderEpoch, log))
}

/** The furthest end that others were read with; 0: nothing is known. */
export function furthestHeld({ held }: Pick<SeenEmptyPartition, 'held'>): number {
  return Math.max(0, ...held.map(({ logEndOffset }) => logEndOffset))
}
