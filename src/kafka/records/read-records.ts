import type { KafkaRecord, RecordBatch } from './batch.js'
import { decompressed } from './decompress.js'
import { encodeBatch } from './encode-batch.js'
import { AT } from './layout.js'
import { parsed } from './read-batches.js'
import { StoredRecord } from './stored-record.js'
import { RecordReader } from './varint.js'

/**
 * Yields a batch's records one by one, so that many small ones are never in memory together. Keys and values are views
 * on the decompressed batch, so copy any that are kept for long.
 * @throws MalformedBatchError during the iteration
 */
export function* recordsOf(batch: RecordBatch): Generator<KafkaRecord, void, undefined> {
  const next = recordCursor(batch)
  for (let index = 0; index < batch.records; index++) yield next().decoded()
}

/** Returns a function that reads the next record. @throws MalformedBatchError, and so does that function */
export function recordCursor(batch: RecordBatch): () => StoredRecord {
  const reader = new RecordReader(decompressed(batch.compression, batch.bytes.subarray(AT.records)))
  const baseTimestamp = Number(batch.bytes.readBigInt64BE(AT.baseTimestamp))
  return () => new StoredRecord(reader, batch, baseTimestamp)
}

/** A record as it would be read from a batch of its own. */
export function storedRecord(record: KafkaRecord): StoredRecord {
  return recordCursor(parsed(encodeBatch({ records: [record] }), 0))()
}
