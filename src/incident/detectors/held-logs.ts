import { type PartitionEvidence, type ReplicaLog, reportedLog } from '../../kafka/cluster/replica-log.js'
import { lastLeader, type PartitionState, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import type { HeldLog, SeenPartition } from './seen-partition.js'

/** The logs of one reading. */
export interface LogsOfReading {
  /** Undefined: its logs were not read. */
  readonly evidenceOf: (partition: TopicPartition) => PartitionEvidence | undefined
  /** Of partitions without a leader. */
  readonly offline: () => Iterable<PartitionEvidence>
}

export function readLog(broker: number, evidence: PartitionEvidence | undefined): ReplicaLog | null {
  const replica = evidence?.replicas.find((one) => one.broker === broker)
  return replica?.kind === 'read' ? replica : null
}

export function leaderLog({ leader }: PartitionState, evidence: PartitionEvidence | undefined): ReplicaLog | null {
  return typeof leader === 'number' ? readLog(leader, evidence) : null
}

/**
 * Of replicas that do not follow it: those with nothing, and those with records from before it was seen empty. Records of `epoch` and later ones may be
 * copies of what was written since.
 */
export function heldByOthers(broker: number, evidence: PartitionEvidence | undefined, epoch: number | null): HeldLog[] {
  if (evidence === undefined) return []
  const { leader, isr } = evidence.state
  const follows = (id: number) => leader !== null && isr.includes(id)
  return evidence.replicas.flatMap((log) => {
    if (log.kind !== 'read' || log.broker === broker || follows(log.broker)) return []
    const newer = epoch !== null && !isEmptyLog(log) && log.epochs.length > 0 && !hasOlderThan(epoch, log)
    return newer ? [] : [{ broker: log.broker, logEndOffset: log.logEndOffset }]
  })
}

export function firstEpoch(log: ReplicaLog | null): number | null {
  return log === null || isEmptyLog(log) ? null : (log.epochs[0]?.epoch ?? null)
}

/** Whether the log has records of an epoch below this one. */
export function hasOlderThan(epoch: number, log: ReplicaLog): boolean {
  const { epochs, lastWrittenEpoch } = log
  const oldest = epochs[0]?.epoch ?? (lastWrittenEpoch.kind === 'epoch' ? lastWrittenEpoch.epoch : null)
  return !isEmptyLog(log) && oldest !== null && oldest < epoch
}

/** Its log shows records from before it was seen empty: an emptied log that was written to since has none. */
export function oldDiskIsBack(
  broker: number,
  seen: SeenPartition,
  { leader }: Pick<PartitionState, 'leader'>,
  evidence: PartitionEvidence | undefined,
): boolean {
  // Records of a follower may be copies of its leader's: until it is in sync they do not show which disk it has.
  if (leader !== null && leader !== broker) return false
  const log = readLog(broker, evidence)
  return log !== null && hasOlderThan(seen.leaderEpoch, log)
}

/**
 * It led last, and another replica has records of that leadership behind older ones than it was seen empty with: a follower keeps only what its leader
 * has, so it had them back by then. `leaderEpoch` rises once when the leader is lost.
 */
export function hadRecordsBack(
  broker: number,
  seen: SeenPartition,
  state: PartitionState,
  evidence: PartitionEvidence | undefined,
): boolean {
  if (evidence === undefined || state.leader !== null || lastLeader(state) !== broker) return false
  const ledLast = state.leaderEpoch - 1
  return evidence.replicas.some((replica) => {
    const log = reportedLog(replica)
    if (log === undefined || log.broker === broker || ledLast < seen.leaderEpoch) return false
    return log.epochs.some(({ epoch }) => epoch === ledLast) && hasOlderThan(seen.leaderEpoch, log)
  })
}
