import { groupBy } from '../../lib/groups.js'
import { EXCEPTION_PATTERN, parseServerLog } from './log-formats.js'
import { quotableLogLine } from './log-quotes.js'

/** An error that lies further back than this many entries has stopped recurring. */
const RECENT_ENTRIES = 200

/**
 * Quotes the error that best explains why a running broker does not work: the last one that names one of these
 * partitions, or else the one that recurs most. Null: there is none, or it may hold a secret.
 */
export function repeatedErrorIn(log: string, partitions: ReadonlySet<string>): string | null {
  const { entries } = parseServerLog(log)
  const named = entries.findLast(
    ({ isError, lines: [first = ''] }) => isError && first.match(/[\w.-]+-\d+/g)?.some((word) => partitions.has(word)),
  )
  const alike = groupBy(
    entries.slice(-RECENT_ENTRIES).filter(({ isError }) => isError),
    ({ lines }) => lines[0]?.replace(/\d+/g, ''),
  )
  const [most = []] = [...alike.values()].filter(({ length }) => length > 1).sort((a, b) => b.length - a.length)
  const [message = '', ...trace] = (named ?? most.at(-1))?.lines ?? []
  const quotes = [message, trace.findLast((line) => EXCEPTION_PATTERN.test(line)) ?? ''].flatMap(
    (line) => quotableLogLine(line) || [],
  )
  return quotes.length === 0 ? null : quotes.map((quote) => `"${quote}"`).join(', with ')
}
