import { count } from '../../lib/text/wording.js'
import { LOG_CAUSES, LOGIN } from './log-causes.js'
import { ENDED, entriesIn, type LogEntry, NO_JVM } from './log-formats.js'

/** What the end of a broker's log shows of its last start. */
export interface LastStart {
  /** The last characters of the log. */
  readonly end: string
  /** The process has given up. */
  readonly hasExited: boolean
  /** Sentences: the root cause, and what to do if it is a known one. Null: nothing has failed. */
  readonly cause: string | null
  /** One sentence, while the broker loads its logs. Null: it does not. */
  readonly recovery: string | null
}

/** Longer than a stack trace, since two attempts can end with the same one. Characters. */
const END_LENGTH = 32_000
const QUOTED_LENGTH = 240

const BEGUN = /Registered .?kafka:type=kafka\.Log4jController|Transition from SHUTDOWN to STARTING/
const REGISTERED = /Successfully registered broker|Kafka ?Server (id=\d+\] )?started/
const EXITED = /Exiting Kafka|Encountered fatal fault|Shutdown broker because/
const FATAL = [EXITED, NO_JVM, ENDED, /Fatal error during \w+ startup/]
/** With these a broker may run on, without a directory or a thread. */
const HARMED = /Error while .*(log dir|in dir|checkpoint file|metadata file)|OutOfMemoryError/
const STOPPED = /App info kafka\.server for \d+ unregistered/
const EXCEPTION = /^\s*(Caused by: )?[\w.$]+(Exception|Error)\b/
const MAY_HOLD_SECRET = /jaas|sasl|passw|passphrase|secret|token|credential|(api|access|private).?key|:\/\/\S*@/i

/** `after`: the `end` of an earlier reading, up to which nothing counts. Null: the format is not understood. */
export function lastStartIn(log: string, after = ''): LastStart | null {
  const known = after === '' ? -1 : log.lastIndexOf(after)
  const entries = entriesIn(known < 0 ? log : log.slice(known + after.length))
  if (entries.length === 0 && known < 0 && !/^\s*(-- No entries --\s*)?$/.test(log)) return null
  const begun = entries.findLastIndex((entry) => has(BEGUN)(entry) || has(NO_JVM)(entry))
  // A log without INFO shows only where the attempt before the last one has ended.
  const afterExits = entries.flatMap((entry, index) => (has(EXITED)(entry) ? index + 1 : []))
  const attempt = entries.slice(begun < 0 ? afterExits.at(-2) : begun)
  const hasExited = attempt.some((entry) => isFatal(entry) || has(STOPPED)(entry))
  const recovery = hasExited ? null : recoveryIn(attempt.map(({ lines }) => lines[0]).join('\n'))
  return { end: log.slice(-END_LENGTH), hasExited, cause: causeIn(attempt), recovery }
}

function has(phrase: RegExp): (entry: LogEntry) => boolean {
  return ({ lines }) => lines.some((line) => phrase.test(line))
}

function isFatal({ isError, lines: [message = ''] }: LogEntry): boolean {
  return isError && FATAL.some((phrase) => phrase.test(message))
}

/** The first failure is the root, and later ones follow from it. Other errors do not count: a good start has them too. */
function causeIn(attempt: readonly LogEntry[]): string | null {
  const failures = attempt.filter((entry) => isFatal(entry) || (entry.isError && has(HARMED)(entry)))
  const fatal = failures.find(isFatal)
  // An exit with an exception of its own is not explained by a directory that failed before it.
  const roots = fatal && has(EXCEPTION)(fatal) && !has(/KafkaStorageException/)(fatal) ? [fatal] : failures
  // A failure to register shows only as a wait that was given up. Its reason was logged earlier, in part as INFO.
  const isWaiting = !attempt.some(has(REGISTERED)) && roots.every(has(/(Cancellation|Timeout)Exception/))
  const evidence = [...roots, ...(isWaiting ? attempt.filter(has(/nable to register|INCONSISTENT_CLUSTER_ID/)) : [])]
  for (const [phrase, advice] of LOG_CAUSES) {
    const entry = evidence.find(has(phrase))
    const line = entry?.lines.find((one) => phrase.test(one))
    if (entry && line) return `${said(has(LOGIN)(entry) ? null : quotable(line))} ${advice}`
  }
  const lines = roots[0]?.lines.filter((line, index) => index === 0 || EXCEPTION.test(line)).map(quotable)
  return lines === undefined ? null : said(lines.includes(null) ? null : lines.at(-1))
}

function said(text?: string | null): string {
  return text == null ? 'server.log has an error about a login; read it there.' : `server.log says: "${text}".`
}

/** A line as a message may quote it. Null: it may hold a secret. A path such as /etc/secrets/a.p12 is none. */
export function quotable(line: string): string | null {
  if (MAY_HOLD_SECRET.test(line.replace(/(?<=^|\s)\/[\w./-]+/g, ''))) return null
  // Kafka's own advice for another node id ends with removing all data.
  const text = line.replace(/^\s*(Caused by:|at) |\. If you moved .*| \([\w.$]+\.[\w$]+\)$/g, '').trim()
  return text.length > QUOTED_LENGTH ? `${text.slice(0, QUOTED_LENGTH)}...` : text
}

function recoveryIn(text: string): string | null {
  const since = text.slice([...text.matchAll(/Loaded \d+ logs in/g)].at(-1)?.index ?? 0)
  if (!/Recovering \d+ logs from|Recovering unflushed segment|completed in \//.test(since)) return null
  const byDir = new Map([...since.matchAll(/\((\d+)\/(\d+) completed in (.*?)\)/g)].map((match) => [match[3], match]))
  const [done = 0, total = 0] = [1, 2].map((at) =>
    [...byDir.values()].reduce((sum, match) => sum + Number(match[at]), 0),
  )
  const share = total === 0 ? '' : `, ${count(done)} of ${count(total)} so far`
  return `It is still loading its logs${share}. Let it finish: a restart begins the recovery again.`
}
