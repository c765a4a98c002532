import type { ControllerOnHost } from '../../kafka/cluster/nodes.js'
import { EXCEPTION_PATTERN, hasPhrase, parseServerLog, type ServerLogEntry } from './log-formats.js'
import { quotableLogLine } from './log-quotes.js'

/** An error that lies further back than this many entries has stopped recurring. */
const RECENT_ENTRIES = 200

/**
 * Quotes the error that best explains why a running broker does not work: the last one that names one of these
 * partitions, or else the most frequent one. Returns null if there is none, or if it may hold a secret.
 */
export function repeatedErrorIn(log: string, partitions: ReadonlySet<string>): string | null {
  const { entries } = parseServerLog(log)
  const named = entries.findLast(
    ({ isError, lines: [first = ''] }) => isError && first.match(/[\w.-]+-\d+/g)?.some((word) => partitions.has(word)),
  )
  const [most] = recurring(
    entries.slice(-RECENT_ENTRIES).filter(({ isError }) => isError),
    2,
  )
  return quoteOf(named ?? most)
}

/** The entries that a voter logs about an election. A single one is routine. */
const ELECTION = { pattern: /\[RaftManager\b|apiKey=VOTE\b/, leastRepeats: 10 }
/** What a voter logged before one of these lines says nothing about its present state. */
const FRESH_START = /\bStarting controller\b|Completed transition to (Leader|FollowerState)\(/

/**
 * Quotes what a voter keeps logging about its election, even if the cause is not a known one. It prefers an error with
 * an exception, then any error, and then a warning. Returns null if nothing recurs, or if the line may hold a secret.
 */
export function electionComplaintIn(log: string): ControllerOnHost['complaint'] | null {
  const { entries } = parseServerLog(log)
  const recent = entries.slice(entries.findLastIndex(hasPhrase(FRESH_START)) + 1)
  const all = recurring(
    recent.filter(({ isError, isWarning, lines }) => (isError || isWarning) && ELECTION.pattern.test(lines[0] ?? '')),
    ELECTION.leastRepeats,
  )
  const errors = all.filter(({ isError }) => isError)
  const entry = errors.find(hasPhrase(EXCEPTION_PATTERN)) ?? errors[0] ?? all[0]
  const quote = quoteOf(entry)
  return quote === null ? null : { quote, isError: errors.length > 0 }
}

/** Groups entries that differ only in numbers. Returns the last of each large enough group, largest group first. */
function recurring(entries: readonly ServerLogEntry[], least: number): ServerLogEntry[] {
  return [...Map.groupBy(entries, ({ lines }) => lines[0]?.replace(/\d+/g, '')).values()]
    .filter(({ length }) => length >= least)
    .sort((a, b) => b.length - a.length)
    .flatMap((alike) => alike.slice(-1))
}

function quoteOf(entry: ServerLogEntry | undefined): string | null {
  const [message = '', ...trace] = entry?.lines ?? []
  const quotes = [message, trace.findLast((line) => EXCEPTION_PATTERN.test(line)) ?? ''].flatMap(
    (line) => quotableLogLine(line) || [],
  )
  return quotes.length === 0 ? null : quotes.map((quote) => `"${quote}"`).join(', with ')
}
