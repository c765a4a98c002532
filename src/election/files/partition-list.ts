import { stripVTControlCharacters } from 'node:util'
import { InputFileError } from '../../lib/input-file-error.js'
import { LIMITS, tooManyPartitionsText } from '../../lib/limits.js'
import { decodeText } from '../../lib/text/decode.js'
import { isPartition, type PartitionName, parseNames, partitionOf } from './partition-names.js'

/** Partitions that were saved as text. */
export interface PartitionList {
  /** In the order of the text; at least one. Pasted text may repeat itself. */
  readonly names: readonly PartitionName[]
  /** Numbers of the lines around describe output that are no part of it: prompts, log lines. */
  readonly ignoredLines: readonly number[]
}

/** Reads one line of a form. Null: the line is no part of the list. A string: its fault. */
type LineReader = (line: string) => PartitionName[] | string | null

/** The start of a file shows its form. Bytes. */
const HEAD_BYTES = 64 * 1024

/** `Leader:` shows that the number is whole: a terminal may have broken the line inside it. */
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
 * Reads the output of `kafka-topics --describe` or `kcat -L`, a table, or names as on the command line. Null: the file is meant as JSON.
 * @throws InputFileError with the line; it never quotes the file, which may be the wrong one and hold a secret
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
      // A title, or a row that lacks its number, must not choose a whole topic.
      if (isPartition(name) !== isPartition(names[0] ?? name)) {
        throw refusal('whole topics and single partitions are mixed: list only one kind, and put # before a title')
      }
      if (names.push(name) > LIMITS.partitions) throw refusal(tooManyPartitionsText())
    }
  }
  if (names.length === 0) throw new InputFileError(`${file}: names no partition, name at least one`)
  return { names, ignoredLines }
}

/** `grep --color=always` leaves them. */
function withoutColours(text: string): string {
  return text.includes('\x1b') ? stripVTControlCharacters(text) : text
}

/** Null: JSON. */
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

/** kcat names a topic only in the heading above its partitions, so a lost heading must not give them to the one before. */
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

/** For a table whose first line has the titles `topic` and `partition`, among any others. Null: it is no such line. */
function tableReader(heading: string): LineReader | null {
  const delimiter = /[,;\t]/.exec(heading)?.[0]
  const cellsOf = (line: string): string[] => {
    // No topic or number has a delimiter or blank inside, so such a quoted cell only has to stay one cell.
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
