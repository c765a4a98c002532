import { existsSync } from 'node:fs'
import { hostname, userInfo } from 'node:os'
import { basename, join } from 'node:path'
import { z } from 'zod'
import type { Plan } from '../../assessment/plan/plan.js'
import { type RecoveryReport, reportFromJson } from '../../election/apply/outcome.js'
import { planFilePieces, planToJson } from '../../election/files/plan-json.js'
import { planInReport } from '../../election/files/report-file.js'
import { reportToJson } from '../../election/files/report-json.js'
import type { IncidentExport } from '../../incident/files/export-file.js'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { writingState } from '../../lib/files/folder-fault.js'
import { readRegularFile } from '../../lib/files/input-file.js'
import { makeFolder } from '../../lib/files/make-folder.js'
import { writeNewFile } from '../../lib/files/new-file.js'
import { packageVersion } from '../../lib/files/package-version.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { isoTime } from '../../lib/iso-time.js'
import { jsonChecksum } from '../../lib/json-checksum.js'
import { parseOrThrow } from '../../lib/schema-issue.js'
import { pathText } from '../../lib/strict-json.js'
import { errorText } from '../../lib/text/error-text.js'
import { type SalvageReport, salvageFromJson } from '../../salvage/events.js'
import { salvageToJson } from '../../salvage/report.js'

/** The stored report of one election from this machine, with the plan that it applied. */
export interface KeptRun {
  readonly endedAt: Date
  /** Null in reports of earlier versions. */
  readonly by: RunBy | null
  /** The profile's label, or else the bootstrap servers. Null in reports of earlier versions. */
  readonly clusterName: string | null
  readonly report: RecoveryReport
  readonly plan: Plan
  /** The records that were saved before the election, or null if none were. */
  readonly salvage: SalvageReport | null
}

export interface RunBy {
  /** The login name, from before `sudo` if that was used. Null if the user has no name. */
  readonly user: string | null
  readonly host: string
  /** The version of this program. */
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

/** The JSON of a report file: the output of `elect --json`, plus the plan and the details of the run. */
export function keptRunToJson(run: KeptRun) {
  return { ...fieldsExceptPlan(run), plan: planToJson(run.plan) }
}

/** The text of a report file, in pieces that can be iterated more than once. */
function keptRunPieces(run: KeptRun): Iterable<string> {
  const open = JSON.stringify(fieldsExceptPlan(run)).slice(0, -1)
  return {
    *[Symbol.iterator]() {
      yield `${open},"plan":`
      yield* planFilePieces(run.plan)
      yield '}\n'
    },
  }
}

function fieldsExceptPlan({ endedAt, by, clusterName, report, salvage }: KeptRun) {
  return {
    endedAt: endedAt.toISOString(),
    by,
    clusterName,
    ...reportToJson(report),
    salvage: salvage === null ? null : salvageToJson(salvage),
  }
}

const run = reportFromJson.extend({
  endedAt: isoTime,
  by: z.object({ user: z.string().nullable(), host: z.string(), version: z.string() }).nullable().default(null),
  clusterName: z.string().nullable().default(null),
  salvage: salvageFromJson.nullable().default(null),
})

/** Parses the output of keptRunToJson, also of earlier versions. Throws InputFileError at the first invalid value. */
export function keptRunFromJson(value: unknown, file: string): KeptRun {
  const errorAt = (path: readonly (string | number)[], what: string) =>
    new InputFileError(`${file}: ${path.length === 0 ? '' : `${pathText([...path])}: `}${what}`)
  const { endedAt, by, clusterName, salvage, ...report } = parseOrThrow(run, value, errorAt)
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

/** The path of a written report, or one line that says why it could not be written. */
export type SavedReport = { readonly path: string } | { readonly problem: string }

/**
 * Writes an election's report to a new file, creating the folder if needed. Never rejects, since the election has
 * already happened.
 */
export async function keepRun(folder: string, run: Omit<KeptRun, 'by'>): Promise<SavedReport> {
  const time = run.endedAt.toISOString().replace(/[:.]/g, '')
  const path = join(folder, `report-${time}-${run.plan.planId.slice(0, 8)}.json`)
  try {
    makeFolder(folder)
    await writeNewFile(path, keptRunPieces({ ...run, by: runByThisUser() }))
    return { path }
  } catch (error) {
    return { problem: errorText(error) }
  }
}

type ExportedReport = IncidentExport['reports'][number]

/** Reads a report or a runbook's plan in the form that an export holds. @throws InputFileError or SyntaxError */
export async function reportContents(path: string): Promise<ExportedReport['contents']> {
  return JSON.parse(new TextDecoder().decode(await readRegularFile(path)))
}

/**
 * Puts an exported report into the local folder of reports, unless it is there. Only the name of a kept report is
 * taken from the export; any other file is named after its contents. No file is replaced.
 */
export async function importReport(
  folder: string,
  { path: original, contents }: ExportedReport,
): Promise<{ readonly path: string; readonly isNew: boolean }> {
  const digest = jsonChecksum(contents)
  const name = basename(original)
  const names = [...(/^report-[\w-]{1,100}\.json$/.test(name) ? [name] : []), `imported-${digest.slice(0, 16)}.json`]
  for (const path of names.map((candidate) => join(folder, candidate))) {
    if (!existsSync(path)) {
      await writingState(folder, async () => makeFolder(folder))
      await writeNewFile(path, `${JSON.stringify(contents)}\n`)
      return { path, isNew: true }
    }
    if ((await reportContents(path).then(jsonChecksum, () => null)) === digest) return { path, isNew: false }
  }
  throw new Error(`${join(folder, names.at(-1) ?? '')} is damaged; move it away and import again`)
}
