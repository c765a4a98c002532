import type { Assessment } from '../../assessment/assessment.js'
import { areLeadersServing } from '../../assessment/status.js'
import type { StepAttemptResult } from '../../recovery/drive/drive-session.js'
import type { IncidentSummary } from '../../views/incident-summary.js'
import { offlineIn } from '../../views/recover-text.js'
import { EXIT } from '../process/exit.js'

/** One run of `recover`, at its end. */
interface FinishedRun {
  readonly last: Assessment
  readonly turn: StepAttemptResult
  readonly summary: IncidentSummary
  /** Whether a broker answered the last reading. */
  readonly hasBroker: boolean
  /** Whether the last step that the run performed has failed. */
  readonly hasFailedStep: boolean
}

interface ExitOptions {
  readonly dryRun?: boolean
  readonly yes?: boolean
  readonly step?: string
}

/** The exit code of `recover`. */
export function recoverExit(run: FinishedRun, options: ExitOptions): number {
  // An election that another broker has won is failed, and no longer a step.
  const isFailedStep = options.step !== undefined && run.turn === 'next' && run.hasFailedStep
  return isFailedStep || failsForOutcome(run, options) ? EXIT.failed : exitOfLastReading(run, options)
}

function exitOfLastReading({ last, turn, hasBroker }: FinishedRun, options: ExitOptions): number {
  if (turn === 'next' && options.step !== undefined) return EXIT.done
  if (!hasBroker) return EXIT.unreachable
  if (turn === 'decision' && options.yes !== true && last.steps[0]?.kind !== 'declare') return EXIT.refused
  return turn === 'next' && (options.dryRun === true || (offlineIn(last) === 0 && areLeadersServing(last.reading)))
    ? EXIT.done
    : EXIT.failed
}

/** Whether the run has found no step left, and fails for the outcome of this incident or of an earlier one. */
export function failsForOutcome({ last, summary }: FinishedRun, { dryRun }: ExitOptions): boolean {
  return dryRun !== true && last.steps.length === 0 && [summary, ...summary.earlier].some((one) => one.failsRecover)
}
