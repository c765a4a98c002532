import { InputFileError } from './input-file-error.js'
import { LIMITS, tooManyPartitionsText } from './limits.js'
import { count } from './text/wording.js'

const QUOTE = 0x22
const BACKSLASH = 0x5c
const COMMA = 0x2c
const OPEN_LIST = 0x5b
const CLOSE_LIST = 0x5d
const OPEN_OBJECT = 0x7b
const CLOSE_OBJECT = 0x7d
const LINE_FEED = 0x0a

/** The end of what precedes a list of partitions. KIP-1275's example leaves the quotes out. */
const PARTITIONS_KEY = /\bpartitions"?\s*:\s*$/

/**
 * Refuses JSON that is beyond the limits of nesting and count. One pass over the bytes that builds nothing, because
 * parsing a file of that size takes a minute or all memory. Faults of syntax are left to the parser.
 *
 * @param countsPartitions entries of lists named `partitions` count against the limit of partitions
 * @throws InputFileError with the place where the limit is passed
 */
export function checkJsonLimits(bytes: Uint8Array, file: string, countsPartitions: boolean): void {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const refusal = (at: number, what: string): InputFileError =>
    new InputFileError(`${file}: ${placeOf(buffer, at)}: ${what}`)
  // By depth: 1 where the open bracket is that of a list of partitions.
  const isPartitionList = new Uint8Array(LIMITS.nesting + 1)
  const { partitions: maxPartitions, values: maxValues } = LIMITS
  let depth = 0
  let values = 1
  let partitions = 0
  for (let at = 0; at < buffer.length; at += 1) {
    const byte = buffer[at]
    if (byte === QUOTE) {
      for (at += 1; at < buffer.length && buffer[at] !== QUOTE; at += 1) if (buffer[at] === BACKSLASH) at += 1
      continue
    }
    if (byte === CLOSE_LIST || byte === CLOSE_OBJECT) {
      depth = Math.max(0, depth - 1)
      continue
    }
    if (byte === COMMA) partitions += isPartitionList[depth] ?? 0
    else if (byte === OPEN_LIST || byte === OPEN_OBJECT) {
      depth += 1
      if (depth > LIMITS.nesting) {
        throw refusal(at, `nested deeper than ${LIMITS.nesting} levels, the limit: check that this is the right file`)
      }
      const opensList = countsPartitions && byte === OPEN_LIST && followsPartitionsKey(buffer, at)
      isPartitionList[depth] = opensList ? 1 : 0
      // The first partition of a topic's own list was counted as the topic's entry in the list around it.
      if (opensList && isPartitionList[depth - 2] !== 1) partitions += 1
    } else continue
    values += 1
    if (partitions > maxPartitions) throw refusal(at, tooManyPartitionsText())
    if (values > maxValues) {
      throw refusal(at, `more than ${count(maxValues)} values, the limit for one file: split it`)
    }
  }
}

function followsPartitionsKey(buffer: Buffer, at: number): boolean {
  // Most lists are ruled out by the last two letters of their key, which saves making a string for each.
  let end = at - 1
  while (end > 0 && (buffer[end] ?? 0) < 0x41) end -= 1
  if (buffer[end] !== 0x73 || buffer[end - 1] !== 0x6e) return false
  return PARTITIONS_KEY.test(buffer.toString('latin1', Math.max(0, end - 'partitions'.length), at))
}

/** Columns count bytes: a line of this length is not decoded for a message. */
function placeOf(buffer: Buffer, offset: number): string {
  let line = 1
  let lineStart = 0
  for (let at = 0; at < offset; at += 1) {
    if (buffer[at] !== LINE_FEED) continue
    line += 1
    lineStart = at + 1
  }
  return `line ${line}, column ${offset - lineStart + 1}`
}
