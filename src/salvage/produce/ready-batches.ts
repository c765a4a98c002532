import type { Compression, KafkaRecord, RecordBatch } from '../../kafka/records/batch.js'
import { compressionFor } from '../../kafka/records/compress.js'
import { encodeBatch } from '../../kafka/records/encode-batch.js'
import { count } from '../../lib/text/wording.js'
import { type Span, toPlaces, toSpans } from '../reading/places.js'
import type { ChosenRecord } from './chosen-record.js'
import { NeedsChangeError } from './target.js'

/** Records that are sent together. */
export interface ReadyBatch {
  readonly records: readonly KafkaRecord[]
  readonly compression: Compression
  /** Where each record was first written, in the order of `records`. */
  readonly origins: readonly Span[]
}

export type ChosenRecords = AsyncIterable<readonly ChosenRecord[]> | Iterable<readonly ChosenRecord[]>

/** A record exceeds max.message.bytes. The records before it can be produced. */
export class TooLargeError extends NeedsChangeError {}

/** Kafka's default of max.message.bytes. */
const MAX_MESSAGE_BYTES = 1_048_588
/** Uncompressed; each batch costs a synced line in the journal and a round trip. */
const BATCH_BYTES = 1024 * 1024
/** A batch without its records, and at most what a record takes beside key, value and headers. */
const BATCH_OVERHEAD = 61
const RECORD_OVERHEAD = 36
const HEADER_OVERHEAD = 10

/**
 * Packs records, in their order, into batches that the topic accepts.
 * @param limit the topic's max.message.bytes; null: unknown, so Kafka's default is assumed
 * @throws TooLargeError: no record is left out for its size, and none overtakes it
 */
export async function* readyBatches(
  chosen: ChosenRecords,
  limit: number | null,
): AsyncGenerator<ReadyBatch, void, undefined> {
  const maxMessageBytes = limit ?? MAX_MESSAGE_BYTES
  const room = Math.min(BATCH_BYTES, maxMessageBytes)
  let packed: ChosenRecord[] = []
  let size = BATCH_OVERHEAD
  let compression: Compression = 'none'
  const ready = (): ReadyBatch => ({
    records: packed.map(({ record }) => record),
    compression,
    origins: toSpans(packed.map(({ origin }) => origin)),
  })
  for await (const records of chosen) {
    for (const next of records) {
      const { record } = next
      const codec = compressionFor(next.compression)
      const bytes = recordBytes(record)
      const alone = BATCH_OVERHEAD + bytes
      // Where the limit is not known the broker decides.
      const needed = limit !== null && alone > maxMessageBytes ? bytesAlone(record, codec) : 0
      if (needed > maxMessageBytes) {
        if (packed.length > 0) yield ready()
        throw new TooLargeError(
          `offset ${count(record.offset)} takes ${count(needed)} bytes, and the topic's max.message.bytes is ${count(maxMessageBytes)}: raise it and run the same command again, or produce to another topic with --to`,
        )
      }
      if (packed.length > 0 && (size + bytes > room || codec !== compression)) {
        yield ready()
        packed = []
        size = BATCH_OVERHEAD
      }
      packed.push(next)
      size += bytes
      compression = alone > maxMessageBytes && codec === 'none' ? 'gzip' : codec
    }
  }
  if (packed.length > 0) yield ready()
}

/** The batch with only the records that pass a test. */
export function filterReady(
  { records, compression, origins }: ReadyBatch,
  passes: (chosen: ChosenRecord) => boolean,
): ReadyBatch {
  const left = toPlaces(origins).flatMap((origin, index) => {
    const record = records[index]
    return record !== undefined && passes({ record, origin, compression }) ? { record, origin } : []
  })
  return { records: left.map(({ record }) => record), compression, origins: toSpans(left.map(({ origin }) => origin)) }
}

/** The batch as it is sent. Never larger than the topic takes. */
export function encodeReady(
  { records, compression }: Pick<ReadyBatch, 'records' | 'compression'>,
  producer: RecordBatch['producer'],
  maxMessageBytes: number | null,
): Buffer {
  const renumbered = records.map((record, offset) => ({ ...record, offset }))
  const bytes = encodeBatch({ records: renumbered, compression, producer })
  // What does not compress gets larger by it.
  if (compression === 'none' || bytes.length <= (maxMessageBytes ?? MAX_MESSAGE_BYTES)) return bytes
  return encodeBatch({ records: renumbered, producer })
}

/** At most what the record takes in an uncompressed batch. */
function recordBytes({ key, value, headers }: KafkaRecord): number {
  const own = RECORD_OVERHEAD + (key?.length ?? 0) + (value?.length ?? 0)
  return headers.reduce(
    (sum, header) => sum + HEADER_OVERHEAD + Buffer.byteLength(header.key) + (header.value?.length ?? 0),
    own,
  )
}

/** At least: in a batch of its own, compressed where that helps. */
function bytesAlone(record: KafkaRecord, codec: Compression): number {
  const compressed = encodeBatch({ records: [record], compression: codec === 'none' ? 'gzip' : codec })
  return Math.min(compressed.length, encodeBatch({ records: [record] }).length)
}
