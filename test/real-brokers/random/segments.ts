import { createHash } from 'node:crypto'
import { closeSync, fstatSync, openSync, readdirSync, readSync } from 'node:fs'
import { join } from 'node:path'
import { intactBatch } from '../harness/records.js'

export interface DiskRecord {
  readonly offset: number
  readonly epoch: number
  /** Null for a transaction's marker, and for the record of a probe. */
  readonly value: number | null
  readonly producerId: string
  readonly kind: 'plain' | 'replayed' | 'transactional' | 'commit' | 'abort'
}

/** A batch begins with its first offset and the length of the rest. */
const PREFIX_BYTES = 12
/** The offset, the length, the leader epoch and the checksum, which together identify a batch. */
const IDENTITY_BYTES = 21
const MAGIC_AT = 16
const MAGIC = 2
/** docs/reference/files.md says that each replayed batch has this producer epoch. */
const REPLAY_EPOCH = 32_348
/** No test writes a larger batch, so a larger length is damage. */
const MAX_BATCH_BYTES = 2 ** 21

/** An intact batch of a segment, or the damaged bytes between two. */
interface Piece {
  readonly at: number
  readonly end: number
  /** The piece is still in its file while these bytes stand at its position: a batch's identity, or all damaged bytes. */
  readonly mark: Buffer
  /** Null: it is damaged. */
  readonly records: readonly DiskRecord[] | null
}

/**
 * Reads segment files with the decoder of kafkajs, so that the judge shares no code with the program.
 *
 * Kafka changes a segment only at its end, so a reading goes on after the last batch that is still in its place. A
 * truncation at a bad sector is the exception, since a follower then fetches the same batches to the same places. So
 * damaged bytes are read each time.
 */
export class SegmentReader {
  /** Equal batches share their records, in whichever file they are. */
  readonly #batches = new Map<string, readonly DiskRecord[]>()
  readonly #files = new Map<string, { readonly inode: string; readonly pieces: readonly Piece[] }>()

  /** The records of all intact batches in a partition's folder. A broker may be writing there. */
  async read(folder: string): Promise<DiskRecord[]> {
    const segments = openSegments(folder)
    try {
      const pieces = await Promise.all(segments.map(({ path, file }) => this.#piecesOf(path, file)))
      return pieces.flat().flatMap(({ records }) => records ?? [])
    } finally {
      for (const { file } of segments) closeSync(file)
    }
  }

  /** Has the files below these folders read whole again, after something other than Kafka has changed them. */
  forget(folders: readonly string[]): void {
    for (const path of this.#files.keys()) if (folders.some((one) => path.startsWith(one))) this.#files.delete(path)
  }

  async #piecesOf(path: string, file: number): Promise<readonly Piece[]> {
    const { size, ino, birthtimeMs } = fstatSync(file)
    const inode = `${ino} ${birthtimeMs}`
    const known = this.#files.get(path)
    const isInPlace = ({ at, end, mark }: Piece): boolean => end <= size && bytesOf(file, at, mark.length).equals(mark)
    const earlier = known?.inode === inode ? known.pieces : []
    const changedAt = earlier.find((piece) => piece.records === null && !isInPlace(piece))?.at ?? size
    const last = earlier.findLastIndex((piece) => piece.records !== null && piece.end <= changedAt && isInPlace(piece))
    const pieces = earlier.slice(0, last + 1)

    const from = pieces.at(-1)?.end ?? 0
    const bytes = bytesOf(file, from, size - from)
    for (let at = 0, intactTo = 0; at >= 0 && at + IDENTITY_BYTES <= bytes.length;) {
      const end = at + PREFIX_BYTES + bytes.readUInt32BE(at + 8)
      const records = end > bytes.length ? null : await this.#recordsOf(bytes.subarray(at, end))
      if (records === null) {
        at = bytes.indexOf(MAGIC, at + MAGIC_AT + 1) - MAGIC_AT
        continue
      }
      const copy = (start: number, stop: number): Buffer => Buffer.from(bytes.subarray(start, stop))
      if (at > intactTo) pieces.push({ at: from + intactTo, end: from + at, mark: copy(intactTo, at), records: null })
      pieces.push({ at: from + at, end: from + end, mark: copy(at, at + IDENTITY_BYTES), records })
      at = intactTo = end
    }
    this.#files.set(path, { inode, pieces })
    return pieces
  }

  /** Null: the bytes are no intact batch. */
  async #recordsOf(bytes: Buffer): Promise<readonly DiskRecord[] | null> {
    if (bytes.length > MAX_BATCH_BYTES || bytes[MAGIC_AT] !== MAGIC) return null
    // The decoder's own checksum is JavaScript, and many times slower than this digest.
    const digest = createHash('sha1').update(bytes).digest('base64')
    const known = this.#batches.get(digest)
    if (known !== undefined) return known
    const batch = await intactBatch(bytes)
    if (batch === null) return null
    const kind = batch.inTransaction ? 'transactional' : batch.producerEpoch === REPLAY_EPOCH ? 'replayed' : 'plain'
    const records = batch.records.map(
      ({ offset, key, value, isControlRecord }): DiskRecord => ({
        offset: Number(offset),
        epoch: batch.partitionLeaderEpoch,
        value: /^\d+$/.test(String(value)) ? Number(String(value)) : null,
        producerId: batch.producerId,
        kind: isControlRecord ? markerOf(key) : kind,
      }),
    )
    this.#batches.set(digest, records)
    return records
  }
}

/** The result is shorter if the file has been truncated meanwhile. */
function bytesOf(file: number, at: number, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(length)
  return bytes.subarray(0, readSync(file, bytes, 0, length, at))
}

/** The key of a marker has its version, and then its type. */
function markerOf(key: Buffer): 'commit' | 'abort' {
  return key.readInt16BE(2) === 1 ? 'commit' : 'abort'
}

/**
 * The values that a log holds for consumers. A transactional one counts only with its commit marker, since nothing else
 * shows that it was committed. Example: a power loss tears that marker off, and Kafka then aborts the transaction.
 */
export function committedValues(log: readonly DiskRecord[]): number[] {
  return valuesWhere(log, (ending) => ending === 'commit')
}

/** The values of a log that its own markers do not abort. Those of an open transaction may still be committed. */
export function unabortedValues(log: readonly DiskRecord[]): number[] {
  return valuesWhere(log, (ending) => ending !== 'abort')
}

/** The values outside of transactions, and those whose producer's next marker passes the test. */
function valuesWhere(
  log: readonly DiskRecord[],
  counts: (marker: DiskRecord['kind'] | undefined) => boolean,
): number[] {
  const nextMarkers = new Map<string, DiskRecord['kind']>()
  return log.toReversed().flatMap(({ kind, producerId, value }) => {
    if (kind === 'commit' || kind === 'abort') nextMarkers.set(producerId, kind)
    return kind !== 'transactional' || counts(nextMarkers.get(producerId)) ? (value ?? []) : []
  })
}

/** The cleaner replaces segments by way of a `.swap` file, so a listing may be outdated by the time that it is read. */
function openSegments(folder: string): { readonly path: string; readonly file: number }[] {
  for (;;) {
    const names = unlessMissing(() => readdirSync(folder)) ?? []
    const paths = names.filter((name) => /\.log(\.swap)?$/.test(name)).map((name) => join(folder, name))
    const segments = paths.sort().flatMap((path) => unlessMissing(() => ({ path, file: openSync(path, 'r') })) ?? [])
    if (segments.length === paths.length) return segments
    for (const { file } of segments) closeSync(file)
  }
}

export function unlessMissing<T>(read: () => T): T | null {
  try {
    return read()
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null
    throw error
  }
}
