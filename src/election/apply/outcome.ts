import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'

/** What became of one partition of the input. Each ends in exactly one. */
export type OutcomeResult =
  | 'elected'
  | 'alreadyHasLeader'
  | 'failed'
  | 'skipped'
  | 'stale'
  | 'notAttempted'
  /** The cluster was lost after a request was sent. */
  | 'unknown'

/**
 * The log with which a leader was elected, as it was read before. What another log holds beyond it is lost with the election: a disk that turns up
 * later is compared with it.
 */
export interface LeaderLog extends Pick<ReplicaLog, 'logStartOffset' | 'logEndOffset' | 'epochs' | 'epochCoverage'> {
  readonly topicId: string | null
  /** Of the partition, right before the election: it orders the elections of one partition. Missing in the reports of earlier builds. */
  readonly leaderEpoch?: number
}

export interface PartitionOutcome {
  readonly topic: string
  readonly partition: number
  readonly result: OutcomeResult
  /** A SkipCode, a Kafka error name, or a word of our own; null on success. */
  readonly code: string | null
  /** One line; null on success. */
  readonly error: string | null
  readonly leader: number | null
  readonly designatedLeader: number | null
  /** Election requests that named it. */
  readonly attempts: number
  readonly loss: {
    /** Lower bound from the plan, offsets; null: nothing was planned, or it had a leader. */
    readonly predicted: number | null
    /** Of these, lower bound of what had been committed; null as `predicted`. */
    readonly committed: number | null
    /** Only in the reports of earlier releases. The ledger has what an election has really truncated. */
    readonly measured?: number | null
    /** As the plan has it: with the designated leader, the partition loses all its records. */
    readonly all?: true
  }
  /** Absent: no leader was elected, or its log was not read. */
  readonly leaderLog?: LeaderLog
}

/** An assignment that was re-ordered and not restored; the error of its partition's outcome says so, too. */
export interface OrderLeft extends TopicPartition {
  /** One line. */
  readonly reason: string
  /** `kafka-recovery restore` finds it: our order stands, or may stand again. */
  readonly stands: boolean
  /** The file for kafka-reassign-partitions that would restore it; null: none would, or it would undo someone else's change. */
  readonly reassignmentJson: string | null
}

/** Someone else's assignment that one of ours has replaced: it came between our last look and our write. */
export interface OrderReplaced extends TopicPartition {
  readonly replicas: readonly number[]
  /** The file for kafka-reassign-partitions that sets it again. */
  readonly reassignmentJson: string
}

/** When a batch began one of its phases. */
export interface PhaseBegun {
  readonly phase: RecoveryPhase
  readonly batch: number
  readonly at: Date
}

export interface RecoveryReport {
  /** Absent: nothing was to be elected. */
  readonly clusterId?: string
  /** Oldest first. Absent: nothing was to be elected, or the report is of an earlier version. */
  readonly phases?: readonly PhaseBegun[]
  readonly outcome: readonly PartitionOutcome[]
  readonly summary: Readonly<Partial<Record<OutcomeResult, number>>>
  readonly durationMs: number
  /** Writing requests that were sent. Null: unknown, in a report of the first release. */
  readonly requests: number | null
  readonly ordersLeft: readonly OrderLeft[]
  readonly ordersReplaced: readonly OrderReplaced[]
  /** Path of the journal, where it stays open for `restore`: some order is not known to be back. */
  readonly openJournal: string | null
}

/** Only earlier releases had the phase `verify`. */
export type RecoveryPhase = 'read logs' | 'journal' | 're-order' | 'elect' | 'verify' | 'restore'

type WritePurpose = 're-order' | 'elect' | 'restore'

/** What apply() reports while it runs; front ends only render it. */
export type RecoveryEvent =
  /** `batchSize`: partitions in each batch but the last. */
  | { readonly type: 'started'; readonly total: number; readonly batches: number; readonly batchSize: number }
  | { readonly type: 'phase'; readonly phase: RecoveryPhase; readonly batch: number; readonly batches: number }
  /** Within the phase in progress: brokers that were read, or partitions that are decided. */
  | { readonly type: 'progress'; readonly done: number; readonly total: number }
  /** A writing request is sent now. What is not known to have left counts, too. */
  | { readonly type: 'request'; readonly purpose: WritePurpose; readonly partitions: number }
  | { readonly type: 'outcome'; readonly outcome: PartitionOutcome }
  | { readonly type: 'retry'; readonly attempt: number; readonly of: number; readonly reason: string }
  | { readonly type: 'notice'; readonly text: string }
  | { readonly type: 'stopping'; readonly reason: string }
  | { readonly type: 'finished'; readonly report: RecoveryReport }
