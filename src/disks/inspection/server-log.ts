import { count } from '../../lib/text/wording.js'
import { LOGIN_ERROR_PATTERN, START_FAILURE_CAUSES } from './log-causes.js'
import { JVM_START_FAILURE_PATTERN, PROCESS_DEATH_PATTERN, parseServerLog, type ServerLogEntry } from './log-formats.js'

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
const QUOTED_LENGTH = 240

const STARTING = /Registered .?kafka:type=kafka\.Log4jController|Transition from SHUTDOWN to STARTING/
const REGISTERED = /Successfully registered broker|Kafka ?Server (id=\d+\] )?started/
const EXITED = /Exiting Kafka|Encountered fatal fault|Shutdown broker because/
const FATAL = [EXITED, JVM_START_FAILURE_PATTERN, PROCESS_DEATH_PATTERN, /Fatal error during \w+ startup/]
/** Matches errors that a broker may survive, although it loses a log directory or a thread. */
const NON_FATAL_FAILURE = /Error while .*(log dir|in dir|checkpoint file|metadata file)|OutOfMemoryError/
const STOPPED = /App info kafka\.server for \d+ unregistered/
const EXCEPTION = /^\s*(Caused by: )?[\w.$]+(Exception|Error)\b/
const MAY_HOLD_SECRET = /jaas|sasl|passw|passphrase|secret|token|credential|(api|access|private).?key|:\/\/\S*@/i

/**
 * Reads what server.log shows about the last start. It skips the text up to `after`, which is the `end` of an earlier
 * result. Returns null if the log format is unknown.
 */
export function lastStartInServerLog(log: string, after = ''): LastBrokerStart | null {
  const known = after === '' ? -1 : log.lastIndexOf(after)
  const entries = parseServerLog(known < 0 ? log : log.slice(known + after.length))
  if (entries.length === 0 && known < 0 && !/^\s*(-- No entries --\s*)?$/.test(log)) return null
  const begun = entries.findLastIndex((entry) => has(STARTING)(entry) || has(JVM_START_FAILURE_PATTERN)(entry))
  // Without INFO lines, nothing marks a start. The last attempt is then taken to begin after the second-to-last exit
  // message, or at the first entry if there are fewer than two exit messages.
  const afterExits = entries.flatMap((entry, index) => (has(EXITED)(entry) ? index + 1 : []))
  const attempt = entries.slice(begun < 0 ? afterExits.at(-2) : begun)
  const hasExited = attempt.some((entry) => isFatal(entry) || has(STOPPED)(entry))
  const loading = hasExited ? null : loadingIn(attempt.map(({ lines }) => lines[0]).join('\n'))
  return {
    end: log.slice(-END_LENGTH),
    hasBegun: begun >= 0,
    hasExited,
    cause: causeIn(attempt),
    recovery: loading && recoveryText(loading),
    loading,
  }
}

function has(phrase: RegExp): (entry: ServerLogEntry) => boolean {
  return ({ lines }) => lines.some((line) => phrase.test(line))
}

function isFatal({ isError, lines: [message = ''] }: ServerLogEntry): boolean {
  return isError && FATAL.some((phrase) => phrase.test(message))
}

/**
 * Finds the root cause: the first of `START_FAILURE_CAUSES` that matches a failure, or else the first failure. A
 * failure is a fatal error or matches `NON_FATAL_FAILURE`. Other errors are ignored, as a healthy start logs some too.
 */
function causeIn(attempt: readonly ServerLogEntry[]): string | null {
  const failures = attempt.filter((entry) => isFatal(entry) || (entry.isError && has(NON_FATAL_FAILURE)(entry)))
  const fatal = failures.find(isFatal)
  // If the fatal error has an exception other than a KafkaStorageException, no directory failure is its cause.
  const roots = fatal && has(EXCEPTION)(fatal) && !has(/KafkaStorageException/)(fatal) ? [fatal] : failures
  // A failed registration ends in a mere timeout. Kafka logs the real reason earlier, sometimes at INFO level.
  const isWaiting = !attempt.some(has(REGISTERED)) && roots.every(has(/(Cancellation|Timeout)Exception/))
  const evidence = [...roots, ...(isWaiting ? attempt.filter(has(/nable to register|INCONSISTENT_CLUSTER_ID/)) : [])]
  for (const [phrase, advice] of START_FAILURE_CAUSES) {
    const entry = evidence.find(has(phrase))
    const line = entry?.lines.find((one) => phrase.test(one))
    if (entry && line) return `${quoteText(has(LOGIN_ERROR_PATTERN)(entry) ? null : quotableLogLine(line))} ${advice}`
  }
  const lines = roots[0]?.lines.filter((line, index) => index === 0 || EXCEPTION.test(line)).map(quotableLogLine)
  return lines === undefined ? null : quoteText(lines.includes(null) ? null : lines.at(-1))
}

function quoteText(text?: string | null): string {
  return text == null ? 'server.log has an error about a login; read it there.' : `server.log says: "${text}".`
}

/**
 * Shortens a log line for quoting. Returns null if the line may hold a secret. A word such as "secret" within a path,
 * as in /etc/secrets/a.p12, does not count.
 */
export function quotableLogLine(line: string): string | null {
  if (MAY_HOLD_SECRET.test(line.replace(/(?<=^|\s)\/[\w./-]+/g, ''))) return null
  // Kafka's message about a wrong node id goes on to advise removing all data, so that part is dropped.
  const text = line.replace(/^\s*(Caused by:|at) |\. If you moved .*| \([\w.$]+\.[\w$]+\)$/g, '').trim()
  return text.length > QUOTED_LENGTH ? `${text.slice(0, QUOTED_LENGTH)}...` : text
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
