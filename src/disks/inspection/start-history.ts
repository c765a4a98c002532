import { DAY_MS } from '../../lib/clock.js'
import { hasPhrase as has, parseServerLog, type ServerLogEntry } from './log-formats.js'
import {
  endsWhileLoading,
  failureOfAttempt,
  isFatalEntry,
  KILLED_WHILE_LOADING,
  LOADING,
  STARTED,
  type StartFailure,
  splitIntoRuns,
} from './start-failure.js'

/** One process of a node, as its server log shows it. */
export interface LoggedRun {
  /** The last stage that the process reached. A killed process logs no failure, and so keeps its stage. */
  readonly stage: 'begun' | 'loading' | 'started' | 'failed'
  /** The time from its first and its last entry to the end of the log. Null if the log has no times. */
  readonly beforeEndMs: { readonly first: number; readonly last: number } | null
  /** Why the process exited, assuming that it has. */
  readonly failure: StartFailure | null
}

/** A broker that crashes this soon after its launch has failed to start, even if it has served for a moment. */
const SHORT_RUN_MS = 120_000
const RECOVERING_PARTITION = /partition=(?!__cluster_metadata).*Recovering unflushed segment/

/** Lists the processes in the end of a server log, oldest first. Without INFO lines, it finds none. */
export function runsInServerLog(log: string): LoggedRun[] {
  const { entries, output } = parseServerLog(log)
  const { unmarked, runs } = splitIntoRuns(entries)
  // The first run's beginning is cut off. It counts only if it shows how that start went.
  const known = unmarked.some(has(LOADING)) ? [unmarked, ...runs] : runs
  const endMs = entries.findLast(({ timeOfDayMs }) => timeOfDayMs !== undefined)?.timeOfDayMs ?? 0
  return known.map((run) => {
    const times = run.flatMap(({ timeOfDayMs }) => timeOfDayMs ?? [])
    const [first, last] = [times[0], times.at(-1)].map((ms) => (ms === undefined ? ms : elapsedMs(ms, endMs)))
    const beforeEndMs = first === undefined || last === undefined ? null : { first, last }
    const failure = failureOfAttempt(run, run === known.at(-1) ? output : [])
    return {
      stage: stageOf(run, beforeEndMs !== null && beforeEndMs.first - beforeEndMs.last < SHORT_RUN_MS),
      beforeEndMs,
      failure: failure ?? (endsWhileLoading(run) ? KILLED_WHILE_LOADING : null),
    }
  })
}

function elapsedMs(fromTimeOfDay: number, toTimeOfDay: number): number {
  return (toTimeOfDay - fromTimeOfDay + DAY_MS) % DAY_MS
}

function stageOf(run: readonly ServerLogEntry[], isShort: boolean): LoggedRun['stage'] {
  const hasStarted = run.some(has(STARTED))
  if (run.some(isFatalEntry) && (isShort || !hasStarted)) return 'failed'
  if (hasStarted) return 'started'
  return run.some(has(LOADING)) || run.some(has(RECOVERING_PARTITION)) ? 'loading' : 'begun'
}
