import { z } from 'zod'
import type { TopicPartition } from '../../cluster/snapshot.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { firstIssue } from '../../lib/schema-issue.js'
import { isJsonObject, readStrictJson } from '../../lib/strict-json.js'
import type { LeaderLog, RecoveryReport } from '../apply/outcome.js'
import { leaderLogIn } from '../apply/partition-outcome.js'
import type { RecoveryPlan } from '../planning/plan.js'
import { planOf } from './plan-file.js'

/** What the report of an election says about the leaders that it made. */
export interface ElectionReport {
  readonly clusterId: string
  readonly elected: readonly ElectedPartition[]
  /** Where the records that it cut were saved before; null: nowhere, or an earlier version wrote it. */
  readonly salvageFolder: string | null
}

export interface ElectedPartition extends TopicPartition {
  readonly leader: number
  readonly leaderLog: LeaderLog
}

const id = z.int().min(0).max(2_147_483_647)
const whole = z.int().min(0)
const loss = whole.nullable()
const result = z.enum(['elected', 'alreadyHasLeader', 'failed', 'skipped', 'stale', 'notAttempted', 'unknown'])

const leaderLog = z
  .object({
    topicId: z.string().nullable(),
    leaderEpoch: z.int().exactOptional(),
    logStartOffset: whole,
    logEndOffset: whole,
    epochs: z.array(z.tuple([id, whole])),
    epochCoverage: z.enum(['whole', 'partial', 'none']),
  })
  .transform(
    (log): LeaderLog => ({ ...log, epochs: log.epochs.map(([epoch, startOffset]) => ({ epoch, startOffset })) }),
  )

/** What reportToJson wrote. Further keys are passed over; what earlier versions did not write may be missing. */
export const reportFromJson = z.object({
  clusterId: z.string().min(1).exactOptional(),
  outcome: z.array(
    z.object({
      topic: z.string(),
      partition: id,
      result,
      code: z.string().nullable(),
      error: z.string().nullable(),
      leader: id.nullable(),
      designatedLeader: id.nullable(),
      attempts: whole,
      loss: z.object({ predicted: loss, committed: loss.default(null), measured: loss }),
      leaderLog: leaderLog.exactOptional(),
    }),
  ),
  summary: z.partialRecord(result, whole),
  durationMs: whole,
  requests: whole,
  ordersLeft: z.array(
    z.object({
      topic: z.string(),
      partition: id,
      reason: z.string(),
      stands: z.boolean(),
      reassignmentJson: z.string().nullable(),
    }),
  ),
  ordersReplaced: z
    .array(z.object({ topic: z.string(), partition: id, replicas: z.array(id), reassignmentJson: z.string() }))
    .default([]),
  openJournal: z.string().nullable(),
  phases: z
    .array(
      z.object({
        phase: z.enum(['read logs', 'journal', 're-order', 'elect', 'verify', 'restore']),
        batch: whole,
        at: z.iso.datetime().transform((at) => new Date(at)),
      }),
    )
    .exactOptional(),
}) satisfies z.ZodType<RecoveryReport>

/**
 * What reportToJson wrote, in a report file or as `elect --json` printed it; or the plan of a runbook, whose leaders Kafka's tools have elected.
 * @throws InputFileError at the first thing that does not fit
 */
export function parseReportFile(bytes: Uint8Array, file: string): ElectionReport {
  const document = readStrictJson(bytes, file)
  if (isJsonObject(document.value) && document.value.planId !== undefined) return asElected(planOf(document))
  const parsed = reportFromJson
    .required({ clusterId: true })
    .extend({ salvage: z.object({ folder: z.string() }).nullable().default(null) })
    .safeParse(document.value)
  if (!parsed.success) {
    const { path, message } = firstIssue(parsed.error)
    throw document.errorAt(path, `${message ?? 'does not fit'}; the report of an election is expected`)
  }
  const { clusterId, outcome, salvage } = parsed.data
  const elected = outcome.flatMap(({ topic, partition, leader, leaderLog }): ElectedPartition[] =>
    leader === null || leaderLog === undefined ? [] : [{ topic, partition, leader, leaderLog }],
  )
  if (elected.length === 0) throw new InputFileError(`${file}: this election made no leader: nothing was lost by it`)
  return { clusterId, elected, salvageFolder: salvage?.folder ?? null }
}

function asElected({ clusterId, partitions }: RecoveryPlan): ElectionReport {
  const elected = partitions.flatMap((planned): ElectedPartition[] => {
    const { topic, partition, designatedLeader: leader } = planned
    const { leaderLog } = leaderLogIn(planned, leader)
    return leaderLog === undefined ? [] : [{ topic, partition, leader, leaderLog }]
  })
  return { clusterId, elected, salvageFolder: null }
}
