import type { Assessment } from '../../assessment/assessment.js'
import { shortfallOf } from '../../incident/outcome/outcome.js'
import type { StepAttemptResult } from '../../recovery/drive/drive-session.js'
import type { IncidentSummary } from '../../views/incident-summary.js'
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
  readonly step?: string
}

/** The exit code of `recover`. Every stop before the last step is 1, also one that needs a decision. */
export function recoverExit(run: FinishedRun, options: ExitOptions): number {
  if (failsForOutcome(run, options)) return EXIT.failed
  // An election that another broker won has failed, although it is no longer listed as a step.
  if (run.turn === 'next' && options.step !== undefined) return run.hasFailedStep ? EXIT.failed : EXIT.done
  if (!run.hasBroker) return EXIT.unreachable
  // A loss fails only one run, so the other shortfalls count through `failsForOutcome`.
  return run.turn === 'next' && (options.dryRun || shortfallOf(run.last) !== 'unserved') ? EXIT.done : EXIT.failed
}

/** Whether the run has found no step left, and fails for the outcome of this incident or of an earlier one. */
export function failsForOutcome({ last, summary }: FinishedRun, { dryRun }: ExitOptions): boolean {
  return dryRun !== true && last.steps.length === 0 && [summary, ...summary.earlier].some((one) => one.failsRecover)
}
