import { DiskFile } from './disk-file.js'

/** A file that shows that a log once reached `endOffset` (exclusive). */
export interface EndEvidence {
  readonly file: string
  readonly endOffset: number
}

/** Relative offset and position, both int32. */
const OFFSET_ENTRY_BYTES = 8
/** Timestamp (int64) and relative offset. */
const TIME_ENTRY_BYTES = 12

/**
 * How far a segment reached according to its indexes. An index that is missing or unreadable gives no evidence.
 * @param tail the bytes of the segment after its last intact batch
 */
export async function indexedEnds(
  segmentPath: string,
  baseOffset: number,
  tail: { readonly at: number; readonly end: number },
): Promise<EndEvidence[]> {
  const evidence = async (suffix: string, read: (file: DiskFile) => Promise<number | null>) => {
    const file = segmentPath.replace(/\.log(?=(\.swap)?$)/, suffix)
    const relative = await DiskFile.use(file, read).catch(() => null)
    return relative === null || relative < 0 ? [] : [{ file, endOffset: baseOffset + relative + 1 }]
  }
  return [
    ...(await evidence('.index', async (file) => {
      return (await lastEntry(file, OFFSET_ENTRY_BYTES))?.readInt32BE(0) ?? lastOffsetWithin(file, tail.at, tail.end)
    })),
    ...(await evidence(
      '.timeindex',
      async (file) => (await lastEntry(file, TIME_ENTRY_BYTES))?.readInt32BE(8) ?? null,
    )),
  ]
}

/** Null for the index of an active segment, which is padded with zeros until Kafka closes it. */
async function lastEntry(file: DiskFile, entryBytes: number): Promise<Buffer | null> {
  if (file.size === 0 || file.size % entryBytes !== 0) return null
  const entry = await file.bytes(file.size - entryBytes, entryBytes)
  return entry.some((byte) => byte !== 0) ? entry : null
}

/** An active index keeps stale entries after a truncation, so only entries that point into existing bytes count. */
async function lastOffsetWithin(file: DiskFile, from: number, end: number): Promise<number | null> {
  let last: number | null = null
  for (let at = 0; from < end && at + OFFSET_ENTRY_BYTES <= file.size; at += OFFSET_ENTRY_BYTES) {
    const entry = await file.bytes(at, OFFSET_ENTRY_BYTES)
    const position = entry.readInt32BE(4)
    if (position === 0) break
    if (position >= from && position < end) last = entry.readInt32BE(0)
  }
  return last
}
