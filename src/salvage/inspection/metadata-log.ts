import { join } from 'node:path'
import type { MetadataImage } from '../../kafka/cluster/controllers/replay/image.js'
import { MetadataReplay } from '../../kafka/cluster/controllers/replay/replay.js'
import { decodeMetadataRecord } from '../../kafka/protocol/metadata-log/record-frame.js'
import type { RecordBatch } from '../../kafka/records/batch.js'
import { MalformedBatchError } from '../../kafka/records/malformed-batch-error.js'
import { batchesIn, isIntact } from '../../kafka/records/read-batches.js'
import { recordsOf } from '../../kafka/records/read-records.js'
import { runAtOnce } from '../../lib/slices.js'
import { type Files, readEnd, unusable } from '../files/files.js'
import { DiskFile, WINDOW_BYTES } from '../log-dir/disk-file.js'
import { headerAt, type Tail, tailFrom } from '../log-dir/intact-batches.js'

export const METADATA_FOLDER = '__cluster_metadata-0'
export const QUORUM_STATE = 'quorum-state'

const SNAPSHOT = /^\d{20}-\d{10}\.checkpoint$/
const SEGMENT = /^\d{20}\.log$/
/** The types of KRaft's control records. */
const [SNAPSHOT_FOOTER, VOTERS] = [4, 6]
/** What is read of a metadata log that other nodes have too. Bytes. */
const COPY_BYTES = 4 * 1024 * 1024
/** Twice KRaft's limit, so that a damaged length does not fill the memory. Bytes. */
const MOST_BATCH_BYTES = 16 * 1024 * 1024

/** A node's copy of the metadata log, as Kafka would load it. */
export interface MetadataLog {
  /**
   * The first file that is not whole. snapshot: the newest one, which Kafka loads. segment: one that has damage, or
   * follows a gap. end: the last segment, which ends with half a batch, as after a crash. Null: none.
   */
  readonly damage: { readonly path: string; readonly of: 'snapshot' | 'segment' | 'end' } | null
  /** The cluster up to that damage. Null: other nodes have the log too, or it has records of a newer Kafka. */
  readonly image: MetadataImage | null
  /** The voters that the log or quorum-state names last. Null: neither does. */
  readonly voters: { readonly count: number; readonly first: number } | null
}

/**
 * Reads the newest snapshot and every segment. Kafka recovers all segments of this log at each start, and truncates it
 * at the first bad batch, even one that is older than the snapshot. Of a log that other nodes have too, only the first
 * few megabytes are read.
 * @param isCopy whether the node's settings show that others have it
 */
export async function readMetadataLog(files: Files, dir: string, isCopy: boolean): Promise<MetadataLog> {
  const folder = join(dir, METADATA_FOLDER)
  const names = ((await files.list(folder).catch(unusable)) ?? []).sort()
  const state = String(await readEnd(files, join(folder, QUORUM_STATE)).catch(unusable))
  const ids = [...state.matchAll(/"voterId":\s*(\d+)/g)].map(([, id]) => Number(id))
  const reader = new LogReader(files, isCopy, ids[0] === undefined ? null : { count: ids.length, first: ids[0] })
  const snapshot = names.findLast((name) => SNAPSHOT.test(name))
  const segments = names.filter((name) => SEGMENT.test(name)).map((name) => join(folder, name))
  const damage =
    (snapshot === undefined ? null : await reader.snapshot(join(folder, snapshot))) ??
    (await reader.segments(segments, Number.parseInt(snapshot ?? '0', 10)))
  return { damage, image: reader.image(), voters: reader.voters }
}

/** Whether a file is a whole snapshot, as bootstrap.checkpoint is too. */
export async function isWholeSnapshot(files: Files, path: string): Promise<boolean> {
  return (await new LogReader(files, true, null).snapshot(path)) === null
}

/** The intact batches at the beginning of these bytes. */
function* leadingBatches(bytes: Buffer): Generator<RecordBatch> {
  try {
    for (const batch of batchesIn(bytes)) {
      if (!isIntact(batch)) return
      yield batch
    }
  } catch (error) {
    if (!(error instanceof MalformedBatchError)) throw error
  }
}

class LogReader {
  #replay: MetadataReplay | null
  #bytesRead = 0

  constructor(
    private readonly files: Files,
    private readonly isCopy: boolean,
    public voters: MetadataLog['voters'],
  ) {
    this.#replay = isCopy ? null : new MetadataReplay()
  }

  image(): MetadataImage | null {
    return this.#replay && runAtOnce(this.#replay.image(null))
  }

  async snapshot(path: string): Promise<MetadataLog['damage']> {
    let lastControl: number | null = null
    const tail = await this.#read(path, 0, (batch) => {
      lastControl = this.#apply(batch, null)
    })
    return tail === null || (tail === 'none' && lastControl === SNAPSHOT_FOOTER) ? null : { path, of: 'snapshot' }
  }

  /** @param appliedTo the offset at which the snapshot ends */
  async segments(paths: readonly string[], appliedTo: number): Promise<MetadataLog['damage']> {
    let next: number | null = null
    for (const path of paths) {
      const base = Number(path.slice(-24, -4))
      // Kafka deletes old segments only up to a snapshot.
      if (base > Math.max(next ?? 0, appliedTo)) return { path, of: 'segment' }
      next = base
      const tail = await this.#read(path, base, (batch) => {
        next = batch.lastOffset + 1
        if (next > appliedTo) this.#apply(batch, batch.maxTimestamp ?? 0)
      })
      if (tail === null) return null
      if (tail !== 'none') return { path, of: tail !== 'damaged' && path === paths.at(-1) ? 'end' : 'segment' }
    }
    return null
  }

  /** Passes on the batches that follow each other from this offset on. @returns what follows them. Null: unread. */
  async #read(path: string, firstOffset: number, use: (batch: RecordBatch) => void): Promise<Tail | null> {
    const read = async (file: DiskFile): Promise<Tail | null> => {
      let [at, offset] = [0, firstOffset]
      for (let from = -1; from < at && at < file.size; ) {
        if (this.#bytesRead > COPY_BYTES && (this.isCopy || (this.voters?.count ?? 1) > 1)) {
          this.#replay = null
          return null
        }
        from = at
        // The log has a small batch for each half second, so it is parsed a window at a time.
        const length = Math.min(Math.max(WINDOW_BYTES, ((await headerAt(file, at))?.end ?? 0) - at), MOST_BATCH_BYTES)
        for (const batch of leadingBatches(await file.bytes(at, length))) {
          if (batch.baseOffset !== offset) return 'damaged'
          use(batch)
          at += batch.bytes.length
          offset = batch.lastOffset + 1
        }
        this.#bytesRead += at - from
      }
      return tailFrom(file, at)
    }
    return DiskFile.use(this.files, path, read).catch((error: unknown) => unusable(error) ?? 'damaged')
  }

  /** @param at when it was written; null: it is of a snapshot. @returns the type of its last control record */
  #apply(batch: RecordBatch, at: number | null): number | null {
    let type: number | null = null
    for (const { key, value } of recordsOf(batch)) {
      if (value === null) continue
      if (batch.isControl) {
        type = key?.readInt16BE(2) ?? null
        // The value is a version, the number of voters plus one, and the first voter's id.
        if (type === VOTERS) this.voters = { count: value.readUInt8(2) - 1, first: value.readInt32BE(3) }
        continue
      }
      try {
        const record = this.#replay && decodeMetadataRecord(value)
        if (record !== null) this.#replay?.apply(record, at)
      } catch {
        // An image without that record would be a guess. The batches are still checked.
        this.#replay = null
      }
    }
    return type
  }
}
