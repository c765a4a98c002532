import type { Assessment } from '../../assessment/assessment.js'
import { isOutageOver } from '../../assessment/steps/phases.js'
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

/** The exit code of `recover`. Every stop before the outage is over is 1, also one that needs a decision. */
export function recoverExit(run: FinishedRun, options: ExitOptions): number {
  if (failsForOutcome(run, options)) return EXIT.failed
  // An election that another broker won has failed, although it is no longer listed as a step.
  if (run.turn === 'next' && options.step !== undefined) return run.hasFailedStep ? EXIT.failed : EXIT.done
  if (!run.hasBroker) return EXIT.unreachable
  // Under-replication alone fails no run, so moves that no one has confirmed count as no stop.
  const hasEnded =
    run.turn === 'next' || (run.turn === 'decision' && options.step === undefined && isOutageOver(run.last))
  // A loss fails only one run, so the other shortfalls count through `failsForOutcome`.
  return hasEnded && (options.dryRun || shortfallOf(run.last) !== 'unserved') ? EXIT.done : EXIT.failed
}

/** Whether the run has found the outage over, and fails for the outcome of this incident or of an earlier one. */
export function failsForOutcome({ last, summary }: FinishedRun, { dryRun }: ExitOptions): boolean {
  return dryRun !== true && isOutageOver(last) && [summary, ...summary.earlier].some((one) => one.failsRecover)
}
