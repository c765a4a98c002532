import { existsSync } from 'node:fs'
import { ruledOutBy } from '../../assessment/missing-replicas.js'
import type { Plan } from '../../assessment/plan/plan.js'
import type { Planned } from '../../assessment/plan-of.js'
import {
  DANGEROUS_TO_WAIT,
  type HeldPartition,
  holdForBetter,
  isDangerousToWait,
  untilBetterAnswers,
} from '../../election/wait-for-better.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { systemClock } from '../../lib/clock.js'
import { brokerList, counted, offsetsText } from '../../lib/text/wording.js'
import { readPlan } from '../../recovery/read/read-plan.js'
import type { SalvageReport } from '../../salvage/events.js'
import { salvageTotals } from '../../salvage/report.js'
import { cutByReturn } from '../../salvage/take/cut-by-return.js'
import { nextLines } from '../../views/command-line.js'
import { namesText } from '../../views/grouping.js'
import { incompleteIn, readAnywayLines } from '../../views/taken-text.js'
import { refuseWithoutTerminal } from '../process/confirm.js'
import type { CommandContext } from '../process/context.js'
import { CliError, EXIT, InterruptedError } from '../process/exit.js'
import { noteReported } from '../process/notes.js'
import type { Connected } from './connected.js'
import { drivePortsOf, saveWithProgress } from './driving.js'
import { beforeElection, type ElectionOptions, refuseElection, savingFor } from './elect.js'
import { noteSalvage } from './known-salvages.js'
import { planningOptions } from './plan.js'
import { recordPortsOf } from './session.js'
import { noteDanger } from './steps-around.js'

/**
 * Elects what need not wait, then waits for missing replicas that probably hold more, at most `waitMs`. Partitions whose replicas answer are planned again and
 * elected at once; the rest after that time, as without waiting. What a returning broker may cut is saved before all of it.
 * @param electOnce confirms, elects and reports; returns the exit code
 * @param waitMs ms
 */
export async function electWhenBetter<Given extends ElectionOptions>(
  context: CommandContext,
  connected: Connected,
  first: Planned,
  options: Given,
  waitMs: number,
  electOnce: (planned: Planned, options: Given) => Promise<number>,
): Promise<number> {
  const { output } = context
  const begun = holdForBetter(first.plan, ruledOutBy(first.assessment))
  if (begun.held.length === 0) return electOnce(first, options)
  await refuseElection(first, connected, options)
  if (isDangerousToWait(first.assessment.reading.alarms)) {
    noteDanger(output, connected, first.assessment)
    throw new CliError(EXIT.refused, `${DANGEROUS_TO_WAIT}, then elect without --wait-for-better; nothing was sent`)
  }
  // Not after ten minutes.
  if (options.yes !== true) refuseWithoutTerminal(context)

  const until = performance.now() + waitMs
  const saved = await saveBeforeWait(context, connected, first, begun.held, options)
  try {
    return await electInTurn(context, connected, first, options, { ...begun, until, saved }, electOnce)
  } finally {
    // Also after a signal or an alarm: a broker may have returned by then.
    if (saved?.partitions.some(({ bytes }) => bytes > 0) === true) {
      const why = `once its partitions have leaders, replay the truncated records in ${saved.folder}`
      const step = { why, words: ['salvage', 'produce', saved.folder] }
      if (output.json) for (const line of nextLines(connected.connection, step, output.stderrColumns)) output.note(line)
      else output.text(nextLines(connected.connection, step, output.columns))
    }
  }
}

/**
 * Saves what the awaited brokers may cut when they return: Kafka then elects by itself, and nothing can be saved any more.
 * @returns null: nothing is at risk, or the operator has opted out of saving
 */
async function saveBeforeWait(
  context: CommandContext,
  connected: Connected,
  planned: Planned,
  held: readonly HeldPartition[],
  options: ElectionOptions,
): Promise<SalvageReport | null> {
  const { output } = context
  const { clusterId, planId, skipped } = planned.plan
  const partitions = cutByReturn(held, skipped)
  const saving = savingFor(planned, options)
  if (partitions.length === 0 || saving === null) return null
  const toSave = { clusterId, planId, partitions }
  const report = await beforeElection(
    saveWithProgress(context, drivePortsOf(connected, options), toSave, saving.folder, options),
  )
  await noteSalvage(output, clusterId, report.folder)
  const { records } = salvageTotals(report)
  output.note(`Saved ${counted(records, 'record')} that a returning broker may truncate in ${report.folder}`)
  noteReported(output, incompleteIn(report), options.all === true)
  for (const line of readAnywayLines(report)) output.note(line)
  return report
}

interface Wait extends ReturnType<typeof holdForBetter> {
  /** When the waiting ends, by performance.now(). */
  readonly until: number
  /** What was saved for the wait; null: nothing. */
  readonly saved: SalvageReport | null
}

async function electInTurn<Given extends ElectionOptions>(
  context: CommandContext,
  connected: Connected,
  first: Planned,
  options: Given,
  wait: Wait,
  electOnce: (planned: Planned, options: Given) => Promise<number>,
): Promise<number> {
  const { output, interruption } = context
  let { held } = wait
  let elections = 0
  let exit: number = EXIT.done
  // The folder of the wait belongs to the first plan, whose elections read nothing twice there.
  const optionsFor = ({ planId }: Plan): Given => {
    if (wait.saved === null) return savingApart(options, elections)
    return planId === first.plan.planId ? options : savingApart(options, Math.max(2, elections))
  }
  const elect = async (planned: Planned) => {
    const { partitions, skipped } = planned.plan
    if (partitions.length + skipped.length === 0) return
    elections += 1
    exit = Math.max(exit, await electOnce(planned, optionsFor(planned.plan)))
  }
  await elect({ ...first, plan: wait.now })
  // By rank: what was chosen by hand was chosen without the replica that may return.
  const look = () =>
    readPlan(
      connected.cluster,
      recordPortsOf(connected),
      { kind: 'named', partitions: held.map(({ planned }) => planned) },
      {
        ...planningOptions(options),
        strategy: first.plan.strategy,
        ...(first.plan.placement === undefined ? {} : { placement: first.plan.placement }),
        readLed: true,
      },
    )
  while (held.length > 0) {
    const left = wait.until - performance.now()
    output.note(waitingText(held, left))
    interruption.deferTo(null)
    const answer = await interruption
      .whileReading(untilBetterAnswers(look, held, systemClock, left))
      .catch((error: unknown) => {
        if (!(error instanceof InterruptedError)) throw error
        throw new CliError(error.exit, `${error.message} while waiting: not elected: ${heldText(held)}`)
      })
    if (answer.kind === 'danger') {
      noteDanger(output, connected, answer.planned.assessment)
      throw new CliError(EXIT.refused, `${DANGEROUS_TO_WAIT}; not elected: ${heldText(held)}`)
    }
    if (answer.kind === 'timeOver') {
      if (answer.planned === null) {
        throw new CliError(EXIT.unreachable, `the cluster did not answer while waiting; not elected: ${heldText(held)}`)
      }
      // As it was confirmed: what does not hold any more is found when it is applied.
      await elect({
        ...answer.planned,
        plan: { ...first.plan, partitions: held.map(({ planned }) => planned), skipped: [] },
      })
      return exit
    }
    for (const one of answer.lacking) {
      exit = EXIT.failed
      output.note(
        `WIPED: ${partitionName(one)}: broker ${one.leader} leads it, with less than broker ${one.broker} had: at least ${offsetsText(one.lost)} are lost. Start no broker that has a copy of it: save its disk first`,
      )
    }
    held = answer.held
    await elect(answer.planned)
  }
  return exit
}

/** DIR-2, or the next one that is free: an earlier command may have waited, too. */
function freeFolder(salvage: string, election: number): string {
  const folder = `${salvage}-${election}`
  return existsSync(folder) ? freeFolder(salvage, election + 1) : folder
}

/** Each election saves into a folder of its own. Without --salvage, each plan has one already. */
function savingApart<Given extends ElectionOptions>(options: Given, election: number): Given {
  const { salvage } = options
  return salvage === undefined || election === 1 ? options : { ...options, salvage: freeFolder(salvage, election) }
}

function waitingText(held: readonly HeldPartition[], leftMs: number): string {
  const brokers = [...new Set(held.flatMap((one) => one.brokers))].sort((a, b) => a - b)
  const seconds = Math.max(0, Math.ceil(leftMs / 1000))
  const time = seconds >= 120 ? `${Math.round(seconds / 60)} min` : `${seconds} s`
  return `waiting up to ${time} for ${brokerList(brokers)}, which may hold more of ${heldText(held)}`
}

function heldText(held: readonly HeldPartition[]): string {
  const partitions = held.map(({ planned }) => planned)
  return `${counted(held.length, 'partition')} (${namesText(partitions, false, 3)})`
}
