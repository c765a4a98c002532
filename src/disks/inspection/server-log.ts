import { count } from '../../lib/text/wording.js'
import { hasPhrase as has, parseServerLog } from './log-formats.js'
import {
  EXITED_PATTERN,
  endsWhileLoading,
  failureOfAttempt,
  isFatalEntry,
  KILLED_WHILE_LOADING,
  STARTING_PATTERN,
  STOPPED_PATTERN,
  type StartFailure,
} from './start-failure.js'

/** What the end of a broker's server.log shows about its last start. */
export interface LastBrokerStart {
  /** The last characters of the log. Pass them to `lastStartInServerLog` as `after` to read only newer entries. */
  readonly end: string
  /** Whether the log shows that a process has started. Otherwise its entries may be those of an earlier process. */
  readonly hasBegun: boolean
  /** Whether the log shows that the process has exited. */
  readonly hasExited: boolean
  /** The root cause of the failure, with advice if the cause is a known one. Null if nothing has failed. */
  readonly cause: string | null
  /** The failure, given that the broker no longer runs. A process that is killed logs none itself. */
  readonly failureIfStopped: StartFailure | null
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

/**
 * Reads what server.log shows about the last start. It skips the text up to `after`, which is the `end` of an earlier
 * result. Returns null if the log format is unknown.
 */
export function lastStartInServerLog(log: string, after = ''): LastBrokerStart | null {
  const known = after === '' ? -1 : log.lastIndexOf(after)
  const { entries, output } = parseServerLog(known < 0 ? log : log.slice(known + after.length))
  const begun = entries.findLastIndex((entry) => entry.isLaunchFailure ?? has(STARTING_PATTERN)(entry))
  // Without INFO lines, nothing marks a start. The last attempt is then taken to begin after the second-to-last exit
  // message, or at the first entry if there are fewer than two exit messages.
  const afterExits = entries.flatMap((entry, index) => (has(EXITED_PATTERN)(entry) ? index + 1 : []))
  const attempt = entries.slice(begun < 0 ? afterExits.at(-2) : begun)
  const failure = failureOfAttempt(attempt, output)
  if (entries.length === 0 && failure === null && known < 0 && !/^\s*(-- No entries --\s*)?$/.test(log)) return null
  const hasExited = attempt.some((entry) => isFatalEntry(entry) || has(STOPPED_PATTERN)(entry))
  const loading = hasExited ? null : loadingIn(attempt.map(({ lines }) => lines[0]).join('\n'))
  return {
    end: log.slice(-END_LENGTH),
    hasBegun: begun >= 0,
    hasExited,
    cause: failure?.text ?? null,
    failureIfStopped: failure ?? (!hasExited && endsWhileLoading(attempt) ? KILLED_WHILE_LOADING : null),
    recovery: loading && recoveryText(loading),
    loading,
  }
}

function loadingIn(text: string): LogLoading | null {
  const since = text.slice([...text.matchAll(/Loaded \d+ logs in/g)].at(-1)?.index ?? 0)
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
