import { crc32c, crc32cOfPieces } from '../../kafka/records/crc32c.js'
import { AT, LENGTH_END } from '../../kafka/records/layout.js'
import { type DiskFile, errorWithin, PAGE_BYTES, WINDOW_BYTES } from './disk-file.js'

/** Bytes `at` to `end` (exclusive) of a segment, which hold offsets `from` to `to` (inclusive) of one leader epoch. */
export interface Extent {
  readonly at: number
  readonly end: number
  readonly from: number
  readonly to: number
  readonly epoch: number
}

export interface BatchHeader extends Extent {
  readonly records: number
}

/** The offsets that a segment can hold; `endOffset` is exclusive. */
export interface OffsetBounds {
  readonly baseOffset: number
  readonly endOffset: number
}

/** What follows the last intact batch. A crash or preallocation can explain `zeros` and `torn`. */
export type Tail = 'none' | 'zeros' | 'torn' | 'damaged'

/** The leader epoch of batches that the log cleaner has converted from an older format. */
export const NO_EPOCH = -1

const MAGIC = 2
/** Kafka defines the lowest 7 bits of the attributes. */
const MAX_ATTRIBUTES = 0x7f
/** Maximum size of a chain of batches that may be the value of one record. */
const MAX_VALUE_BYTES = 16 * 1024 * 1024
const SEARCH_BYTES = 64 * 1024

/** Which part of a segment is scanned, in bytes. */
export interface ScanRange {
  /** The position at which the scan starts. A batch must begin there. */
  readonly from: number
  /**
   * A preallocated file ends in zeros. The scan takes the rest of a file for unwritten if it finds this many zeros in
   * place of a batch, and the file also ends with zeros.
   */
  readonly zeros: number
}

export const WHOLE_FILE: ScanRange = { from: 0, zeros: Number.POSITIVE_INFINITY }

/** Yields the batches with a valid CRC in file order, and skips damage. No CRC covers base offset or epoch. */
export async function* intactBatches(
  file: DiskFile,
  bounds: OffsetBounds,
  range = WHOLE_FILE,
): AsyncGenerator<BatchHeader, void, undefined> {
  for (let at = range.from; at < file.size;) {
    const header = await headerAt(file, at)
    if (header === null && (await isZeroFrom(file, at, range))) return
    const batch = header !== null && (await isValid(file, header, bounds)) ? header : await nextIntact(file, at, bounds)
    if (batch === null) return
    yield batch
    at = batch.end
  }
}

/**
 * Reads a batch header, or returns null if these bytes cannot be one. The batch may reach beyond the end of the file.
 */
export async function headerAt(file: DiskFile, at: number): Promise<BatchHeader | null> {
  const bytes = await file.bytes(at, AT.records)
  if (bytes.length < AT.records || bytes[AT.magic] !== MAGIC) return null
  const size = LENGTH_END + bytes.readInt32BE(AT.length)
  const delta = bytes.readInt32BE(AT.lastOffsetDelta)
  const records = bytes.readUInt32BE(AT.recordCount)
  if (size < AT.records || delta < 0 || records > delta + 1) return null
  if (bytes.readUInt16BE(AT.attributes) > MAX_ATTRIBUTES) return null
  const from = Number(bytes.readBigInt64BE(AT.baseOffset))
  return { at, end: at + size, from, to: from + delta, epoch: bytes.readInt32BE(AT.leaderEpoch), records }
}

export async function tailFrom(file: DiskFile, at: number, range = WHOLE_FILE): Promise<Tail> {
  if (at === file.size) return 'none'
  if (errorWithin(file.errors, at, file.size) !== undefined) return 'damaged'
  if (await isZeroFrom(file, at, range)) return 'zeros'
  if (file.size - at < AT.records) return 'torn'
  const header = await headerAt(file, at)
  if (header === null || header.end <= file.size) return 'damaged'
  // A whole batch with a damaged length also seems to reach beyond the file.
  return (await crcMatches(file, at, file.size)) ? 'damaged' : 'torn'
}

async function isZeroFrom(file: DiskFile, at: number, range: ScanRange): Promise<boolean> {
  const end = Math.min(file.size, at + range.zeros)
  const zeros = Buffer.alloc(Math.min(WINDOW_BYTES, end - at))
  for await (const piece of file.pieces(at, end)) if (!piece.equals(zeros.subarray(0, piece.length))) return false
  // A power loss can leave a hole of any length before batches that did reach the disk.
  return (await file.bytes(Math.max(end, file.size - PAGE_BYTES), PAGE_BYTES)).every((byte) => byte === 0)
}

async function isValid(file: DiskFile, header: BatchHeader, { baseOffset, endOffset }: OffsetBounds): Promise<boolean> {
  const { at, end, from, to, epoch } = header
  return end <= file.size && from >= baseOffset && to < endOffset && epoch >= NO_EPOCH && crcMatches(file, at, end)
}

async function crcMatches(file: DiskFile, at: number, end: number): Promise<boolean> {
  const stored = (await file.bytes(at, AT.records)).readUInt32BE(AT.crc)
  const from = at + AT.attributes
  // A damaged length can claim most of the segment, so a large batch is checked in pieces.
  if (end - from > WINDOW_BYTES) return stored === (await crc32cOfPieces(file.pieces(from, end)))
  return stored === crc32c(await file.bytes(from, end - from))
}

/** Searches byte by byte for the next intact batch after damage. It skips batches that are a record's value. */
async function nextIntact(file: DiskFile, damagedAt: number, bounds: OffsetBounds): Promise<BatchHeader | null> {
  let damaged = await headerAt(file, damagedAt)
  for (let at = damagedAt + 1; at + AT.records <= file.size;) {
    const distance = (await file.bytes(at + AT.magic, SEARCH_BYTES)).indexOf(MAGIC)
    if (distance !== 0) {
      at += distance === -1 ? SEARCH_BYTES : distance
      continue
    }
    const header = await headerAt(file, at)
    if (header === null || !(await isValid(file, header, bounds))) {
      if (at === damaged?.end) damaged = header
      at += 1
      continue
    }
    const end = await chainEnd(file, header)
    if (end === null || !(await isInsideRecord(file, at, end, damaged))) return header
    at = end
  }
  return null
}

/** Returns the end of the consecutive batches from `first` on, or null if they are too long for one record's value. */
async function chainEnd(file: DiskFile, first: BatchHeader): Promise<number | null> {
  for (let { end } = first; end - first.at <= MAX_VALUE_BYTES;) {
    const next = await headerAt(file, end)
    if (next === null || next.end > file.size) return end
    end = next.end
  }
  return null
}

/** Whether the batches in these bytes are the content of a record, as in a topic that backs up other topics. */
async function isInsideRecord(file: DiskFile, at: number, end: number, damaged: BatchHeader | null): Promise<boolean> {
  const prefix = lengthPrefix(end - at)
  if (at >= prefix.length && prefix.equals(await file.bytes(at - prefix.length, prefix.length))) return true
  // Bytes within a damaged batch are its content if its length is right: the next header or the file's end follows it.
  // If its checksum fits the part before these bytes, the batch really ends there, and only its length is damaged.
  if (damaged === null || end >= damaged.end) return false
  const isLengthConfirmed = damaged.end === file.size || (await headerAt(file, damaged.end)) !== null
  return isLengthConfirmed && !(await crcMatches(file, damaged.at, at))
}

/** The zigzag varint that precedes a key, value or header of this length. */
function lengthPrefix(length: number): Buffer {
  const bytes: number[] = []
  let rest = length * 2
  for (; rest > 0x7f; rest >>>= 7) bytes.push((rest & 0x7f) | 0x80)
  return Buffer.from([...bytes, rest])
}
