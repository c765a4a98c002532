import { z } from 'zod'
import { isoDate } from '../../lib/iso-time.js'
import type { ReadonlyData } from '../../lib/readonly-data.js'

// A report is kept as a file, so its types follow from the schema that reads it back.
const id = z.int().min(0).max(2_147_483_647)
const whole = z.int().min(0)
const named = { topic: z.string(), partition: id }

/** The result for one partition of the input. Each partition gets exactly one. */
const result = z.enum([
  'elected',
  'alreadyHasLeader',
  'failed',
  // The plan leaves it out, and it needs the operator's decision.
  'skipped',
  // It has changed since the plan was made, or could not be checked again. No election was sent.
  'stale',
  // The run stopped before it sent anything for this partition.
  'notAttempted',
  // A request was sent, and its effect could not be confirmed.
  'unknown',
])
export type OutcomeResult = z.output<typeof result>

/**
 * The code of a partition that has lost its leader again before the run ended. With the result 'failed', that leader was
 * the designated one. The election still counts, because a replica that starts later is truncated to that leader's log.
 */
export const LEADER_LOST = 'leaderLost'

/**
 * The elected leader's log as it was read before the election. A disk that turns up later is compared with it, to find
 * the records that the election has lost.
 */
const leaderLog = z.object({
  topicId: z.string().nullable(),
  /** The partition's leader epoch right before the election, which orders its elections. Older reports lack it. */
  leaderEpoch: z.int().exactOptional(),
  logStartOffset: whole,
  logEndOffset: whole,
  epochs: z.array(z.tuple([id, whole]).transform(([epoch, startOffset]) => ({ epoch, startOffset }))),
  epochCoverage: z.enum(['whole', 'partial', 'none']),
})
export type LeaderLog = ReadonlyData<z.output<typeof leaderLog>>

const partitionOutcome = z.object({
  ...named,
  result,
  /** A SkipCode, a Kafka error name or a code of this program. Null on success. */
  code: z.string().nullable(),
  /** One line; null on success. */
  error: z.string().nullable(),
  leader: id.nullable(),
  designatedLeader: id.nullable(),
  /** The number of election requests that named the partition. */
  attempts: whole,
  loss: z.object({
    /** The plan's lower bound of lost offsets. Null if nothing was planned, or the partition had a leader. */
    predicted: whole.nullable(),
    /** A lower bound of how many of those offsets were committed. Null whenever `predicted` is. */
    committed: whole.nullable().default(null),
    /** Only in the reports of earlier releases. The ledger has what an election has really truncated. */
    measured: whole.nullable().exactOptional(),
    /** Set if the plan says that the partition loses all its records under the designated leader. */
    all: z.literal(true).exactOptional(),
  }),
  /** Absent if no leader was elected, or if its log was not read. */
  leaderLog: leaderLog.exactOptional(),
})
export type PartitionOutcome = ReadonlyData<z.output<typeof partitionOutcome>>

/** An assignment that was re-ordered and not restored. The partition's outcome mentions it in `error` too. */
const orderLeft = z.object({
  ...named,
  reason: z.string(),
  /**
   * Whether the election's order is, or may again be, in effect, so that `kafka-recovery restore` finds it. That
   * command finds no order that the first release has left.
   */
  stands: z.boolean().default(false),
  /**
   * Input for kafka-reassign-partitions that restores the order. Null if none can, or it would undo another client's
   * change.
   */
  reassignmentJson: z.string().nullable(),
})
export type OrderLeft = ReadonlyData<z.output<typeof orderLeft>>

/** An assignment that another client set between this program's last read and its write, which overwrote it. */
const orderReplaced = z.object({
  ...named,
  replicas: z.array(id),
  /** The file for kafka-reassign-partitions that sets it again. */
  reassignmentJson: z.string(),
})
export type OrderReplaced = ReadonlyData<z.output<typeof orderReplaced>>

/** When a batch began one of its phases. */
const phaseBegun = z.object({
  /** Only earlier releases had the phase `verify`. */
  phase: z.enum(['read logs', 'journal', 're-order', 'elect', 'verify', 'restore']),
  batch: whole,
  at: isoDate,
})
export type PhaseBegun = Readonly<z.output<typeof phaseBegun>>
export type RecoveryPhase = PhaseBegun['phase']

/** Parses the output of reportToJson. Unknown keys are ignored, and keys that older versions lacked are optional. */
export const reportFromJson = z.object({
  /** Absent if nothing was to be elected. */
  clusterId: z.string().min(1).exactOptional(),
  /** Oldest first. Absent if nothing was to be elected, or if an earlier version wrote the report. */
  phases: z.array(phaseBegun).exactOptional(),
  outcome: z.array(partitionOutcome),
  summary: z.partialRecord(result, whole),
  durationMs: whole,
  /** The number of write requests that were sent. Null in reports of the first release. */
  requests: whole.nullable().default(null),
  ordersLeft: z.array(orderLeft),
  ordersReplaced: z.array(orderReplaced).default([]),
  /** The journal's path, if it stays open for `restore` because some replica order may not have been restored. */
  openJournal: z.string().nullable(),
})
export type RecoveryReport = ReadonlyData<z.output<typeof reportFromJson>>

type WritePurpose = 're-order' | 'elect' | 'restore'

/** The events that `runPlan` emits while it applies a plan. Front ends only render them. */
export type RecoveryEvent =
  /** `batchSize` is the number of partitions in each batch but the last. */
  | { readonly type: 'started'; readonly total: number; readonly batches: number; readonly batchSize: number }
  | { readonly type: 'phase'; readonly phase: RecoveryPhase; readonly batch: number; readonly batches: number }
  /** Progress of the current phase, counted in brokers that were read or in partitions that have a verdict. */
  | { readonly type: 'progress'; readonly done: number; readonly total: number }
  /** A write request is about to be sent. It is counted even if it may never reach a broker. */
  | { readonly type: 'request'; readonly purpose: WritePurpose; readonly partitions: number }
  | { readonly type: 'outcome'; readonly outcome: PartitionOutcome }
  | { readonly type: 'retry'; readonly attempt: number; readonly of: number; readonly reason: string }
  | { readonly type: 'notice'; readonly text: string }
  | { readonly type: 'stopping'; readonly reason: string }
  | { readonly type: 'finished'; readonly report: RecoveryReport }
