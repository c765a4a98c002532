import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { summedLoss } from '../../assessment/plan/loss-summary.js'
import { electedIn, isDone } from '../../election/apply/report.js'
import { readRegularFile } from '../../lib/files/input-file.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { parseJson } from '../../lib/json.js'
import { errorText } from '../../lib/text/error-text.js'
import type { ShownLoss } from '../../lib/text/wording.js'
import { salvageTotals } from '../../salvage/report.js'
import { foldersOf, type KeptRun, keptRunFromJson } from './kept-run.js'

/** One earlier election, as lists show it. */
export interface EarlierRun extends Pick<KeptRun, 'endedAt' | 'by' | 'clusterName'> {
  /** The file name without its prefix and extension, such as `2026-12-17T101821123Z-1f3a2b4c`. */
  readonly id: string
  readonly path: string
  readonly clusterId: string
  readonly planId: string
  /** The number of partitions in the election's input. */
  readonly partitions: number
  readonly elected: number
  /** The number of partitions that were not elected, and did not already have a leader. */
  readonly notElected: number
  readonly truncated: ShownLoss
  /** The number of records that were saved before the election. Null if there was no salvage. */
  readonly saved: number | null
}

/** A file that is no report, or is damaged. */
interface DamagedReport {
  readonly path: string
  /** One line, with the path in it. */
  readonly problem: string
}

export interface EarlierRuns {
  /** Newest first. */
  readonly runs: readonly EarlierRun[]
  readonly damaged: readonly DamagedReport[]
}

const REPORT_FILE = /^report-(.+)\.json$/

/** Reads a folder's reports newest first, one at a time, because one of 200,000 partitions takes hundreds of MB. */
async function eachReport(folder: string, use: (report: KeptReport, id: string) => void): Promise<DamagedReport[]> {
  const damaged: DamagedReport[] = []
  for (const id of await reportIds(folder)) {
    const path = pathOf(folder, id)
    try {
      use({ path, run: await readRun(path) }, id)
    } catch (error) {
      damaged.push({ path, problem: errorText(error) })
    }
  }
  return damaged
}

/** Lists the elections whose reports are in this folder, if it exists. @throws InputFileError if it is unreadable */
export async function earlierRuns(folder: string): Promise<EarlierRuns> {
  const runs: EarlierRun[] = []
  const damaged = await eachReport(folder, ({ path, run }, id) => runs.push(summaryOf(id, path, run)))
  return { runs: runs.sort((a, b) => b.endedAt.getTime() - a.endedAt.getTime()), damaged }
}

/** The salvage folders that the reports of a cluster name. Reports that cannot be read are skipped. */
export async function salvageFoldersOf(folder: string, clusterId: string): Promise<string[]> {
  const found: string[] = []
  await eachReport(folder, ({ run }) => {
    if (run.plan.clusterId === clusterId && run.salvage !== null) found.push(...foldersOf(run.salvage))
  }).catch(() => [])
  return found
}

export interface KeptReport {
  readonly path: string
  readonly run: KeptRun
}

/** The reports of one cluster that ended at a wanted time, oldest first. `problems`: files that cannot be read. */
export async function reportsOf(
  folder: string,
  clusterId: string,
  isWanted: (endedAt: Date) => boolean,
): Promise<{ readonly reports: readonly KeptReport[]; readonly problems: readonly string[] }> {
  const reports: KeptReport[] = []
  const damaged = await eachReport(folder, ({ path, run }) => {
    if (run.plan.clusterId === clusterId && isWanted(run.endedAt)) reports.unshift({ path, run })
  })
  return { reports, problems: damaged.map(({ problem }) => problem).reverse() }
}

/** @throws InputFileError if the file is missing, damaged or not a report */
export async function readRun(path: string): Promise<KeptRun> {
  const value = parseJson(new TextDecoder().decode(await readRegularFile(path)))
  if (value === undefined) throw new InputFileError(`${path}: damaged: it is not JSON`)
  return keptRunFromJson(value, path)
}

/**
 * The path of the report that `name` means: `last`, or a part of its id that no other has.
 * @throws InputFileError if there is none, or more than one
 */
export async function findRun(folder: string, name: string): Promise<string> {
  const ids = await reportIds(folder)
  const [last] = ids
  if (last === undefined)
    throw new InputFileError(
      `${folder}: no election has kept a report yet; kafka-recovery history lists interrupted ones`,
    )
  const found = name === 'last' ? [last] : ids.filter((id) => id.includes(name))
  const [only, ...others] = found.includes(name) ? [name] : found
  if (only === undefined) throw new InputFileError(`${name}: no such election, see kafka-recovery history`)
  if (others.length > 0)
    throw new InputFileError(
      `${name}: is part of ${found.length} ids (${found.slice(0, 3).join(', ')}), give more of it`,
    )
  return pathOf(folder, only)
}

/** The ids of a folder's reports, newest first. An id begins with its time, so they sort by name. */
async function reportIds(folder: string): Promise<string[]> {
  const names = await readdir(folder).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return []
    throw new InputFileError(`${folder}: cannot be read (${error.code ?? 'unknown error'})`)
  })
  return names
    .flatMap((name) => REPORT_FILE.exec(name)?.[1] ?? [])
    .sort()
    .reverse()
}

function pathOf(folder: string, id: string): string {
  return join(folder, `report-${id}.json`)
}

function summaryOf(id: string, path: string, { endedAt, by, clusterName, report, plan, salvage }: KeptRun): EarlierRun {
  const { outcome, summary } = report
  return {
    id,
    path,
    endedAt,
    by,
    clusterName,
    clusterId: plan.clusterId,
    planId: plan.planId,
    partitions: outcome.length,
    elected: summary.elected ?? 0,
    notElected: outcome.filter((one) => !isDone(one)).length,
    truncated: summedLoss(electedIn(plan, report)),
    saved: salvage === null ? null : salvageTotals(salvage).records,
  }
}
