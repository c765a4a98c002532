import type { Assessment } from '../../assessment/assessment.js'
import { isOutageOver } from '../../assessment/steps/phases.js'
import { shortfallOf } from '../../incident/outcome/outcome.js'
import type { StepAttemptResult } from '../../recovery/drive/drive-session.js'
import type { IncidentSummary } from '../../views/incident-summary.js'
import { EXIT } from '../process/exit.js'

/** One run of `recover`, at its end. */
interface FinishedRun {
  readonly last: Assessment
  /** How the driver ended: 'next' if it had nothing more to do, 'decision' if a step was not confirmed. */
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

/**
 * The exit code of `recover`. The first of these that applies decides:
 * 1. It is 1 if the outage is over, but has cost something that must be reported, such as lost records.
 * 2. If the one step of `--step` has run, its own result counts.
 * 3. It is 3 if no broker answers.
 * 4. It is 0 if the outage is over and clients are known to be served, even if replicas still have to be moved. Otherwise it is 1,
 *    also if the run has ended because a step needs a decision.
 */
export function recoverExit(run: FinishedRun, options: ExitOptions): number {
  if (failsForOutcome(run, options)) return EXIT.failed
  // A step can fail and yet leave nothing to do, as when an election ends with another leader than the chosen one.
  if (run.turn === 'next' && options.step !== undefined) return run.hasFailedStep ? EXIT.failed : EXIT.done
  if (!run.hasBroker) return EXIT.unreachable
  // Under-replication alone fails no run. So a run that has stopped only because the replica moves after the outage
  // were not confirmed counts as finished.
  const hasEnded =
    run.turn === 'next' || (run.turn === 'decision' && options.step === undefined && isOutageOver(run.last))
  // `failsForOutcome` has dealt with losses. Partitions that do not serve their clients, or that may be hidden from
  // this user, fail every run but a dry run.
  const shortfall = shortfallOf(run.last)
  const isServed = shortfall !== 'unserved' && shortfall !== 'unlisted'
  return hasEnded && (options.dryRun || isServed) ? EXIT.done : EXIT.failed
}

/** Whether the run has found the outage over, and fails for the outcome of this incident or of an earlier one. */
export function failsForOutcome({ last, summary }: FinishedRun, { dryRun }: ExitOptions): boolean {
  return dryRun !== true && isOutageOver(last) && [summary, ...summary.earlier].some((one) => one.failsRecover)
}
