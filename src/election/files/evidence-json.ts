import type { Warning } from '../../assessment/plan/plan.js'
import {
  diskLog,
  type EpochCoverage,
  type PartitionEvidence,
  type ReplicaLog,
  type ReplicaRead,
  type ReplicaStanding,
  reportedLog,
} from '../../kafka/cluster/replica-log.js'
import { knownLeader, leaderText } from '../../kafka/cluster/snapshot.js'
import type { RankedReplica } from '../../kafka/replication/rank.js'

/** A log. Every field is null where it was not read. */
interface LogJson {
  readonly logStartOffset: number | null
  readonly logEndOffset: number | null
  readonly lastEpoch: number | null
  readonly epochs: readonly (readonly [epoch: number, startOffset: number])[] | null
  /** `whole`, `partial` (the oldest records have no known epoch), `none`; null: not read. */
  readonly epochCoverage: EpochCoverage | null
  /** Where the broker's own epoch history starts, if records lie below it. Null: at an unknown offset. */
  readonly historyStart?: number | null
  readonly highWatermark: number | null
  readonly sizeBytes: number | null
  readonly logDir: string | null
}

/** One replica in `replicas --json` and in a plan's evidence. Offsets are numbers; null is unknown, `unknown` says why. */
interface ReplicaJson extends LogJson {
  readonly broker: number
  readonly eligible: boolean
  readonly reason: string | null
  readonly rank: number | null
  readonly inIsr: boolean
  /** Null: the cluster reported no ELR of this partition. */
  readonly inElr: boolean | null
  readonly inLastKnownElr: boolean | null
  /** Null: it was read. A fenced broker's offsets may stand above anyway; they never count. */
  readonly notRead: { readonly cause: string; readonly reason: string } | null
  /** Its log on its stopped broker's disk. `whole` false: it may have held more. Absent: not read there. */
  readonly onDisk?: LogJson & { readonly whole: boolean }
  /** For each field above that is null: why. */
  readonly unknown: Readonly<Record<string, string>>
}

export interface EvidenceJson {
  readonly topic: string
  readonly topicId: string | null
  readonly partition: number
  readonly leader: number | null
  /** Why `leader` is null although the partition is led; null: it is not. */
  readonly leaderReason: string | null
  readonly leaderEpoch: number
  readonly isr: readonly number[]
  readonly elr: readonly number[] | null
  readonly lastKnownElr: readonly number[] | null
  readonly offlineReplicas: readonly number[]
  /** In assignment order, every member of the assignment. */
  readonly replicas: readonly ReplicaJson[]
  /** These five are as in `PartitionEvidence`. */
  readonly elsewhere?: NonNullable<PartitionEvidence['elsewhere']>
  readonly committedEarlier?: NonNullable<PartitionEvidence['committedEarlier']>
  readonly unknownOn?: NonNullable<PartitionEvidence['unknownOn']>
  readonly seemsUnwritten?: true
  readonly standing?: ReplicaStanding
  readonly warnings: readonly Warning[]
  readonly readAt: string
}

/** The shape (docs/reference/json.md) of one partition's logs; the fields beyond it (isr to readAt, notRead, unknown) let a plan file be read back. */
export function evidenceToJson(
  evidence: PartitionEvidence,
  ranking: readonly RankedReplica[],
  warnings: readonly Warning[],
): EvidenceJson {
  const { state } = evidence
  const ranked = new Map(ranking.map((replica) => [replica.broker, replica]))
  return {
    topic: state.topic,
    topicId: state.topicId,
    partition: state.partition,
    leader: knownLeader(state.leader),
    leaderReason: state.leader === 'notOnListener' ? `${leaderText(state.leader)} leads it` : null,
    leaderEpoch: state.leaderEpoch,
    isr: state.isr,
    elr: state.elr,
    lastKnownElr: state.lastKnownElr,
    offlineReplicas: state.offlineReplicas,
    replicas: evidence.replicas.map((replica) => replicaToJson(replica, ranked.get(replica.broker), evidence)),
    ...(evidence.elsewhere && { elsewhere: evidence.elsewhere }),
    ...(evidence.committedEarlier && { committedEarlier: evidence.committedEarlier }),
    ...(evidence.unknownOn && { unknownOn: evidence.unknownOn }),
    ...(evidence.seemsUnwritten && { seemsUnwritten: true }),
    ...(evidence.standing && { standing: evidence.standing }),
    warnings,
    readAt: evidence.readAt.toISOString(),
  }
}

function replicaToJson(
  replica: ReplicaRead,
  ranked: RankedReplica | undefined,
  { state }: PartitionEvidence,
): ReplicaJson {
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
    notRead: replica.kind === 'notRead' ? { cause: replica.cause, reason: replica.reason } : null,
    ...(disk === undefined ? {} : { onDisk: { ...logToJson(disk.log), whole: disk.isWhole } }),
    unknown: {
      ...(log === undefined ? { log: replica.kind === 'notRead' ? replica.reason : 'not read' } : unknownOf(log)),
      ...(state.elr === null ? { inElr: 'the cluster reported no ELR of this partition' } : {}),
      ...(state.lastKnownElr === null
        ? { inLastKnownElr: 'the cluster reported no last known ELR of this partition' }
        : {}),
    },
  }
}

function logToJson(log: ReplicaLog | undefined): LogJson {
  return {
    logStartOffset: log?.logStartOffset ?? null,
    logEndOffset: log?.logEndOffset ?? null,
    lastEpoch: log?.lastWrittenEpoch.kind === 'epoch' ? log.lastWrittenEpoch.epoch : null,
    epochs: log?.epochs.map(({ epoch, startOffset }) => [epoch, startOffset] as const) ?? null,
    epochCoverage: log?.epochCoverage ?? null,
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
