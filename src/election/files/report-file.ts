import { z } from 'zod'
import type { Plan, PlannedPartition } from '../../assessment/plan/plan.js'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { parseOrThrow } from '../../lib/schema-issue.js'
import { isJsonObject, type JsonDocument, pathText, readStrictJson } from '../../lib/strict-json.js'
import { type LeaderLog, reportFromJson } from '../apply/outcome.js'
import { leaderLogIn } from '../apply/partition-outcome.js'
import { planFromDocument } from './plan-file.js'

/** What the report of an election says about the leaders that it made. */
export interface ElectionReport {
  readonly clusterId: string
  readonly elected: readonly ElectedPartition[]
  /**
   * The folder in which the truncated records were saved. Null if there is none, or the report is of an earlier
   * version.
   */
  readonly salvageFolder: string | null
}

export interface ElectedPartition extends TopicPartition {
  readonly leader: number
  readonly leaderLog: LeaderLog
  /**
   * Set only if the election's result is unknown: the logs of all replicas that were read, any of which may be the
   * leader. `leader` is then the planned one.
   */
  readonly possibleLeaders?: readonly ReplicaLog[]
  /** Set if the plan says so. Absent means no or unknown: the output of `elect --json` has no plan. */
  readonly isCompacted?: true
  readonly isTiered?: true
}

/** Whether `leader` is known to have been elected. If not, it is only the planned leader. */
export function isResultKnown({ possibleLeaders }: ElectedPartition): boolean {
  return possibleLeaders === undefined
}

/**
 * Parses a report file, the output of `elect --json`, or the plan of a runbook whose leaders were elected with Kafka's
 * own tools. Throws InputFileError at the first invalid value.
 */
export function parseReportFile(bytes: Uint8Array, file: string): ElectionReport {
  const document = readStrictJson(bytes, file)
  if (isJsonObject(document.value) && document.value.planId !== undefined) return asElected(planFromDocument(document))
  const schema = reportFromJson
    .required({ clusterId: true })
    .extend({ salvage: z.object({ folder: z.string() }).nullable().default(null) })
  const { clusterId, outcome, salvage } = parseOrThrow(schema, document.value, (path, what) =>
    document.errorAt(path, `${what}; the report of an election is expected`),
  )
  const known = outcome.flatMap(({ topic, partition, leaderLog, ...one }): ElectedPartition[] => {
    // An outcome has a log but no leader if the designated leader was elected and then lost again.
    const leader = one.leader ?? one.designatedLeader
    return leader === null || leaderLog === undefined ? [] : [{ topic, partition, leader, leaderLog }]
  })
  const unknown = outcome.filter((one) => one.result === 'unknown')
  const elected = [...known, ...perhapsElected(unknown, document, file)]
  if (elected.length === 0)
    throw new InputFileError(`${file}: names no elected log to compare a disk with: ${FIND_REPORT}`)
  const planned = plannedWarnings.safeParse(document.value).data?.plan.partitions ?? []
  return { clusterId, elected: withTopicKinds(elected, planned), salvageFolder: salvage?.folder ?? null }
}

/** Only this part of the plan is parsed, so that a report stays usable whatever else its plan holds. */
const plannedWarnings = z.object({
  plan: z.object({
    partitions: z.array(z.object({ topic: z.string(), warnings: z.array(z.object({ code: z.string() })) })),
  }),
})

function withTopicKinds(
  elected: readonly ElectedPartition[],
  planned: readonly { readonly topic: string; readonly warnings: readonly { readonly code: string }[] }[],
): ElectedPartition[] {
  const topicsWith = (warning: PlannedPartition['warnings'][number]['code']) =>
    new Set(planned.filter(({ warnings }) => warnings.some(({ code }) => code === warning)).map(({ topic }) => topic))
  const [compacted, tiered] = [topicsWith('compacted'), topicsWith('tiered')]
  return elected.map((partition) => ({
    ...partition,
    ...(compacted.has(partition.topic) ? { isCompacted: true } : {}),
    ...(tiered.has(partition.topic) ? { isTiered: true } : {}),
  }))
}

const FIND_REPORT = 'use the report file of the last election, see kafka-recovery history'

/** An unknown result names no log, so the logs are taken from the plan in the report file. */
function perhapsElected(unknown: readonly TopicPartition[], report: JsonDocument, file: string): ElectedPartition[] {
  if (unknown.length === 0) return []
  if (!isJsonObject(report.value) || report.value.plan === undefined) {
    throw new InputFileError(`${file}: has unknown results, and lacks the logs of their partitions: ${FIND_REPORT}`)
  }
  const names = new Set(unknown.map(partitionName))
  return planInReport(report)
    .partitions.filter((planned) => names.has(partitionName(planned)))
    .flatMap((planned) => {
      const possibleLeaders = planned.evidence.replicas.filter((replica) => replica.kind === 'read')
      return asPlanned(planned).map((one) => ({ ...one, possibleLeaders }))
    })
}

/** The plan that a report file keeps beside its outcome. @throws InputFileError at the first thing that does not fit */
export function planInReport({ value, errorAt }: Pick<JsonDocument, 'value' | 'errorAt'>): Plan {
  return planFromDocument({
    value: isJsonObject(value) ? value.plan : null,
    errorAt: (path, what) => errorAt(['plan', ...path], what),
    place: (path) => pathText(['plan', ...path]),
  })
}

function asElected({ clusterId, partitions }: Plan): ElectionReport {
  return { clusterId, elected: withTopicKinds(partitions.flatMap(asPlanned), partitions), salvageFolder: null }
}

/** Empty where the log of its designated leader was not read. */
function asPlanned(planned: PlannedPartition): ElectedPartition[] {
  const { topic, partition, designatedLeader: leader } = planned
  const { leaderLog } = leaderLogIn(planned, leader)
  return leaderLog === undefined ? [] : [{ topic, partition, leader, leaderLog }]
}
