import type { Warning } from '../../assessment/plan/plan.js'
import {
  diskLog,
  type PartitionEvidence,
  type ReplicaLog,
  type ReplicaRead,
  reportedLog,
} from '../../kafka/cluster/replica-log.js'
import { knownLeader, leaderText } from '../../kafka/cluster/snapshot.js'
import type { RankedReplica } from '../../kafka/replication/rank.js'

/**
 * One partition's logs as JSON (docs/reference/json.md). The fields from `isr` to `readAt`, `notRead` and `unknown` are
 * there so that a plan file can be read back.
 */
export function evidenceToJson(
  evidence: PartitionEvidence,
  ranking: readonly RankedReplica[],
  warnings: readonly Warning[],
) {
  const { state } = evidence
  const ranked = new Map(ranking.map((replica) => [replica.broker, replica]))
  return {
    topic: state.topic,
    topicId: state.topicId,
    partition: state.partition,
    leader: knownLeader(state.leader),
    // Why `leader` is null although the partition has a leader. Otherwise null.
    leaderReason: state.leader === 'notOnListener' ? `${leaderText(state.leader)} leads it` : null,
    leaderEpoch: state.leaderEpoch,
    isr: state.isr,
    elr: state.elr,
    lastKnownElr: state.lastKnownElr,
    offlineReplicas: state.offlineReplicas,
    // Every assigned replica, in the order of the assignment.
    replicas: evidence.replicas.map((replica) => replicaToJson(replica, ranked.get(replica.broker), evidence)),
    ...(evidence.elsewhere && { elsewhere: evidence.elsewhere }),
    ...(evidence.committedEarlier && { committedEarlier: evidence.committedEarlier }),
    ...(evidence.unknownOn && { unknownOn: evidence.unknownOn }),
    ...(evidence.seemsUnwritten && { seemsUnwritten: evidence.seemsUnwritten }),
    ...(evidence.standing && { standing: evidence.standing }),
    warnings,
    readAt: evidence.readAt.toISOString(),
  }
}

/** One replica as JSON. A null field is unknown, and `unknown` gives the reason for each such field. */
function replicaToJson(replica: ReplicaRead, ranked: RankedReplica | undefined, { state }: PartitionEvidence) {
  const log = reportedLog(replica)
  const disk = diskLog(replica)
  return {
    broker: replica.broker,
    eligible: ranked?.eligible ?? false,
    reason: ranked?.reason ?? (replica.kind === 'notRead' ? replica.reason : null),
    rank: ranked?.rank ?? null,
    ...logToJson(log),
    inIsr: state.isr.includes(replica.broker),
    inElr: state.elr?.includes(replica.broker) ?? null,
    inLastKnownElr: state.lastKnownElr?.includes(replica.broker) ?? null,
    // Null if the log was read. A fenced broker's offsets may appear above anyway, but are never used for a decision.
    notRead: replica.kind === 'notRead' ? { cause: replica.cause, reason: replica.reason } : null,
    // The log as read from the stopped broker's disk. If `whole` is false, it may have held more.
    ...(disk === undefined ? {} : { onDisk: { ...logToJson(disk.log), whole: disk.isWhole } }),
    unknown: unknownFields(replica, state),
  }
}

function unknownFields(replica: ReplicaRead, state: PartitionEvidence['state']): Record<string, string> {
  const log = reportedLog(replica)
  return {
    ...(log === undefined ? { log: replica.kind === 'notRead' ? replica.reason : 'not read' } : unknownOf(log)),
    ...(state.elr === null && { inElr: 'the cluster reported no ELR of this partition' }),
    ...(state.lastKnownElr === null && { inLastKnownElr: 'the cluster reported no last known ELR of this partition' }),
  }
}

/** Every field is null where the log was not read. */
function logToJson(log: ReplicaLog | undefined) {
  return {
    logStartOffset: log?.logStartOffset ?? null,
    logEndOffset: log?.logEndOffset ?? null,
    lastEpoch: log?.lastWrittenEpoch.kind === 'epoch' ? log.lastWrittenEpoch.epoch : null,
    epochs: log?.epochs.map(({ epoch, startOffset }) => [epoch, startOffset] as const) ?? null,
    // `partial` means that the oldest records have no known epoch.
    epochCoverage: log?.epochCoverage ?? null,
    // Where the broker's own epoch history starts, if records lie below it. Null if that offset is unknown.
    ...(log?.historyStart !== undefined && { historyStart: log.historyStart }),
    highWatermark: log?.highWatermark ?? null,
    sizeBytes: log?.sizeBytes ?? null,
    logDir: log?.logDir ?? null,
  }
}

function unknownOf(log: ReplicaLog): Record<string, string> {
  const unknown: Record<string, string> = {}
  if (log.lastWrittenEpoch.kind === 'none') unknown.lastEpoch = 'the log is empty'
  if (log.lastWrittenEpoch.kind === 'unknown') unknown.lastEpoch = 'the broker keeps no epochs for this log'
  if (log.epochCoverage === 'partial')
    unknown.epochs = `the epochs below offset ${log.epochs[0]?.startOffset ?? log.logEndOffset} are unknown`
  if (log.highWatermark === null) unknown.highWatermark = 'not reported by the broker'
  if (log.sizeBytes === null) unknown.sizeBytes = 'not reported by the broker'
  if (log.logDir === null) unknown.logDir = 'not reported by the broker'
  return unknown
}
