import { LOGIN_ERROR_PATTERN, START_FAILURE_CAUSES, type StartFailureScope } from './log-causes.js'
import { EXCEPTION_PATTERN, hasPhrase as has, PROCESS_DEATH_PATTERN, type ServerLogEntry } from './log-formats.js'
import { QUOTED_LINES, quotableLogLine, quotedOutputText } from './log-quotes.js'

export interface StartFailure {
  /** The root cause, with advice if the cause is a known one. */
  readonly text: string
  readonly scope: StartFailureScope
  /** Set if the log shows only that the process was stopped or killed, and not why. */
  readonly isFromOutside?: true
  /** Set if the broker was still trying to register. Most starts after a crash need several tries. */
  readonly wasRetrying?: true
}

/** Kafka logs this before anything else. The other phrase of `STARTING_PATTERN` follows in the same process. */
const LAUNCHED_PATTERN = /Registered .?kafka:type=kafka\.Log4jController/
export const STARTING_PATTERN = new RegExp(`${LAUNCHED_PATTERN.source}|Transition from SHUTDOWN to STARTING`)
export const EXITED_PATTERN = /Exiting Kafka|Encountered fatal fault|Shutdown broker because/
export const STOPPED_PATTERN = /App info kafka\.server for \d+ unregistered|^Halting Kafka/

export const STARTED = /Kafka ?Server (id=\d+\] )?started/
const REGISTERED = /Successfully registered broker/
const FATAL = [EXITED_PATTERN, PROCESS_DEATH_PATTERN, /Fatal error during \w+ startup/]
/** Matches errors that a broker may survive, although it loses a log directory or a thread. */
const NON_FATAL_FAILURE = /Error while .*(log dir|in dir|checkpoint file|metadata file)|OutOfMemoryError/
const SIGNALLED = /Terminating process due to signal/
export const LOADING = /Loading logs from log dirs|(Recovering|Skipping recovery of) \d+ logs from|\d+ completed in \//
const LOADED = /Loaded \d+ logs in/
/** Matches Kafka's own output in an unknown log format. It is not searched, as harmless errors would look fatal. */
const KAFKA_LOGGER = /\bkafka\.(server|log|cluster|clients|raft)\.[A-Z]/
const SCRIPT_ERROR = /\b(error|fatal|failed|denied|not (found|set)|no such|cannot|could not|invalid|is required)\b/i

const ALLOW_MORE_TIME =
  'Unless someone stopped it on purpose, lengthen its startup or liveness probe, its health check or TimeoutStartSec.'

/** The failure of a broker that no longer runs, although its log ends while it loads its logs. */
export const KILLED_WHILE_LOADING: StartFailure = {
  text: `It was killed while it loaded its logs, and logged no error. ${ALLOW_MORE_TIME} Also search the kernel log for the OOM killer.`,
  scope: 'deployment',
  isFromOutside: true,
}

export function isFatalEntry({ isError, isLaunchFailure, lines: [message = ''] }: ServerLogEntry): boolean {
  return isLaunchFailure === true || (isError && FATAL.some((phrase) => phrase.test(message)))
}

/**
 * Splits a log into the entries of each process, oldest first. `unmarked` has those before the first marked start: the
 * end of a run whose beginning is cut off, or a whole log without INFO lines.
 */
export function splitIntoRuns(entries: readonly ServerLogEntry[]): {
  readonly unmarked: readonly ServerLogEntry[]
  readonly runs: readonly (readonly ServerLogEntry[])[]
} {
  const unmarked: ServerLogEntry[] = []
  const runs: ServerLogEntry[][] = []
  let awaitsSecondPhrase = false
  for (const entry of entries) {
    if (entry.isLaunchFailure ?? has(STARTING_PATTERN)(entry)) {
      const isFirst = has(LAUNCHED_PATTERN)(entry)
      if (isFirst || entry.isLaunchFailure || !awaitsSecondPhrase) runs.push([])
      awaitsSecondPhrase = isFirst
    }
    const run = runs.at(-1) ?? unmarked
    run.push(entry)
  }
  return { unmarked, runs }
}

/** Whether the entries end while the broker loads the logs of its partitions. */
export function endsWhileLoading(entries: readonly ServerLogEntry[]): boolean {
  return entries.some(has(LOADING)) && !entries.some(has(LOADED)) && !entries.some(has(STARTED))
}

/**
 * Finds why one attempt to run a broker failed, or returns null if nothing has failed.
 * @param output the lines that others wrote after Kafka's last entry. They can belong to this attempt, or to a later
 * one that never reached Kafka, so they are quoted beside Kafka's own error.
 */
export function failureOfAttempt(attempt: readonly ServerLogEntry[], output: readonly string[]): StartFailure | null {
  const [first] = attempt
  if (first?.isLaunchFailure && !PROCESS_DEATH_PATTERN.test(first.lines[0] ?? '')) return failureInOutput(first.lines)
  const own = interruptionOf(attempt) ?? rootCauseIn(attempt)
  const hasError = output.slice(-QUOTED_LINES).some((line) => SCRIPT_ERROR.test(line))
  if (!hasError || output.some((line) => KAFKA_LOGGER.test(line) || STARTED.test(line))) return own
  return own === null ? failureInOutput(output) : { ...own, text: `${own.text} ${quotedOutputText(output)}` }
}

function failureInOutput(output: readonly string[]): StartFailure {
  const lines = output.slice(-QUOTED_LINES)
  const [, advice = 'Correct what its start script or the JVM reports there.', scope = 'deployment'] =
    START_FAILURE_CAUSES.find(([phrase]) => lines.some((line) => phrase.test(line))) ?? []
  return { text: `${quotedOutputText(lines)} ${advice}`, scope }
}

/**
 * Explains a start that a signal stopped. The errors after the signal are its effects, while a failure before it is why
 * the start took too long. Example: a broker waits for its controllers until a probe stops it. A longer probe would not
 * help, so the missing controllers are the cause.
 */
function interruptionOf(attempt: readonly ServerLogEntry[]): StartFailure | null {
  const signal = attempt.findIndex(has(SIGNALLED))
  const before = signal < 0 ? attempt : attempt.slice(0, signal)
  // Kafka goes on loading after the signal, which can push its line out of the part of the log that is read.
  const isLoading =
    signal < 0 ? before.some(has(LOADING)) && before.some(has(STOPPED_PATTERN)) : endsWhileLoading(before)
  const isStarting = isLoading || (signal >= 0 && before.some(has(STARTING_PATTERN)))
  if (!isStarting || before.some(has(STARTED))) return null
  const when = isLoading ? 'while it loaded its logs' : 'before it had started'
  const text = `It was stopped from outside ${when}. ${ALLOW_MORE_TIME}`
  return rootCauseIn(before) ?? { text, scope: 'deployment', isFromOutside: true }
}

/**
 * Finds the root cause: the first of `START_FAILURE_CAUSES` that matches a failure, or else the first failure. A
 * failure is a fatal error or matches `NON_FATAL_FAILURE`. Other errors are ignored, as a healthy start logs some too.
 */
function rootCauseIn(attempt: readonly ServerLogEntry[]): StartFailure | null {
  const failures = attempt.filter((entry) => isFatalEntry(entry) || (entry.isError && has(NON_FATAL_FAILURE)(entry)))
  const fatal = failures.find(isFatalEntry)
  // If the fatal error has an exception other than a KafkaStorageException, no directory failure is its cause.
  const roots = fatal && has(EXCEPTION_PATTERN)(fatal) && !has(/KafkaStorageException/)(fatal) ? [fatal] : failures
  // A failed registration ends in a mere timeout. Kafka logs the real reason earlier, sometimes at INFO level.
  const hasRegistered = attempt.some(has(REGISTERED)) || attempt.some(has(STARTED)) || endsWhileLoading(attempt)
  const isWaiting = !hasRegistered && roots.every(has(/(Cancellation|Timeout)Exception/))
  const evidence = [...roots, ...(isWaiting ? attempt.filter(has(/nable to register|INCONSISTENT_CLUSTER_ID/)) : [])]
  for (const [phrase, advice, scope = 'deployment'] of START_FAILURE_CAUSES) {
    const entry = evidence.find(has(phrase))
    const line = entry?.lines.find((one) => phrase.test(one))
    if (!entry || !line) continue
    const text = `${quoteText(has(LOGIN_ERROR_PATTERN)(entry) ? null : quotableLogLine(line))} ${advice}`
    return { text, scope, ...(roots.length === 0 && { wasRetrying: true }) }
  }
  const lines = roots[0]?.lines.filter((line, at) => at === 0 || EXCEPTION_PATTERN.test(line)).map(quotableLogLine)
  return lines === undefined ? null : { text: quoteText(lines.includes(null) ? null : lines.at(-1)), scope: 'files' }
}

function quoteText(text?: string | null): string {
  return text == null ? 'Its log has an error about a login; read it there.' : `Its log says: "${text}".`
}
