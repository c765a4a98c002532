import { join } from 'node:path'
import type { MetadataImage } from '../../kafka/cluster/controllers/replay/image.js'
import { MetadataReplay } from '../../kafka/cluster/controllers/replay/replay.js'
import { decodeMetadataRecord } from '../../kafka/protocol/metadata-log/record-frame.js'
import type { RecordBatch } from '../../kafka/records/batch.js'
import { batchesIn } from '../../kafka/records/read-batches.js'
import { recordsOf } from '../../kafka/records/read-records.js'
import { runAtOnce } from '../../lib/slices.js'
import { type Files, readEnd, unusable } from '../files/files.js'
import { DiskFile } from '../log-dir/disk-file.js'
import { intactBatches, type Tail, tailFrom } from '../log-dir/intact-batches.js'

export const METADATA_FOLDER = '__cluster_metadata-0'
export const QUORUM_STATE = 'quorum-state'

const SNAPSHOT = /^\d{20}-\d{10}\.checkpoint$/
const SEGMENT = /^\d{20}\.log$/
/** The types of KRaft's control records. */
const [SNAPSHOT_FOOTER, VOTERS] = [4, 6]
const ANY_OFFSET = { baseOffset: 0, endOffset: Number.MAX_SAFE_INTEGER }

/** A node's copy of the metadata log, as Kafka would load it. */
export interface MetadataLog {
  /**
   * The first file that is not whole. snapshot: the newest one, which Kafka loads. segment: one that has damage, or
   * follows a gap. end: the last segment, which ends with half a batch, as after a crash. Null: none.
   */
  readonly damage: { readonly path: string; readonly of: 'snapshot' | 'segment' | 'end' } | null
  /** The cluster up to that damage. Null: the log was not read to its end, or has records of a newer Kafka. */
  readonly image: MetadataImage | null
  /** The voters that the log or quorum-state names last. Null: neither does. */
  readonly voters: { readonly count: number; readonly first: number } | null
}

/**
 * Reads the newest snapshot and every segment. Kafka recovers all segments of this log at each start, and truncates it
 * at the first bad batch, even one that is older than the snapshot.
 * @param mostBytes after so many the rest is left unread
 */
export async function readMetadataLog(files: Files, dir: string, mostBytes: number): Promise<MetadataLog> {
  const folder = join(dir, METADATA_FOLDER)
  const names = ((await files.list(folder).catch(unusable)) ?? []).sort()
  const reader = new LogReader(files, mostBytes)
  const snapshot = names.findLast((name) => SNAPSHOT.test(name))
  const segments = names.filter((name) => SEGMENT.test(name)).map((name) => join(folder, name))
  const damage =
    (snapshot === undefined ? null : await reader.snapshot(join(folder, snapshot))) ??
    (await reader.segments(segments, Number.parseInt(snapshot ?? '0', 10)))
  const state = String(await readEnd(files, join(folder, QUORUM_STATE)).catch(unusable))
  const ids = [...state.matchAll(/"voterId":\s*(\d+)/g)].map(([, id]) => Number(id))
  const listed = ids[0] === undefined ? null : { count: ids.length, first: ids[0] }
  return { damage, image: reader.image(), voters: reader.voters ?? listed }
}

/** Whether a file is a whole snapshot, as bootstrap.checkpoint is too. */
export async function isWholeSnapshot(files: Files, path: string): Promise<boolean> {
  return (await new LogReader(files, Number.POSITIVE_INFINITY).snapshot(path)) === null
}

class LogReader {
  voters: MetadataLog['voters'] = null
  #replay: MetadataReplay | null = new MetadataReplay()

  constructor(
    private readonly files: Files,
    private bytesLeft: number,
  ) {}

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
      for await (const header of intactBatches(file, ANY_OFFSET)) {
        if (header.at !== at || header.from !== offset) return 'damaged'
        this.bytesLeft -= header.end - at
        if (this.bytesLeft < 0) {
          this.#replay = null
          return null
        }
        for (const batch of batchesIn(await file.bytes(at, header.end - at))) use(batch)
        at = header.end
        offset = header.to + 1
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
