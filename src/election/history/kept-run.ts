import { hostname, userInfo } from 'node:os'
import { z } from 'zod'
import type { Plan } from '../../assessment/plan/plan.js'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { packageVersion } from '../../lib/files/package-version.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { firstIssue } from '../../lib/schema-issue.js'
import { pathText } from '../../lib/strict-json.js'
import type { SalvageReport } from '../../salvage/events.js'
import { salvageFromJson, salvageToJson } from '../../salvage/report.js'
import type { RecoveryReport } from '../apply/outcome.js'
import { planFilePieces, planToJson } from '../files/plan-json.js'
import { planInReport, reportFromJson } from '../files/report-file.js'
import { reportToJson } from '../files/report-json.js'

/** One election of this machine, with all that it was decided on. */
export interface KeptRun {
  readonly endedAt: Date
  /** Null: an earlier version kept it. */
  readonly by: RunBy | null
  /** The profile's label, else the servers that were connected to; null: an earlier version kept it. */
  readonly clusterName: string | null
  readonly report: RecoveryReport
  readonly plan: Plan
  /** What was saved before; null: nothing was. */
  readonly salvage: SalvageReport | null
}

export interface RunBy {
  /** Who logged in: the user before `sudo`. Null: this user has no name. */
  readonly user: string | null
  readonly host: string
  /** Of this program. */
  readonly version: string
}

export function runByThisUser(): RunBy {
  return { user: process.env.SUDO_USER ?? userName(), host: hostname(), version: packageVersion() }
}

function userName(): string | null {
  try {
    return userInfo().username
  } catch {
    // Containers run as ids without a passwd entry.
    return null
  }
}

/** The document of a report file: that of `elect --json`, with what was known before and around it. */
export function keptRunToJson(run: KeptRun) {
  return { ...aroundPlan(run), plan: planToJson(run.plan) }
}

/** The text of its file, in pieces that can be gone through again. */
export function keptRunPieces(run: KeptRun): Iterable<string> {
  const open = JSON.stringify(aroundPlan(run)).slice(0, -1)
  return {
    *[Symbol.iterator]() {
      yield `${open},"plan":`
      yield* planFilePieces(run.plan)
      yield '}\n'
    },
  }
}

function aroundPlan({ endedAt, by, clusterName, report, salvage }: KeptRun) {
  return {
    endedAt: endedAt.toISOString(),
    by,
    clusterName,
    ...reportToJson(report),
    salvage: salvage === null ? null : salvageToJson(salvage),
  }
}

const run = reportFromJson.extend({
  // The first release wrote neither `requests` nor `stands`; `restore` does not find the orders that it left.
  requests: reportFromJson.shape.requests.nullable().default(null),
  ordersLeft: z.array(reportFromJson.shape.ordersLeft.element.extend({ stands: z.boolean().default(false) })),
  endedAt: z.iso.datetime(),
  by: z.object({ user: z.string().nullable(), host: z.string(), version: z.string() }).nullable().default(null),
  clusterName: z.string().nullable().default(null),
  salvage: salvageFromJson.nullable().default(null),
})

/** Reads back what keptRunToJson wrote, of earlier versions, too. @throws InputFileError at the first thing that does not fit */
export function keptRunFromJson(value: unknown, file: string): KeptRun {
  const errorAt = (path: readonly (string | number)[], what: string) =>
    new InputFileError(`${file}: ${path.length === 0 ? '' : `${pathText([...path])}: `}${what}`)
  const parsed = run.safeParse(value)
  if (!parsed.success) {
    const { path, message } = firstIssue(parsed.error)
    throw errorAt(path, message ?? 'is not the report of an election')
  }
  const { endedAt, by, clusterName, salvage, ...report } = parsed.data
  const plan = planInReport({ value, errorAt })
  // Total losses are taken from the plan: reports of earlier versions do not mark them.
  const total = new Set(plan.partitions.filter(({ loss }) => loss.all).map(partitionName))
  const mark = (partition: TopicPartition): { all?: true } => (total.has(partitionName(partition)) ? { all: true } : {})
  const outcome = report.outcome.map((entry) =>
    entry.loss.predicted === null ? entry : { ...entry, loss: { ...entry.loss, ...mark(entry) } },
  )
  const saved = salvage && { ...salvage, partitions: salvage.partitions.map((entry) => ({ ...entry, ...mark(entry) })) }
  return { endedAt: new Date(endedAt), by, clusterName, report: { ...report, outcome }, plan, salvage: saved }
}

/** Every folder that holds what was saved before an election. */
export function foldersOf({ folder, otherFolders = [] }: NonNullable<KeptRun['salvage']>): string[] {
  return [folder, ...otherFolders]
}
