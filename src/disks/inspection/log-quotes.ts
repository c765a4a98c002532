const QUOTED_LENGTH = 240
/** Maximum lines that are quoted from the output of a start script or the JVM. */
export const QUOTED_LINES = 3

const MAY_HOLD_SECRET = /jaas|sasl|passw|passphrase|secret|token|credential|(api|access|private).?key|:\/\/\S*@/i
/** Matches a shell's trace of a command, an encoded value, and the words that scripts use for their secrets. */
const MAY_HOLD_SCRIPT_SECRET = /^\++ |^[\w+/=-]+$|[a-z\d+]{24}|pass|pwd|auth|bearer|key\b| (-u|-p|--user) /i
/** Matches everything after an assignment, except after the one that names the JVM's own log file. */
const ASSIGNED_VALUE = /(?<=\w ?=)(?<!:file=)(?!=>).+/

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

/**
 * Quotes the last lines of a start script or the JVM. Kafka hides its own passwords, but a script may print its whole
 * environment. So no assigned value is shown, whatever its name: `STORE=abc` becomes `STORE=...`.
 */
export function quotedOutputText(lines: readonly string[]): string {
  const quotes = lines.slice(-QUOTED_LINES).map((line) => {
    const text = MAY_HOLD_SCRIPT_SECRET.test(line.trim()) ? null : quotableLogLine(line)
    return text === null ? 'a line that may hold a secret' : `"${text.replace(ASSIGNED_VALUE, '...')}"`
  })
  return `Its output ends with ${quotes.join(', then ')}.`
}
