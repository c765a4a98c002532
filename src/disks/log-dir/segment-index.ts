import { basename } from 'node:path'
import { type Files, unusable } from '../../hosts/files.js'
import { DiskFile, PAGE_BYTES } from './disk-file.js'
import { headerAt } from './intact-batches.js'

/** A file that shows that a log once reached `endOffset` (exclusive). */
export interface EndEvidence {
  readonly file: string
  readonly endOffset: number
}

/** An entry of the offset index has a relative offset and a position, both int32. */
const OFFSET_ENTRY_BYTES = 8
/** An entry of the time index has a timestamp (int64) and a relative offset (int32). */
const TIME_ENTRY_BYTES = 12
/** An aborted transaction: a version (int16), and producer id, first offset, last offset and last stable offset (int64). */
const ABORT_BYTES = 34

/**
 * How far a segment reached according to its indexes. An index that is missing or unreadable gives no evidence.
 * @param tail the bytes of the segment after its last intact batch
 */
export async function indexedEnds(
  files: Files,
  segmentPath: string,
  baseOffset: number,
  tail: { readonly at: number; readonly end: number },
): Promise<EndEvidence[]> {
  const evidence = async (suffix: string, read: (file: DiskFile) => Promise<number | null>) => {
    const file = indexPath(segmentPath, suffix)
    const relative = await DiskFile.use(files, file, read).catch(unusable)
    return relative === null || relative < 0 ? [] : [{ file, endOffset: baseOffset + relative + 1 }]
  }
  const ofOffsets = async (file: DiskFile) =>
    (await lastEntry(file, OFFSET_ENTRY_BYTES))?.readInt32BE(0) ?? lastOffsetWithin(file, tail.at, tail.end)
  const ofTimes = async (file: DiskFile) => (await lastEntry(file, TIME_ENTRY_BYTES))?.readInt32BE(8) ?? null
  return (await Promise.all([evidence('.index', ofOffsets), evidence('.timeindex', ofTimes)])).flat()
}

/** An entry of the offset index: a batch that ends with this relative offset begins at this byte, or soon after it. */
export interface IndexEntry {
  readonly offset: number
  readonly position: number
}

/**
 * Tries `read` on the entries of the offset index, backwards from the last one in growing strides, and returns its
 * first result that is not null. The last entry alone is not enough, because an active index is padded with zeros, and
 * keeps stale entries after a truncation.
 */
export function searchIndexBackwards<T>(
  files: Files,
  segmentPath: string,
  segmentBytes: number,
  read: (entry: IndexEntry) => Promise<T | null>,
): Promise<T | null> {
  const search = async (file: DiskFile): Promise<T | null> => {
    const last = await lastEntryWithin(file, segmentBytes)
    for (let back = 0; back <= last; back = 2 * back + 1) {
      const bytes = await file.bytes((last - back) * OFFSET_ENTRY_BYTES, OFFSET_ENTRY_BYTES)
      const entry = { offset: bytes.readInt32BE(0), position: bytes.readInt32BE(4) }
      const found = isWithin(entry.position, segmentBytes) ? await read(entry) : null
      if (found !== null) return found
    }
    return null
  }
  return DiskFile.use(files, indexPath(segmentPath, '.index'), search, PAGE_BYTES).catch(unusable)
}

/** Whether a batch at or after the entry's position ends at its offset. That confirms offsets, which no CRC covers. */
export async function batchesMatchIndexEntry(
  file: DiskFile,
  { offset, position }: IndexEntry,
  baseOffset: number,
): Promise<boolean> {
  let header = await headerAt(file, position)
  while (header !== null && header.to < baseOffset + offset) header = await headerAt(file, header.end)
  return header?.to === baseOffset + offset
}

/**
 * Lists a segment's index files that do not match its batches. Kafka trusts each one that it finds: it takes the log
 * end from the last entry of the offset index, and the age of a segment from that of the time index. So a time index
 * that ends with zeros dates a segment to 1970, and retention deletes it, even if it is the active one.
 * @param names the names of the log's files
 * @param endOffset the offset that follows the segment's intact batches
 */
export async function unsoundIndexes(
  { files, path, baseOffset }: { readonly files: Files; readonly path: string; readonly baseOffset: number },
  names: ReadonlySet<string>,
  endOffset: number,
): Promise<string[]> {
  const isInSegment = (offset: number): boolean => offset >= baseOffset && offset < endOffset
  const checks: Readonly<Record<string, (file: DiskFile) => Promise<boolean>>> = {
    async '.index'(file) {
      // Kafka ignores part of an entry at the end, and reads a segment from its beginning after an entry of zeros.
      const entries = Math.floor(file.size / OFFSET_ENTRY_BYTES)
      const last = await file.bytes(Math.max(0, entries - 1) * OFFSET_ENTRY_BYTES, OFFSET_ENTRY_BYTES)
      if (entries === 0 || last.every((byte) => byte === 0)) return true
      const entry = { offset: last.readInt32BE(0), position: last.readInt32BE(4) }
      if (!isInSegment(baseOffset + entry.offset) || entry.position < 0) return false
      return DiskFile.use(files, path, (segment) => batchesMatchIndexEntry(segment, entry, baseOffset), PAGE_BYTES)
    },
    async '.timeindex'(file) {
      const last = await lastEntry(file, TIME_ENTRY_BYTES)
      return last === null ? file.size === 0 : isInSegment(baseOffset + last.readInt32BE(8))
    },
    async '.txnindex'(file) {
      for (let at = 0; at + ABORT_BYTES <= file.size; at += ABORT_BYTES) {
        const entry = await file.bytes(at, ABORT_BYTES)
        const lastOffset = Number(entry.readBigInt64BE(18))
        if (entry.readInt16BE(0) !== 0 || !isInSegment(lastOffset) || entry.every((byte) => byte === 0)) return false
      }
      return file.size % ABORT_BYTES === 0
    },
  }
  const unsound = Object.entries(checks).map(async ([suffix, isSound]) => {
    const file = indexPath(path, suffix)
    if (!names.has(basename(file))) return []
    return (await DiskFile.use(files, file, isSound, PAGE_BYTES).catch(unusable)) === false ? [basename(file)] : []
  })
  return (await Promise.all(unsound)).flat()
}

/**
 * Whether Kafka can load this file of remote-log-index-cache. It parses each name there and checks each index, and
 * exits at the first that fails. It deletes unfinished files unread.
 */
export async function isSoundCachedIndex(files: Files, path: string): Promise<boolean> {
  if (/\.(tmp|deleted)$/.test(path)) return true
  const kind = /\/\d+_[\w-]{22}\.(index|timeindex|txnindex)$/.exec(path)?.[1]
  if (kind === undefined) return false
  const entryBytes = kind === 'index' ? OFFSET_ENTRY_BYTES : kind === 'timeindex' ? TIME_ENTRY_BYTES : ABORT_BYTES
  const isWhole = async (file: DiskFile): Promise<boolean> =>
    file.size === 0 || (await lastEntry(file, entryBytes)) !== null
  return (await DiskFile.use(files, path, isWhole, PAGE_BYTES).catch(unusable)) === true
}

/**
 * The number of the last entry that points into the segment, or -1. Entries are spread evenly over a segment, so
 * interpolation mostly finds the page at once. Every third probe bisects, which bounds the search where they are not.
 */
async function lastEntryWithin(file: DiskFile, segmentBytes: number): Promise<number> {
  const perPage = PAGE_BYTES / OFFSET_ENTRY_BYTES
  let [inside, outside] = [-1, Math.floor(file.size / OFFSET_ENTRY_BYTES)]
  let guess = 0
  for (let probe = 1; inside + 1 < outside; probe += 1) {
    const first = Math.max(inside + 1, Math.min(guess - perPage / 2, outside - perPage))
    const count = Math.min(perPage, outside - first)
    const page = await file.bytes(first * OFFSET_ENTRY_BYTES, count * OFFSET_ENTRY_BYTES)
    const positionOf = (index: number): number => page.readInt32BE(index * OFFSET_ENTRY_BYTES + 4)
    let within = 0
    while (within < count && isWithin(positionOf(within), segmentBytes)) within += 1
    if (within < count) outside = first + within
    if (within > 0) inside = first + within - 1
    const expected = within === 0 ? outside : Math.floor(((inside + 1) * segmentBytes) / positionOf(within - 1))
    guess = probe % 3 === 0 || within === 0 ? Math.floor((inside + outside) / 2) : expected
  }
  return inside
}

/** Kafka does not index the first batch, so position 0 is padding. */
function isWithin(position: number, segmentBytes: number): boolean {
  return position > 0 && position < segmentBytes
}

function indexPath(segmentPath: string, suffix: string): string {
  return segmentPath.replace(/\.log(?=(\.swap)?$)/, suffix)
}

/**
 * Returns the last entry of an index, or null if it has none or is still padded with zeros, as for an active segment.
 */
async function lastEntry(file: DiskFile, entryBytes: number): Promise<Buffer | null> {
  if (file.size === 0 || file.size % entryBytes !== 0) return null
  const entry = await file.bytes(file.size - entryBytes, entryBytes)
  return entry.some((byte) => byte !== 0) ? entry : null
}

/** The last indexed offset of a batch in these bytes. An active index has stale entries past the segment's end. */
async function lastOffsetWithin(file: DiskFile, from: number, end: number): Promise<number | null> {
  let last: number | null = null
  if (from >= end) return null
  for await (const piece of file.pieces(0, file.size)) {
    for (let at = 0; at + OFFSET_ENTRY_BYTES <= piece.length; at += OFFSET_ENTRY_BYTES) {
      const position = piece.readInt32BE(at + 4)
      if (position === 0) return last
      if (position >= from && position < end) last = piece.readInt32BE(at)
    }
  }
  return last
}
