import type { Compression } from '../../kafka/records/batch.js'
import { draftBatch } from '../../kafka/records/encode-batch.js'
import type { StoredRecord } from '../../kafka/records/stored-record.js'
import { count } from '../../lib/text/wording.js'
import { type Span, toSpans } from '../reading/places.js'
import { MAX_LABEL_LENGTH } from './batch-label.js'
import type { ChosenRecord } from './chosen-record.js'
import { NeedsChangeError } from './target.js'

/** Records that are sent together. */
export class ReadyBatch {
  readonly records: readonly StoredRecord[]
  /** Where each record was first written, in the order of `records`. */
  readonly origins: readonly Span[]
  private encoded: Buffer | null = null

  constructor(
    readonly chosen: readonly ChosenRecord[],
    private readonly compression: Compression,
    private readonly maxMessageBytes: number,
  ) {
    this.records = chosen.map(({ record }) => record)
    this.origins = toSpans(chosen.map(({ origin }) => origin))
  }

  /** The batch with only the records that pass a test. */
  filter(passes: (chosen: ChosenRecord) => boolean): ReadyBatch {
    const left = this.chosen.filter(passes)
    return left.length === this.chosen.length ? this : new ReadyBatch(left, this.compression, this.maxMessageBytes)
  }

  /** The bytes to seal and send, encoded at the first call. They never exceed the topic's max.message.bytes. */
  draft(): Buffer {
    if (this.encoded !== null) return this.encoded
    const bytes = draftBatch(this.records, this.compression)
    // Compression makes incompressible data larger, which can exceed the limit.
    this.encoded =
      this.compression === 'none' || bytes.length <= this.maxMessageBytes ? bytes : draftBatch(this.records, 'none')
    return this.encoded
  }
}

interface Packing {
  /** A batch holds no more than a second's worth of this rate, unless one record is larger. */
  readonly bytesPerSecond?: number | null
  /** The number of records in the first batch, whatever the rate. It repeats an earlier run's unanswered batch. */
  readonly firstRecords?: number | undefined
}

export type ChosenRecords = AsyncIterable<readonly ChosenRecord[]> | Iterable<readonly ChosenRecord[]>

/** A record exceeds max.message.bytes. The records before it can be produced. */
export class TooLargeError extends NeedsChangeError {}

/** Kafka's default max.message.bytes. */
const MAX_MESSAGE_BYTES = 1_048_588
/** Maximum uncompressed size of a batch. Batches are large, since each costs a journal sync and a round trip. */
const BATCH_BYTES = 1024 * 1024
/** The size of a batch's header, and upper bounds for the framing of a record and of a record header. */
const BATCH_OVERHEAD = 61
const RECORD_OVERHEAD = 36
const HEADER_OVERHEAD = 10

/**
 * Packs records, in their order, into batches that the topic accepts.
 * @param limit the topic's max.message.bytes. If it is unknown (null), Kafka's default is assumed.
 * @throws TooLargeError at a record that cannot fit, so that it is neither skipped nor overtaken
 */
export async function* readyBatches(
  chosen: ChosenRecords,
  limit: number | null,
  { bytesPerSecond, firstRecords }: Packing = {},
): AsyncGenerator<ReadyBatch, void, undefined> {
  const maxMessageBytes = limit ?? MAX_MESSAGE_BYTES
  const room = Math.min(BATCH_BYTES, maxMessageBytes)
  let packed: ChosenRecord[] = []
  let size = BATCH_OVERHEAD
  let compression: Compression = 'none'
  let wanted = firstRecords
  const isFull = (bytes: number): boolean =>
    bytes > room || (wanted === undefined ? bytes > (bytesPerSecond ?? room) : packed.length >= wanted)
  const ready = (): ReadyBatch => new ReadyBatch(packed, compression, maxMessageBytes)
  for await (const records of chosen) {
    for (const next of records) {
      const { record, compression: codec } = next
      const bytes = recordBytes(record)
      const alone = BATCH_OVERHEAD + bytes
      // If the limit is unknown, the broker decides.
      const needed = limit !== null && alone > maxMessageBytes ? bytesAlone(record, tightest(codec)) : 0
      if (needed > maxMessageBytes) {
        if (packed.length > 0) yield ready()
        throw new TooLargeError(
          `offset ${count(record.offset)} takes ${count(needed)} bytes, and the topic's max.message.bytes is ${count(maxMessageBytes)}: raise it and run the same command again, or produce to another topic with --to`,
        )
      }
      if (packed.length > 0 && (isFull(size + bytes) || codec !== compression || !sharesLabel(packed, next))) {
        yield ready()
        packed = []
        wanted = undefined
        size = BATCH_OVERHEAD
      }
      packed.push(next)
      size += bytes
      compression = alone > maxMessageBytes ? tightest(codec) : codec
    }
  }
  if (packed.length > 0) yield ready()
}

/**
 * Whether a record can join the batch. A batch's producer id encodes one ascending range of original offsets in one
 * leader epoch (batch-label.ts), so the record has to continue that range.
 */
function sharesLabel(packed: readonly ChosenRecord[], { origin, followsHole }: ChosenRecord): boolean {
  const [first, last] = [packed[0]?.origin ?? origin, packed.at(-1)?.origin ?? origin]
  const isNear = origin.epoch === first.epoch && origin.offset - first.offset < MAX_LABEL_LENGTH
  return isNear && origin.offset > last.offset && followsHole !== true
}

/** An upper bound for the record's size in an uncompressed batch. */
function recordBytes({ payloadBytes, headerCount }: StoredRecord): number {
  return RECORD_OVERHEAD + payloadBytes + HEADER_OVERHEAD * headerCount
}

/** The codec for a record that fits only if compressed. Its producer's LZ4 may have been tighter than ours. */
function tightest(codec: Compression): Compression {
  return codec === 'none' || codec === 'lz4' ? 'gzip' : codec
}

/** The smallest size of a batch with only this record, compressed or not. */
function bytesAlone(record: StoredRecord, codec: Compression): number {
  return Math.min(draftBatch([record], codec).length, draftBatch([record], 'none').length)
}
