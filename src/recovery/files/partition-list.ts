import { InputFileError } from '../../lib/input-file-error.js'
import { LIMITS, tooManyPartitionsText } from '../../lib/limits.js'
import { checkUtf8 } from '../../lib/strict-json.js'
import { type PartitionName, parseNames, partitionOf } from './partition-names.js'

/** Partitions that were saved as text. */
export interface PartitionList {
  /** In the order of the text; at least one. Pasted text may repeat itself. */
  readonly names: readonly PartitionName[]
  /** Numbers of the lines around describe output that are no part of it: prompts, log lines. */
  readonly ignoredLines: readonly number[]
}

/** The start of a file shows its form. Bytes. */
const HEAD_BYTES = 64 * 1024
const LINE_FEED = 0x0a

/** `Leader:` shows that the number is whole: a terminal may have broken the line inside it. */
const DESCRIBED_PARTITION = /\bTopic:\s*(\S+)\s+Partition:\s*(\S+)\s+Leader:/g
const DESCRIBED_TOPIC = /\bTopic:\s*\S+\s+(?:TopicId|PartitionCount):/
const DESCRIBED_FIELD = /\b(?:Topic|Partition):/g

/** What `awk '{print $2, $4}'` leaves of describe output, and a spreadsheet's two columns. */
const TWO_COLUMNS = /^([\w.-]+)[\s,;]+(\d+)[\s,;]*$/
const COLUMN_TITLES = /^topic[\s,;]+partition[\s,;]*$/i

/**
 * Reads the output of `kafka-topics --describe`, or names as on the command line. Null: the file is meant as JSON.
 * @throws InputFileError with the line; it never quotes the file, which may be the wrong one and hold a secret
 */
export function parsePartitionList(bytes: Uint8Array, file: string): PartitionList | null {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const head = buffer.toString('utf8', 0, HEAD_BYTES).trimStart()
  const isDescribed = !head.startsWith('{') && /\bTopic:\s*\S+\s+(?:Partition|TopicId|PartitionCount):/.test(head)
  if (!isDescribed && (file.endsWith('.json') || /^\[|^[^#\n]*\{/m.test(head))) return null
  checkUtf8(bytes, file)
  refuseTooMany(buffer, file, isDescribed)
  const names: PartitionName[] = []
  const ignoredLines: number[] = []
  let number = 0
  for (const [whole] of buffer.toString().matchAll(/[^\r\n]+(?:\r\n?|\n)?|\r\n?|\n/g)) {
    number += 1
    const line = whole.trim()
    if (line === '' || line.startsWith('#')) continue
    const found = isDescribed ? describedIn(line) : namedIn(line)
    if (typeof found === 'string') throw new InputFileError(`${file}: line ${number}: ${found}`)
    if (found === null) ignoredLines.push(number)
    else for (const name of found) names.push(name)
    if (names.length > LIMITS.partitions)
      throw new InputFileError(`${file}: line ${number}: ${tooManyPartitionsText()}`)
  }
  if (names.length === 0) throw new InputFileError(`${file}: names no partition, name at least one`)
  return { names, ignoredLines }
}

/** Null: the line is no describe output. A string: its fault. */
function describedIn(line: string): PartitionName[] | string | null {
  const fields = line.match(DESCRIBED_FIELD)?.length ?? 0
  if (fields === 0) return null
  const found = [...line.matchAll(DESCRIBED_PARTITION)].flatMap(
    ([, topic = '', digits = '']) => partitionOf(topic, digits) ?? [],
  )
  // A topic's heading selects nothing: the lines below it may have been filtered.
  if (fields === 2 * found.length + (DESCRIBED_TOPIC.test(line) ? 1 : 0)) return found
  return 'expected "Topic: NAME Partition: NUMBER Leader: ...", as kafka-topics --describe prints it: copy the whole line'
}

function namedIn(line: string): PartitionName[] | string {
  const text = line.replace(/\s#.*/, '').replace(/["']/g, '').trim()
  if (COLUMN_TITLES.test(text)) return []
  const [, topic = '', digits = ''] = TWO_COLUMNS.exec(text) ?? []
  const inColumns = partitionOf(topic, digits)
  if (inColumns !== null) return [inColumns]
  const names = parseNames(text.replaceAll(';', ','))
  return Array.isArray(names) ? names : `a word ${names.problem}`
}

/** A quick count in the bytes, because parsing that many names takes seconds. */
function refuseTooMany(buffer: Buffer, file: string, isDescribed: boolean): void {
  let lines = 1
  let words = 0
  let lineWords = 0
  let isInWord = false
  for (let at = 0; at < buffer.length; at += 1) {
    const byte = buffer[at] ?? 0
    const isSeparator = byte <= 0x20 || byte === 0x2c || byte === 0x3b
    if (!isSeparator && !isInWord) {
      lineWords += 1
      // A line of describe output names one partition, and so does a line of two columns.
      if (lineWords === 1 || (!isDescribed && lineWords > 2)) words += lineWords === 3 ? 2 : 1
      if (words > LIMITS.partitions) throw new InputFileError(`${file}: line ${lines}: ${tooManyPartitionsText()}`)
    }
    isInWord = !isSeparator
    if (byte === LINE_FEED) lines += 1
    if (byte === LINE_FEED || byte === 0x0d) lineWords = 0
  }
}
