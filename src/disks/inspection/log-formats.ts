/** One logged event in a broker's server.log. */
export interface ServerLogEntry {
  readonly isError: boolean
  /** The message without its time and level, followed by the lines of its stack trace. */
  readonly lines: string[]
}

/**
 * Matches the prefixes that log collectors add to a line, from the outermost to the innermost: that of Docker Compose
 * or kubectl, then a timestamp or a CRI prefix, and then that of syslog or journald.
 */
const PREFIXES = [
  /^([\w.-]+ +\||\[pod\/\S+\]) ?/,
  /^\d{4}-\d\d-\d\dT\S+ ((stdout|stderr) [FP] |[\w.-]+ [\w.@-]+\[\d+\]: )?/,
  /^[A-Z][a-z]{2} [ \d]\d [\d:.]+ \S+ [\w.@-]+(\[\d+\])?: /,
]
/** Matches the start of an entry. In log4j, log4j2 and slf4j-simple, only a time and a thread precede the level. */
const HEAD = /^(?:[\d[].{0,160}?[ []|\[)??(TRACE|DEBUG|INFO|WARN|ERROR|FATAL)\]?:? +/
/** Matches the messages of a JVM that cannot start, which have no log level. */
export const JVM_START_FAILURE_PATTERN =
  /^(Error occurred during init|Error: (Could not find|Exception thrown)|Unrecognized (VM )?option)/
/** Matches the messages in which the JVM or systemd reports that the process died, which have no log level. */
export const PROCESS_DEATH_PATTERN =
  /^(Exception in thread "main"|# There is insufficient|Terminating due to|\S+: .* the OOM killer)/

/** Splits a server log in any common format into entries. An unknown format gives no entries. */
export function parseServerLog(log: string): ServerLogEntry[] {
  const entries: ServerLogEntry[] = []
  for (const line of log.split(/\r?\n/).flatMap(unwrapped)) {
    const [head, level = ''] = HEAD.exec(line) ?? []
    if (head !== undefined) entries.push({ isError: /ERROR|FATAL/.test(level), lines: [line.slice(head.length)] })
    else if (JVM_START_FAILURE_PATTERN.test(line) || PROCESS_DEATH_PATTERN.test(line))
      entries.push({ isError: true, lines: [line] })
    else entries.at(-1)?.lines.push(line)
  }
  return entries
}

/** Strips a collector's prefix or JSON wrapper from a line, and returns the lines as Kafka would write them. */
function unwrapped(raw: string): string[] {
  const line = PREFIXES.reduce((rest, prefix) => rest.replace(prefix, ''), raw)
  const event = line.startsWith('{') ? parsed(line) : null
  if (event === null) return [line]
  const field = (...names: string[]) => names.map((name) => textAt(event, name)).find((text) => text !== undefined)
  const level = field('log.level', 'level')
  // Docker's json-file and the journal's JSON wrap one line of any format.
  if (level === undefined) return field('log', 'MESSAGE')?.trimEnd().split('\n').flatMap(unwrapped) ?? []
  const trace = field('error.stack_trace', 'exception.stacktrace', 'stack_trace') ?? ''
  return `${level.toUpperCase()} ${field('message') ?? ''}\n${trace}`.split('\n')
}

function parsed(line: string): unknown {
  try {
    return JSON.parse(line)
  } catch {
    return null
  }
}

/** Reads a string field of a JSON event. A dotted name may be either one key or a path of nested keys. */
function textAt(event: unknown, name: string): string | undefined {
  const at = (value: unknown, key: string): unknown => Reflect.get(Object(value), key)
  const value = at(event, name) ?? name.split('.').reduce(at, event)
  return typeof value === 'string' ? value : undefined
}
