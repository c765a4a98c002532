import { acceptText } from '../../assessment/plan/election-policy.js'
import type { Plan } from '../../assessment/plan/plan.js'
import type { Planned } from '../../assessment/plan-of.js'
import { counted, offsetsText } from '../../lib/text/wording.js'
import type { HeldPartition } from '../../recovery/use-cases/wait-for-better.js'
import type { SalvageReport } from '../../salvage/events.js'
import { salvageTotals } from '../../salvage/report.js'
import { saveBeforeElection } from '../../salvage/save-before-election.js'
import { cutByReturn } from '../../salvage/take/cut-by-return.js'
import type { PlanToSave } from '../../salvage/take/take.js'
import { namesText } from '../../views/text/grouping.js'
import { noteReported } from '../../views/text/noted.js'
import { incompleteIn, readAnywayLines, savedBeforeText } from '../../views/text/taken-text.js'
import { askedLines } from '../../views/text/terms-text.js'
import type { AllOption } from '../options/connection.js'
import type { RecoveryOptions } from '../options/recovery.js'
import type { SalvageBeforeOption } from '../options/salvage.js'
import { confirmPart } from '../process/confirm.js'
import type { CommandContext } from '../process/context.js'
import { CliError, InterruptedError } from '../process/exit.js'
import { refuseWhatBegan } from './confirm-election.js'
import type { Connected } from './connected.js'
import { guidePortsOf } from './guide-session.js'
import { noteSalvage } from './known-salvages.js'
import { noteInIncident } from './steps-around.js'
import { type SalvageLimits, saveWithProgress } from './take-salvage.js'

/** An election with its salvage, if one was asked for. */
export interface SavedBefore {
  /** Without what must not be elected: its salvage is incomplete, and that was not accepted. */
  readonly planned: Planned
  /** Null: nothing was to be saved. */
  readonly report: SalvageReport | null
  /** For below the election's report. */
  readonly lines: readonly string[]
  /** What the salvage has left of --time-limit-ms. */
  readonly options: RecoveryOptions
}

/**
 * Saves what the election of a confirmed plan cuts, where --salvage names a folder. Nothing is elected where it throws: a full disk, a folder of
 * something else, a signal, an alarm that began meanwhile.
 * @param asks someone sits there who can accept what is incomplete
 * @param whileDown for the repair of this broker: nothing is elected unless it is down
 */
export async function saveBefore(
  context: CommandContext,
  connected: Connected,
  planned: Planned,
  options: RecoveryOptions & SalvageBeforeOption,
  asks: boolean,
  whileDown: number | null = null,
): Promise<SavedBefore> {
  const { salvage: folder, accept = [] } = options
  const without = { planned, report: null, lines: [], options }
  if (folder === undefined) return without
  const { plan, report } = await saveBeforeElection(planned.plan, planned.snapshot, {
    take: (cut) => saveAndRecord(context, connected, cut, folder, options),
    async acceptsIncomplete(wanted) {
      if (accept.includes(wanted.code)) return true
      if (!asks) return false
      for (const line of askedLines(wanted)) context.output.note(line)
      return confirmPart(context, acceptText(wanted.code, wanted.partitions.length))
    },
  })
  if (report === null) return without
  // It may have taken hours.
  await beforeElection(
    refuseWhatBegan(context, connected, { ...planned, plan }, options, whileDown, 'while the salvage was taken'),
  )
  return {
    planned: { ...planned, plan },
    report,
    lines: savedBeforeText(report, connected.connection, context.output.columns),
    options:
      options.timeLimitMs === undefined
        ? options
        : { ...options, timeLimitMs: Math.max(1, options.timeLimitMs - report.durationMs) },
  }
}

/**
 * Saves what the awaited brokers may cut when they return: Kafka then elects by itself, and nothing can be saved any more.
 * @returns null: nothing is at risk, or --salvage was not given
 */
export async function saveBeforeWait(
  context: CommandContext,
  connected: Connected,
  { clusterId, planId, skipped }: Plan,
  held: readonly HeldPartition[],
  options: RecoveryOptions & SalvageBeforeOption & AllOption,
): Promise<SalvageReport | null> {
  const { output } = context
  const partitions = cutByReturn(held, skipped)
  if (partitions.length === 0) return null
  if (options.salvage === undefined) {
    const offsets = offsetsText(partitions.reduce((sum, { loss }) => sum + loss.atLeast, 0))
    output.note(
      `warning: a returning broker may cut up to ${offsets} of ${namesText(partitions, false, 3)}. They are NOT saved: --salvage DIR saves them.`,
    )
    return null
  }
  const toSave = { clusterId, planId, partitions }
  const report = await saveAndRecord(context, connected, toSave, options.salvage, options)
  await noteSalvage(output, clusterId, report.folder)
  const { records } = salvageTotals(report)
  output.note(`Saved ${counted(records, 'record')} that a returning broker may cut in ${report.folder}`)
  noteReported(output, incompleteIn(report), options.all === true)
  for (const line of readAnywayLines(report)) output.note(line)
  return report
}

async function saveAndRecord(
  context: CommandContext,
  connected: Connected,
  plan: PlanToSave,
  folder: string,
  limits: SalvageLimits,
): Promise<SalvageReport> {
  const report = await beforeElection(saveWithProgress(context, connected, plan, folder, limits))
  await noteInIncident(context.output, guidePortsOf(connected), report.folder)
  return report
}

/** A signal that stops this work is reported with what matters most then. */
async function beforeElection<T>(work: Promise<T>): Promise<T> {
  try {
    return await work
  } catch (error) {
    if (!(error instanceof InterruptedError)) throw error
    throw new CliError(error.exit, `${error.message} before the election: nothing was elected`)
  }
}
