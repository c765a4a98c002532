import { stripVTControlCharacters } from 'node:util'
import { InputFileError } from '../../lib/input-file-error.js'
import { LIMITS, tooManyPartitionsText } from '../../lib/limits.js'
import { decodeText } from '../../lib/text/decode.js'
import { isPartition, type PartitionName, parseNames, partitionOf } from './partition-names.js'

/** The partitions that a text file lists. */
export interface PartitionList {
  /** At least one name, in the order of the text. Pasted text may contain duplicates. */
  readonly names: readonly PartitionName[]
  /** The numbers of the lines around describe output that were ignored, such as prompts and log lines. */
  readonly ignoredLines: readonly number[]
}

/** Parses one line of a format. Returns null if the line is not part of the list, and a message if it is malformed. */
type LineReader = (line: string) => PartitionName[] | string | null

/** The format of a file is detected from this many bytes at its start. */
const HEAD_BYTES = 64 * 1024

/** `Leader:` proves that the partition number is complete. A terminal may have wrapped the line inside the number. */
const DESCRIBED_PARTITION = /\bTopic:\s*(\S+)\s+Partition:\s*(\S+)\s+Leader:/g
const DESCRIBED_TOPIC = /\bTopic:\s*\S+\s+(?:TopicId|PartitionCount):/
const DESCRIBED_FIELD = /\b(?:Topic|Partition):/g

const KCAT_TOPIC = /\btopic "([^"]*)" with (\d+) partitions?:/
const KCAT_PARTITION = /\bpartition (\S+), leader\b/
const KCAT_OTHER = /^\s*(?:Metadata for |\d+ (?:brokers|topics):|broker \d+ at )/

/** What `awk '{print $2, $4}'` leaves of describe output. */
const TWO_COLUMNS = /^([\w.-]+)[\s,;]+(\d+)[\s,;]*$/

/** A blank line, an empty row, a comment, the fence of a code block in a chat, or Excel's `sep=;`. */
const EMPTY_LINE = /^\s*(?:#|```|$)|^(?:sep=)?[\s,;]*$/

/**
 * Parses the output of `kafka-topics --describe` or `kcat -L`, a table, or names as on the command line. Returns null
 * if the file is meant to be JSON.
 * @throws InputFileError with the line number. It never quotes the file, which may be the wrong one and hold a secret.
 */
export function parsePartitionList(bytes: Uint8Array, file: string): PartitionList | null {
  const read = readerFor(withoutColours(decodeText(bytes.subarray(0, HEAD_BYTES))), file)
  if (read === null) return null
  const names: PartitionName[] = []
  const ignoredLines: number[] = []
  let number = 0
  const refusal = (what: string): InputFileError => new InputFileError(`${file}: line ${number}: ${what}`)
  for (const [, text = ''] of decodeText(bytes).matchAll(/([^\r\n]*)(?:\r\n?|\n|$)/g)) {
    number += 1
    const line = withoutColours(text)
    const found = EMPTY_LINE.test(line) ? [] : read(line)
    if (typeof found === 'string') throw refusal(found)
    if (found === null) ignoredLines.push(number)
    for (const name of found ?? []) {
      // A title, or a row that lacks its partition number, must not select a whole topic.
      if (isPartition(name) !== isPartition(names[0] ?? name)) {
        throw refusal('whole topics and single partitions are mixed: list only one kind, and put # before a title')
      }
      if (names.push(name) > LIMITS.partitions) throw refusal(tooManyPartitionsText())
    }
  }
  if (names.length === 0) throw new InputFileError(`${file}: names no partition, name at least one`)
  return { names, ignoredLines }
}

/** Removes the escape sequences that `grep --color=always` leaves in a file. */
function withoutColours(text: string): string {
  return text.includes('\x1b') ? stripVTControlCharacters(text) : text
}

/** Chooses the reader for a file's format. Returns null for JSON. */
function readerFor(head: string, file: string): LineReader | null {
  const lines = head.split(/[\r\n]/).filter((line) => !EMPTY_LINE.test(line))
  const [first = ''] = lines
  if (first.trimStart().startsWith('{')) return null
  if (/\bTopic:\s*\S+\s+(?:Partition|TopicId|PartitionCount):/.test(head)) return describedIn
  if (KCAT_TOPIC.test(head) || KCAT_PARTITION.test(head)) return kcatReader()
  if (file.endsWith('.json') || lines.some((line) => /^\s*[[{]/.test(line))) return null
  return tableReader(first) ?? namedIn
}

function describedIn(line: string): ReturnType<LineReader> {
  const fields = line.match(DESCRIBED_FIELD)?.length ?? 0
  if (fields === 0) return null
  const found = [...line.matchAll(DESCRIBED_PARTITION)].flatMap(
    ([, topic = '', digits = '']) => partitionOf(topic, digits) ?? [],
  )
  // A topic's heading selects nothing: the lines below it may have been filtered.
  if (fields === 2 * found.length + (DESCRIBED_TOPIC.test(line) ? 1 : 0)) return found
  return 'expected "Topic: NAME Partition: NUMBER Leader: ...", as kafka-topics --describe prints it: copy the whole line'
}

/**
 * Reads `kcat -L`, which names a topic only in the heading above its partitions. If a heading was lost, its partitions
 * must not be attributed to the previous topic, so a repeated or too high partition number is refused.
 */
function kcatReader(): LineReader {
  let heading: { readonly topic: string; readonly count: number; readonly seen: Set<number> } | null = null
  return (line) => {
    const fields = line.match(/\btopic "|\bpartition \d/g)?.length ?? 0
    if (fields === 0) return KCAT_OTHER.test(line) ? [] : null
    const [, topic, count] = KCAT_TOPIC.exec(line) ?? []
    if (fields === 1 && topic !== undefined) {
      heading = { topic, count: Number(count), seen: new Set() }
      return []
    }
    const found = partitionOf(heading?.topic ?? '', KCAT_PARTITION.exec(line)?.[1] ?? '')
    if (
      fields > 1 ||
      found === null ||
      heading === null ||
      found.partition >= heading.count ||
      heading.seen.has(found.partition)
    ) {
      return 'expected "partition NUMBER, leader ..." below the line of its topic, as kcat -L prints it: keep every topic line'
    }
    heading.seen.add(found.partition)
    return [found]
  }
}

/** Reads a table whose heading has the titles `topic` and `partition`, among any others. Null for any other heading. */
function tableReader(heading: string): LineReader | null {
  const delimiter = /[,;\t]/.exec(heading)?.[0]
  const cellsOf = (line: string): string[] => {
    // A quoted cell with a delimiter or a blank cannot be a topic or a number, so it only has to remain one cell.
    const plain = line.replace(/"([^"]*)"/g, (_all, cell: string) => cell.trim().replace(/[\s,;]/g, '?'))
    return delimiter === undefined ? plain.trim().split(/\s+/) : plain.split(delimiter).map((cell) => cell.trim())
  }
  const titles = cellsOf(heading.toLowerCase())
  const topicAt = titles.indexOf('topic')
  const partitionAt = titles.indexOf('partition')
  if (topicAt === -1 || partitionAt === -1) return null
  return (line) => {
    const cells = cellsOf(line)
    const [topic = '', digits = ''] = [cells[topicAt], cells[partitionAt]]
    if (digits.toLowerCase() === 'partition') return []
    if (cells.length !== titles.length) return `expected ${titles.length} columns, as the titles have`
    // A spreadsheet may write a whole number as 3.0.
    const partition = partitionOf(topic, digits.replace(/\.0$/, ''))
    if (partition !== null) return [partition]
    return `expected a topic name in column ${topicAt + 1} and a partition number in column ${partitionAt + 1}`
  }
}

function namedIn(line: string): ReturnType<LineReader> {
  const text = line.replace(/\s#.*/, '').replace(/["']/g, '').trim()
  const [, topic = '', digits = ''] = TWO_COLUMNS.exec(text) ?? []
  const inColumns = partitionOf(topic, digits)
  if (inColumns !== null) return [inColumns]
  const names = parseNames(text.replaceAll(';', ','))
  return Array.isArray(names) ? names : `a word ${names.problem}`
}
