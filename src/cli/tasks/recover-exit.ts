import type { Assessment } from '../../assessment/assessment.js'
import { maySkipRecords } from '../../incident/consumer-report.js'
import { isRecent } from '../../incident/lifecycle.js'
import { lostWithoutConsent } from '../../incident/totals.js'
import type { StepAttemptResult } from '../../recovery/drive/drive-session.js'
import { costsNewerValues } from '../../salvage/produce/findings.js'
import type { IncidentSummary } from '../../views/incident-summary.js'
import { isServed } from '../../views/recover-text.js'
import { EXIT } from '../process/exit.js'

/** One run of `recover`, from its first reading to its last. */
interface FinishedRun {
  readonly first: Assessment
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
  readonly rewindConsumers?: boolean
}

/** The exit code of `recover`. */
export function recoverExit(run: FinishedRun, options: ExitOptions): number {
  const { first, last, turn, summary } = run
  const isDry = options.dryRun === true
  // An election that another broker has won is failed, and no longer a step.
  const isFailedStep = options.step !== undefined && turn === 'next' && run.hasFailedStep
  // A loss fails the run that ends the incident. Later runs find nothing to do.
  const hasEndedIncident = summary.finishedAt !== null && summary.finishedAt >= first.reading.snapshot.readAt
  const hasLostRecords = hasEndedIncident && !isDry && lostWithoutConsent(summary.totals).length > 0
  const mayStillSkip =
    options.rewindConsumers === true && last.steps.length === 0 && !isDry && maySkipRecords(summary.totals.consumers)
  return isFailedStep || hasLostRecords || mayStillSkip ? EXIT.failed : exitOfLastReading(run, options)
}

function exitOfLastReading({ last, turn, hasBroker }: FinishedRun, options: ExitOptions): number {
  if (turn === 'next' && options.step !== undefined) return EXIT.done
  if (!hasBroker) return EXIT.unreachable
  if (turn === 'decision' && options.yes !== true && last.steps[0]?.kind !== 'declare') return EXIT.refused
  const { progress } = last.incident
  // No run can clear offsets that were cleaned unread, so they must not fail every later run.
  const isReported = isRecent(progress, last.reading.snapshot.readAt)
  const isOverwritten = progress.partitions.some(({ leftWrong }) =>
    isReported ? costsNewerValues(leftWrong) : leftWrong?.overwritten,
  )
  return turn === 'next' && (options.dryRun === true || (isServed(last) && !isOverwritten)) ? EXIT.done : EXIT.failed
}
