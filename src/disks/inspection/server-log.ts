import { count } from '../../lib/text/wording.js'
import { hasPhrase as has, parseServerLog, type ServerLogEntry } from './log-formats.js'
import {
  EXITED_PATTERN,
  endsWhileLoading,
  failureOfAttempt,
  isFatalEntry,
  KILLED_WHILE_LOADING,
  STARTED,
  STARTING_PATTERN,
  STOPPED_PATTERN,
  type StartFailure,
  splitIntoRuns,
} from './start-failure.js'

/** What the end of a broker's server.log shows about its last start. */
export interface LastBrokerStart {
  /** The last characters of each stream. Pass them to `lastStartInServerLog` as `after` to read only newer entries. */
  readonly end: readonly string[]
  /** Whether the log shows that a process has started. Otherwise its entries may be those of an earlier process. */
  readonly hasBegun: boolean
  /** Whether the log shows that the process has exited. */
  readonly hasExited: boolean
  /** Whether the log ends in the middle of a start. */
  readonly isStarting: boolean
  /** The root cause of the failure, with advice if the cause is a known one. Null if nothing has failed. */
  readonly cause: string | null
  /** The failure, given that the broker no longer runs. A process that is killed logs none itself. */
  readonly failureIfStopped: StartFailure | null
  /**
   * The failure in a crash loop. If the last attempt is still under way, or was stopped from outside, as when this
   * program holds the broker down, this is the failure of the attempt before.
   */
  readonly failureIfRetried: StartFailure | null
  /**
   * The failure in a crash loop, for a node that was then held down and started as a controller only. It skips that
   * last launch, and also the attempt before it if the hold has interrupted that one.
   */
  readonly failureBeforeController: StartFailure | null
  /** A sentence about the progress of log recovery, or null if the broker is not loading its logs. */
  readonly recovery: string | null
  /** The numbers behind `recovery`. */
  readonly loading: LogLoading | null
}

/** How far a broker has come in loading its logs. */
export interface LogLoading {
  /** The loaded logs and all logs, by log directory. */
  readonly dirs: ReadonlyMap<string, { readonly done: number; readonly total: number }>
  /** Identifies the segment that was last recovered. One large log can take longer than all the others. */
  readonly segment: string | null
}

/**
 * How many characters `end` keeps. It must be longer than a stack trace, because two starts can fail with the same
 * stack trace and must still be distinguished.
 */
const END_LENGTH = 32_000

/** Matches the entries that end a loading phase. A broker's start is one: it follows the metadata log's recovery. */
const NOT_LOADING = new RegExp(`Loaded \\d+ logs in|${STARTING_PATTERN.source}`, 'g')

/**
 * Reads what server.log shows about the last start. It skips the text up to `after`, which is the `end` of an earlier
 * result. Returns null if the log format is unknown.
 * @param log one text, or several streams that grow independently, such as stderr and stdout
 */
export function lastStartInServerLog(
  log: string | readonly string[],
  after: readonly string[] = [],
): LastBrokerStart | null {
  const streams = [log].flat()
  const text = streams.map((stream, index) => textAfter(stream, after[index] ?? '')).join('\n')
  const { entries, output } = parseServerLog(text)
  const { unmarked, runs } = splitIntoRuns(entries)
  const hasBegun = runs.length > 0
  // Without INFO lines, nothing marks a start. The last attempt is then taken to begin after the second-to-last exit
  // message, or at the first entry if there are fewer than two exit messages.
  const afterExits = entries.flatMap((entry, index) => (has(EXITED_PATTERN)(entry) ? index + 1 : []))
  const attempt = runs.at(-1) ?? entries.slice(afterExits.at(-2))
  const failure = failureOfAttempt(attempt, output)
  const isWhole = text === streams.join('\n')
  if (entries.length === 0 && failure === null && isWhole && !/^\s*(-- No entries --\s*)?$/.test(text)) return null
  const hasExited = attempt.some(showsExit)
  const loading = hasExited ? null : loadingIn(attempt.map(({ lines }) => lines[0]).join('\n'))
  const isUnfinished = hasBegun && !attempt.some(has(STARTED))
  const isOpen = hasBegun && isOpenAttempt(attempt, failure)
  const earlier = [unmarked, ...runs.slice(0, -1)]
  return {
    end: streams.map((stream) => stream.slice(-END_LENGTH)),
    hasBegun,
    hasExited,
    isStarting: loading !== null || (isUnfinished && !hasExited),
    cause: failure?.text ?? null,
    failureIfStopped: failure ?? killedIn(attempt),
    failureIfRetried: isOpen ? lastFailureOf(earlier, 0) : failure,
    failureBeforeController: isOpen ? lastFailureOf(earlier, 1) : failure,
    recovery: loading && recoveryText(loading),
    loading,
  }
}

function showsExit(entry: ServerLogEntry): boolean {
  return isFatalEntry(entry) || has(STOPPED_PATTERN)(entry)
}

function killedIn(attempt: readonly ServerLogEntry[]): StartFailure | null {
  return !attempt.some(showsExit) && endsWhileLoading(attempt) ? KILLED_WHILE_LOADING : null
}

/** Whether an attempt has neither started nor failed by itself: it is under way, or was interrupted from outside. */
function isOpenAttempt(attempt: readonly ServerLogEntry[], failure: StartFailure | null): boolean {
  return (
    !attempt.some(has(STARTED)) && (failure === null || failure.isFromOutside === true || failure.wasRetrying === true)
  )
}

/**
 * The failure of the last of these runs, all of which have ended.
 * @param heldRuns how many of the last runs a hold may have interrupted. Those are passed over.
 */
function lastFailureOf(runs: readonly (readonly ServerLogEntry[])[], heldRuns: number): StartFailure | null {
  const attempt = runs.at(-1) ?? []
  const failure = failureOfAttempt(attempt, []) ?? killedIn(attempt)
  return heldRuns > 0 && isOpenAttempt(attempt, failure) ? lastFailureOf(runs.slice(0, -1), heldRuns - 1) : failure
}

/**
 * The part of a log that was written after an earlier reading, which ended with `end`.
 *
 * A command such as `tail -n 200` drops old lines as new ones arrive, so its output may no longer contain all of `end`.
 * The old part then reaches to the last known line with a time, and includes the known lines after that. Lines without
 * a time cannot mark the place, because a second crash repeats the stack trace of the first.
 */
function textAfter(log: string, end: string): string {
  if (end === '') return log
  const at = log.indexOf(end)
  if (at >= 0) return log.slice(at + end.length)
  // journalctl begins its output with a line that has the time of its newest entry.
  const lines = log.split('\n').filter((line) => !line.startsWith('-- '))
  const timed = new Set(end.split('\n').filter((line) => /\d\d:\d\d:\d\d|^\d+ \[/.test(line)))
  const rest = lines.slice(lines.findLastIndex((line) => timed.has(line)) + 1)
  const firstNew = rest.findIndex((line) => !end.includes(line))
  return firstNew < 0 ? '' : rest.slice(firstNew).join('\n')
}

function loadingIn(text: string): LogLoading | null {
  const since = text.slice([...text.matchAll(NOT_LOADING)].at(-1)?.index ?? 0)
  const dirs = new Map<string, { done: number; total: number }>()
  for (const [, total, dir = ''] of since.matchAll(
    /(?:Recovering|Skipping recovery of) (\d+) logs from (.*?)(?: since |$)/gm,
  ))
    dirs.set(dir, { done: 0, total: Number(total) })
  for (const [, done, total, dir = ''] of since.matchAll(/\((\d+)\/(\d+) completed in (.*?)\)/g))
    dirs.set(dir, { done: Number(done), total: Number(total) })
  const segment = since.match(/(partition=\S+ .*)?Recovering unflushed segment \d*/g)?.at(-1) ?? null
  return dirs.size === 0 && segment === null ? null : { dirs, segment }
}

export function loadedLogsIn(dirs: LogLoading['dirs']): { readonly done: number; readonly total: number } {
  const sum = (key: 'done' | 'total'): number => [...dirs.values()].reduce((all, dir) => all + dir[key], 0)
  return { done: sum('done'), total: sum('total') }
}

function recoveryText({ dirs }: LogLoading): string {
  const { done, total } = loadedLogsIn(dirs)
  const share = done === 0 ? '' : `, ${count(done)} of ${count(total)} so far`
  return `It is still loading its logs${share}. Let it finish: a restart begins the recovery again.`
}
