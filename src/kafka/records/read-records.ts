import type { KafkaRecord, RecordBatch, RecordHeader } from './batch.js'
import { decompressed } from './decompress.js'
import { AT } from './layout.js'
import { MalformedBatchError } from './malformed-batch-error.js'
import { RecordReader } from './varint.js'

/**
 * The records of a batch, decompressed, one by one: so that many small ones need no memory for all. Keys and values are views on the decompressed
 * batch: copy what is kept long.
 * @throws MalformedBatchError while they are read
 */
export function* recordsOf(batch: RecordBatch): Generator<KafkaRecord, void, undefined> {
  const reader = new RecordReader(decompressed(batch.compression, batch.bytes.subarray(AT.records)))
  const baseTimestamp = Number(batch.bytes.readBigInt64BE(AT.baseTimestamp))
  for (let index = 0; index < batch.records; index++) {
    const record = new RecordReader(reader.view(reader.varint()))
    record.skip(1) // attributes: none are in use
    const timestamp = baseTimestamp + record.varint()
    const offset = batch.baseOffset + record.varint()
    if (offset < batch.baseOffset || offset > batch.lastOffset) {
      throw new MalformedBatchError('broken', `a record with offset ${offset} is outside of its batch`)
    }
    yield {
      offset,
      timestamp: batch.timestampType === 'append' ? batch.maxTimestamp : timestamp < 0 ? null : timestamp,
      key: nullableBytes(record),
      value: nullableBytes(record),
      headers: headersOf(record),
    }
  }
}

function nullableBytes(reader: RecordReader): Buffer | null {
  const length = reader.varint()
  return length === -1 ? null : reader.view(length)
}

function headersOf(reader: RecordReader): RecordHeader[] {
  const count = reader.varint()
  if (count < 0 || count > reader.remaining) {
    throw new MalformedBatchError('broken', `a record claims ${count} headers where ${reader.remaining} bytes are left`)
  }
  const headers: RecordHeader[] = []
  for (let index = 0; index < count; index++) {
    const key = reader.view(reader.varint()).toString('utf8')
    headers.push({ key, value: nullableBytes(reader) })
  }
  return headers
}
