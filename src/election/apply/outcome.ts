import type { ReadonlyDeep } from 'type-fest'
import { z } from 'zod'
import { isoDate } from '../../lib/iso-time.js'

// A report is kept as a file, so its types follow from the schema that reads it back.
const id = z.int().min(0).max(2_147_483_647)
const whole = z.int().min(0)
const named = { topic: z.string(), partition: id }

/** What became of one partition of the input. Each ends in exactly one. */
const result = z.enum([
  'elected',
  'alreadyHasLeader',
  'failed',
  'skipped',
  'stale',
  'notAttempted',
  // The cluster was lost after a request was sent.
  'unknown',
])
export type OutcomeResult = z.output<typeof result>

/**
 * The log with which a leader was elected, as it was read before. What another log holds beyond it is lost with the election: a disk that turns up
 * later is compared with it.
 */
const leaderLog = z.object({
  topicId: z.string().nullable(),
  /** Of the partition, right before the election: it orders the elections of one partition. Missing in the reports of earlier builds. */
  leaderEpoch: z.int().exactOptional(),
  logStartOffset: whole,
  logEndOffset: whole,
  epochs: z.array(z.tuple([id, whole]).transform(([epoch, startOffset]) => ({ epoch, startOffset }))),
  epochCoverage: z.enum(['whole', 'partial', 'none']),
})
export type LeaderLog = ReadonlyDeep<z.output<typeof leaderLog>>

const partitionOutcome = z.object({
  ...named,
  result,
  /** A SkipCode, a Kafka error name, or a word of our own; null on success. */
  code: z.string().nullable(),
  /** One line; null on success. */
  error: z.string().nullable(),
  leader: id.nullable(),
  designatedLeader: id.nullable(),
  /** Election requests that named it. */
  attempts: whole,
  loss: z.object({
    /** Lower bound from the plan, offsets; null: nothing was planned, or it had a leader. */
    predicted: whole.nullable(),
    /** Of these, lower bound of what had been committed; null as `predicted`. */
    committed: whole.nullable().default(null),
    /** Only in the reports of earlier releases. The ledger has what an election has really truncated. */
    measured: whole.nullable().exactOptional(),
    /** As the plan has it: with the designated leader, the partition loses all its records. */
    all: z.literal(true).exactOptional(),
  }),
  /** Absent: no leader was elected, or its log was not read. */
  leaderLog: leaderLog.exactOptional(),
})
export type PartitionOutcome = ReadonlyDeep<z.output<typeof partitionOutcome>>

/** An assignment that was re-ordered and not restored; the error of its partition's outcome says so, too. */
const orderLeft = z.object({
  ...named,
  /** One line. */
  reason: z.string(),
  /** `kafka-recovery restore` finds it: our order stands, or may stand again. It finds none that the first release has left. */
  stands: z.boolean().default(false),
  /** The file for kafka-reassign-partitions that would restore it; null: none would, or it would undo someone else's change. */
  reassignmentJson: z.string().nullable(),
})
export type OrderLeft = ReadonlyDeep<z.output<typeof orderLeft>>

/** Someone else's assignment that one of ours has replaced: it came between our last look and our write. */
const orderReplaced = z.object({
  ...named,
  replicas: z.array(id),
  /** The file for kafka-reassign-partitions that sets it again. */
  reassignmentJson: z.string(),
})
export type OrderReplaced = ReadonlyDeep<z.output<typeof orderReplaced>>

/** When a batch began one of its phases. */
const phaseBegun = z.object({
  /** Only earlier releases had the phase `verify`. */
  phase: z.enum(['read logs', 'journal', 're-order', 'elect', 'verify', 'restore']),
  batch: whole,
  at: isoDate,
})
export type PhaseBegun = Readonly<z.output<typeof phaseBegun>>
export type RecoveryPhase = PhaseBegun['phase']

/** Reads what reportToJson wrote. Further keys are passed over; what earlier versions did not write may be missing. */
export const reportFromJson = z.object({
  /** Absent: nothing was to be elected. */
  clusterId: z.string().min(1).exactOptional(),
  /** Oldest first. Absent: nothing was to be elected, or the report is of an earlier version. */
  phases: z.array(phaseBegun).exactOptional(),
  outcome: z.array(partitionOutcome),
  summary: z.partialRecord(result, whole),
  durationMs: whole,
  /** Writing requests that were sent. Null: unknown, in a report of the first release. */
  requests: whole.nullable().default(null),
  ordersLeft: z.array(orderLeft),
  ordersReplaced: z.array(orderReplaced).default([]),
  /** Path of the journal, where it stays open for `restore`: some order is not known to be back. */
  openJournal: z.string().nullable(),
})
export type RecoveryReport = ReadonlyDeep<z.output<typeof reportFromJson>>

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
