import {
  isAway,
  type PartitionEvidence,
  type ReplicaLog,
  type ReplicaRead,
  reportedLog,
  showsDeletion,
} from '../../kafka/cluster/replica-log.js'
import {
  isCompacted,
  lastLeader,
  type PartitionState,
  type TopicConfig,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import type { PartitionAtEpoch, ReplicaLogEnd } from './seen-partition.js'

// The helpers with which the detectors examine replica logs. An emptied log began again at offset 0 on a new disk.
// Leader epochs show that: it has no record from before the epoch in which it was seen empty.

/** Access to the replica logs that one reading of the cluster has fetched. */
export interface ReplicaLogLookup {
  /** Returns undefined if the partition's logs were not read. */
  readonly evidenceOf: (partition: TopicPartition) => PartitionEvidence | undefined
  /** The logs of the partitions without a leader. */
  readonly offline: () => Iterable<PartitionEvidence>
}

export function logReadFromBroker(broker: number, evidence: PartitionEvidence | undefined): ReplicaLog | null {
  const replica = evidence?.replicas.find((one) => one.broker === broker)
  return replica?.kind === 'read' ? replica : null
}

export function logOfLeader({ leader }: PartitionState, evidence: PartitionEvidence | undefined): ReplicaLog | null {
  return typeof leader === 'number' ? logReadFromBroker(leader, evidence) : null
}

/**
 * Returns the log ends of the other replicas, which show what an emptied log on `broker` has lost. It skips in-sync
 * replicas of an online partition, which have the leader's log. It also skips logs that only have records of `epoch` or
 * later, since those records may have been written after the log on `broker` was emptied.
 * @param epoch the first epoch whose records count as new, or null if none count as new
 */
export function logEndsOfOtherReplicas(
  broker: number,
  evidence: PartitionEvidence | undefined,
  epoch: number | null,
): ReplicaLogEnd[] {
  if (evidence === undefined) return []
  const { leader, isr } = evidence.state
  const follows = (id: number) => leader !== null && isr.includes(id)
  return evidence.replicas.flatMap((log) => {
    if (log.kind !== 'read' || log.broker === broker || follows(log.broker)) return []
    const newer = epoch !== null && !isEmptyLog(log) && log.epochs.length > 0 && !hasRecordsBeforeEpoch(epoch, log)
    return newer ? [] : [{ broker: log.broker, logEndOffset: log.logEndOffset }]
  })
}

export function firstEpochOfLog(log: ReplicaLog | null): number | null {
  return log === null || isEmptyLog(log) ? null : (log.epochs[0]?.epoch ?? null)
}

/**
 * Whether retention or DeleteRecords has passed the log's first records. Its first epoch then does not show when the log
 * began, and is no sign that it was emptied.
 *
 * Kafka shortens the epoch history on disk before it checkpoints the new log start. Example: a broker that is killed in
 * between returns with offsets 0-399 and with epoch 3 from 300. That counts like a log start of 300. A follower of a
 * compacted log also notes its first epoch late, so there it counts only if batches were seen below the history.
 */
export function isTrimmed(log: ReplicaLog, config: TopicConfig | undefined): boolean {
  const mayBeCompacted = config?.cleanupPolicy == null || isCompacted(config)
  return showsDeletion(log) || (log.epochCoverage === 'partial' && !mayBeCompacted)
}

export function hasRecordsBeforeEpoch(epoch: number, log: ReplicaLog): boolean {
  const { epochs, lastWrittenEpoch } = log
  const oldest = epochs[0]?.epoch ?? (lastWrittenEpoch.kind === 'epoch' ? lastWrittenEpoch.epoch : null)
  return !isEmptyLog(log) && oldest !== null && oldest < epoch
}

/**
 * Whether a log that was seen empty has its old records again. Example: broker 1 was seen empty in epoch 7. Records of
 * epoch 5 can only come from its original disk, while records of epoch 7 or later were written since.
 */
export function isOriginalDiskBack(
  broker: number,
  seen: PartitionAtEpoch,
  { leader }: Pick<PartitionState, 'leader'>,
  evidence: PartitionEvidence | undefined,
): boolean {
  // A follower may have copied its old records from the leader, so they do not show which disk it has.
  if (leader !== null && leader !== broker) return false
  const log = logReadFromBroker(broker, evidence)
  return log !== null && hasRecordsBeforeEpoch(seen.leaderEpoch, log)
}

/**
 * Whether another replica's log proves that the broker, although seen empty, later led with its original records. A
 * follower keeps only the records that its leader has. Example: broker 1 was seen empty in epoch 7, and was the last
 * leader, in epoch 9. If broker 2 has records of epochs 5 and 9, then broker 1 had those of epoch 5 when it led.
 */
export function hasLedWithOriginalRecords(
  broker: number,
  seen: PartitionAtEpoch,
  state: PartitionState,
  evidence: PartitionEvidence | undefined,
): boolean {
  if (evidence === undefined || state.leader !== null || lastLeader(state) !== broker) return false
  // The leader epoch rose by one when the partition lost its leader.
  const ledLast = state.leaderEpoch - 1
  return evidence.replicas.some((replica) => {
    const log = reportedLog(replica)
    if (log === undefined || log.broker === broker || ledLast < seen.leaderEpoch) return false
    return log.epochs.some(({ epoch }) => epoch === ledLast) && hasRecordsBeforeEpoch(seen.leaderEpoch, log)
  })
}

/** Whether a broker that should serve this log has not reported it. Any of its directories may then have records. */
export function isUnanswered(replica: ReplicaRead): boolean {
  return replica.kind === 'notRead' && !isAway(replica.cause)
}
