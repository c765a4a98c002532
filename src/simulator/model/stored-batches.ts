import type { Compression, RecordBatch } from '../../kafka/records/batch.js'
import { encodeBatch } from '../../kafka/records/encode-batch.js'
import { recordsOf } from '../../kafka/records/read-records.js'
import type { SimulatedPartition } from './partition.js'
import { workedOutRecord } from './record-content.js'
import { type EpochSpan, epochSpans, type ReplicaLog } from './replica-log.js'

/** Of a batch that is worked out, at most. */
const RECORDS_PER_BATCH = 100

/**
 * The batches of one replica from the one that holds `from` on, up to `end` (exclusive), as they would lie on its disk. Made while they are fetched, and
 * the same each time; those that were produced come as they were sent.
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
    for (let at = Math.max(span.start, from); at < Math.min(span.end, end); ) {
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

/** A follower that copies at a limited rate has the beginning of a batch; real ones copy whole ones. */
function cutAt(batch: RecordBatch, end: number): Buffer {
  const records = [...recordsOf(batch)].filter(({ offset }) => offset < end)
  return encodeBatch({ ...batch, records, lastOffset: end - 1 })
}

function compressionOf(setting: string | undefined): Compression {
  return setting === 'gzip' || setting === 'snappy' || setting === 'lz4' || setting === 'zstd' ? setting : 'none'
}
