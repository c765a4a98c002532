import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { intactBatch } from '../harness/records.js'

export interface DiskRecord {
  readonly offset: number
  readonly epoch: number
  /** Null for a transaction's marker, and for the record of a probe. */
  readonly value: number | null
  readonly producerId: string
  readonly kind: 'plain' | 'transactional' | 'commit' | 'abort'
}

/** A batch begins with its first offset and the length of the rest. */
const PREFIX_BYTES = 12
/** The offset, the length, the leader epoch and the checksum, which together identify a batch. */
const IDENTITY_BYTES = 21

/** Reads segment files with the decoder of kafkajs, so that the judge shares no code with the program. */
export class SegmentReader {
  readonly #batches = new Map<string, { readonly bytes: Buffer; readonly records: readonly DiskRecord[] }>()

  /** The records of a partition's folder, up to the first damaged batch of each segment. A broker may be writing there. */
  async read(folder: string): Promise<DiskRecord[]> {
    const records: DiskRecord[] = []
    for (const segment of segmentsIn(folder)) {
      for (let at = 0; at + PREFIX_BYTES <= segment.length; ) {
        const end = at + PREFIX_BYTES + segment.readUInt32BE(at + 8)
        const batch = await this.#recordsOf(segment.subarray(at, end))
        if (batch === null) break
        records.push(...batch)
        at = end
      }
    }
    return records
  }

  async #recordsOf(bytes: Buffer): Promise<readonly DiskRecord[] | null> {
    const identity = bytes.toString('latin1', 0, IDENTITY_BYTES)
    const known = this.#batches.get(identity)
    if (known?.bytes.equals(bytes)) return known.records
    const batch = await intactBatch(bytes)
    if (batch === null) return null
    const records = batch.records.map(
      ({ offset, key, value, isControlRecord }): DiskRecord => ({
        offset: Number(offset),
        epoch: batch.partitionLeaderEpoch,
        value: /^\d+$/.test(String(value)) ? Number(String(value)) : null,
        producerId: batch.producerId,
        kind: isControlRecord ? markerOf(key) : batch.inTransaction ? 'transactional' : 'plain',
      }),
    )
    this.#batches.set(identity, { bytes: Buffer.from(bytes), records })
    return records
  }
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
  const nextMarkers = new Map<string, DiskRecord['kind']>()
  return log.toReversed().flatMap(({ kind, producerId, value }) => {
    if (kind === 'commit' || kind === 'abort') nextMarkers.set(producerId, kind)
    return kind === 'plain' || nextMarkers.get(producerId) === 'commit' ? (value ?? []) : []
  })
}

/** The cleaner replaces segments by way of a `.swap` file, so a listing may be outdated by the time that it is read. */
function segmentsIn(folder: string): Buffer[] {
  for (;;) {
    const names = unlessMissing(() => readdirSync(folder)) ?? []
    const paths = names.filter((name) => /\.log(\.swap)?$/.test(name)).map((name) => join(folder, name))
    const segments = unlessMissing(() => paths.sort().map((path) => readFileSync(path)))
    if (segments !== null) return segments
  }
}

function unlessMissing<T>(read: () => T): T | null {
  try {
    return read()
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null
    throw error
  }
}
