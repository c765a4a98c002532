import { stripVTControlCharacters } from 'node:util'
import { parseJson } from '../../lib/json.js'

/** One logged event in a broker's server.log. */
export interface ServerLogEntry {
  readonly isError: boolean
  readonly isWarning?: true
  /** Set if a start failed before Kafka ran, so that all earlier entries are of other attempts. */
  readonly isLaunchFailure?: true
  /** The time since midnight, in whole seconds, if the line has one. Log formats differ too much in their dates. */
  readonly timeOfDayMs?: number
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
/** The messages of a JVM that cannot start, of a start script that gives up, and of the format command before a start. */
const LAUNCH_FAILURES = [
  /^(Error occurred during init|Error: (Could not find|Exception thrown|LinkageError)|Unrecognized (VM )?option)/,
  /^Command \[.*\] FAILED|^\S+: .*\bjava: (not found|No such file)/,
  /^Exception in thread "main" .*Invalid cluster\.id/,
]
/** A JVM that gets a stop signal while it initializes reports a launch failure with this error, although nothing has failed. */
const SIGNALLED_JVM = /^java\.lang\.InternalError: Bad level/
/** The JVM prints this after the line that gives the reason. */
const NO_JVM = /^Error: Could not create the Java Virtual Machine/
/**
 * Matches lines that explain no failure: blank ones, and what journalctl, systemd, sudo and libraries also print when a
 * broker is healthy, or is kept from starting on purpose.
 */
const ROUTINE_OUTPUT =
  /^\s*$|^(-- |\S+\.service: (?!Failed (at|to))|(Start|Stopp)(ed|ing) |Failed to start |Assertion failed for |sudo: |SLF4J|log4j:|Error: A fatal exception)|\bwarn(ing)?\b/i
const STACK_FRAME = /^(\s|#011)+(at |\.\.\. \d+ )/
export const EXCEPTION_PATTERN = /^\s*(Caused by: )?[\w.$]+(Exception|Error)\b/
/** Matches the messages in which the JVM or systemd reports that the process died, which have no log level. */
export const PROCESS_DEATH_PATTERN =
  /^(Exception in thread "main"|# There is insufficient|Terminating due to|java\.lang\.Error: Cleaner terminated|\S+: .* the OOM killer)/

interface ParsedServerLog {
  /** The log's entries, or none if its format is unknown. */
  readonly entries: readonly ServerLogEntry[]
  /** The lines after the last entry and its stack trace, which Kafka's logger did not write. */
  readonly output: readonly string[]
}

/** Splits a server log in any common format into entries. */
export function parseServerLog(log: string): ParsedServerLog {
  const entries: ServerLogEntry[] = []
  let output: string[] = []
  for (const line of log.split(/\r?\n/).flatMap(unwrapped)) {
    const last = entries.at(-1)
    const entry = entryBegunBy(line, output.at(-1) ?? (last?.isLaunchFailure && last.lines[0]))
    const isRoutine = ROUTINE_OUTPUT.test(line)
    if (entry !== null) entries.push(entry)
    else if (!(isRoutine && last?.isLaunchFailure)) last?.lines.push(line)
    // Kafka indents the further lines of a message, such as its settings.
    const isOfEntry = last !== undefined && (EXCEPTION_PATTERN.test(line) || /^(\s|#011)/.test(line))
    if (entry !== null || (last !== undefined && STACK_FRAME.test(line))) output = []
    else if (!isRoutine && !isOfEntry && !STACK_FRAME.test(line)) output.push(line)
  }
  return { entries: entries.filter((entry) => !(entry.isLaunchFailure && hasPhrase(SIGNALLED_JVM)(entry))), output }
}

function entryBegunBy(line: string, previousOutput: string | undefined): ServerLogEntry | null {
  const [head, level = ''] = HEAD.exec(line) ?? []
  if (head !== undefined)
    return {
      isError: /ERROR|FATAL/.test(level),
      ...(level === 'WARN' && { isWarning: true }),
      lines: [line.slice(head.length)],
      ...timeIn(head),
    }
  if (NO_JVM.test(line)) return { isError: true, isLaunchFailure: true, lines: [previousOutput ?? [], line].flat() }
  if (LAUNCH_FAILURES.some((phrase) => phrase.test(line)))
    return { isError: true, isLaunchFailure: true, lines: [line] }
  return PROCESS_DEATH_PATTERN.test(line) ? { isError: true, lines: [line] } : null
}

function timeIn(head: string): Pick<ServerLogEntry, 'timeOfDayMs'> {
  const time = /\d\d:\d\d:\d\d/.exec(head)?.[0]
  return time === undefined ? {} : { timeOfDayMs: Date.parse(`1970-01-01T${time}Z`) }
}

export function hasPhrase(phrase: RegExp): (entry: ServerLogEntry) => boolean {
  return ({ lines }) => lines.some((line) => phrase.test(line))
}

/** Strips a collector's prefix or JSON wrapper from a line, and returns the lines as Kafka would write them. */
function unwrapped(raw: string): string[] {
  const line = PREFIXES.reduce((rest, prefix) => rest.replace(prefix, ''), stripVTControlCharacters(raw))
  const event = line.startsWith('{') ? parseJson(line) : undefined
  if (event === undefined) return [line]
  const field = (...names: string[]) => names.map((name) => textAt(event, name)).find((text) => text !== undefined)
  const level = field('log.level', 'level')
  // Docker's json-file and the journal's JSON wrap one line of any format.
  if (level === undefined) return field('log', 'MESSAGE')?.trimEnd().split('\n').flatMap(unwrapped) ?? []
  const trace = field('error.stack_trace', 'exception.stacktrace', 'stack_trace') ?? ''
  return `${level.toUpperCase()} ${field('message') ?? ''}\n${trace}`.split('\n')
}

/** Reads a string field of a JSON event. A dotted name may be either one key or a path of nested keys. */
function textAt(event: unknown, name: string): string | undefined {
  const at = (value: unknown, key: string): unknown => Reflect.get(Object(value), key)
  const value = at(event, name) ?? name.split('.').reduce(at, event)
  return typeof value === 'string' ? value : undefined
}
