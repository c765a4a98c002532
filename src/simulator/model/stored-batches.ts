import type { Compression, RecordBatch } from '../../kafka/records/batch.js'
import { encodeBatch } from '../../kafka/records/encode-batch.js'
import { recordsOf } from '../../kafka/records/read-records.js'
import type { SimulatedPartition } from './partition.js'
import { workedOutRecord } from './record-content.js'
import { type EpochSpan, epochSpans, type ReplicaLog } from './replica-log.js'

/** The maximum size of a generated batch. */
const RECORDS_PER_BATCH = 100

/**
 * Yields a replica's batches as they would be on disk, from the one that contains `from` up to `end` (exclusive).
 * Batches that a client produced are returned as sent. The others are generated on demand, the same each time.
 */
export function* storedBatches(
  partition: SimulatedPartition,
  log: ReplicaLog,
  from: number,
  end: number,
): Generator<Buffer, void, undefined> {
  const compression = compressionOf(partition.topic.config.get('compression.type'))
  for (const span of epochSpans(log)) {
    if (span.end <= from) continue
    for (let at = Math.max(span.start, from); at < Math.min(span.end, end);) {
      const { bytes, next } = batchAt(partition, span, at, Math.min(span.end, end), compression)
      yield bytes
      at = next
    }
  }
}

function batchAt(
  partition: SimulatedPartition,
  { epoch, start }: EpochSpan,
  offset: number,
  end: number,
  compression: Compression,
): { readonly bytes: Buffer; readonly next: number } {
  const { written, topic, index } = partition
  const found = written.runAt(epoch, offset)
  const next = Math.min(end, found?.run.end ?? end)
  const produced = found?.run.produced ?? null
  if (produced !== null) {
    return { bytes: produced.lastOffset < next ? produced.bytes : cutAt(produced, next), next }
  }
  const begin = Math.max(start, found?.after ?? start)
  const first = offset - ((offset - begin) % RECORDS_PER_BATCH)
  const last = Math.min(next, first + RECORDS_PER_BATCH) - 1
  const records = Array.from({ length: last - first + 1 }, (_, position) =>
    workedOutRecord(topic.name, index, epoch, first + position, written.timeOf(epoch, first + position)),
  )
  return { bytes: encodeBatch({ records, leaderEpoch: epoch, compression }), next: last + 1 }
}

/** Shortens a batch. A rate-limited simulated follower may hold part of one, although real ones copy whole batches. */
function cutAt(batch: RecordBatch, end: number): Buffer {
  const records = [...recordsOf(batch)].filter(({ offset }) => offset < end)
  return encodeBatch({ ...batch, records, lastOffset: end - 1 })
}

function compressionOf(setting: string | undefined): Compression {
  return setting === 'gzip' || setting === 'snappy' || setting === 'lz4' || setting === 'zstd' ? setting : 'none'
}
