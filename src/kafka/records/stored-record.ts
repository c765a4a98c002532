import type { KafkaRecord, RecordBatch, RecordHeader } from './batch.js'
import { MalformedBatchError } from './malformed-batch-error.js'
import { RecordReader } from './varint.js'

/**
 * A validated record that points into its decompressed batch. Producing saved records visits each one several times,
 * and creating buffers for keys and values would cost more than all the rest of that work.
 */
export class StoredRecord {
  // The fields are only declared, because defining them as undefined first makes each record slower to build.
  declare readonly offset: number
  declare readonly timestamp: number | null
  declare readonly isTombstone: boolean
  declare readonly headerCount: number
  /** The total length of key, value and headers, without their length prefixes. */
  declare readonly payloadBytes: number
  /** The key, value and headers lie between `start` and `end`. They can be copied unchanged into another batch. */
  declare readonly bytes: Buffer
  declare readonly start: number
  declare readonly end: number
  declare private readonly keyStart: number
  declare private readonly keyEnd: number
  declare private name: string | null | undefined

  /** Reads the next record. @throws MalformedBatchError */
  constructor(reader: RecordReader, batch: RecordBatch, baseTimestamp: number) {
    reader.enter(reader.varint())
    reader.skip(1) // attributes: none are in use
    const timestamp = baseTimestamp + reader.varint()
    this.timestamp = batch.timestampType === 'append' ? batch.maxTimestamp : timestamp < 0 ? null : timestamp
    this.offset = batch.baseOffset + reader.varint()
    if (this.offset < batch.baseOffset || this.offset > batch.lastOffset) {
      throw new MalformedBatchError('broken', `a record with offset ${this.offset} is outside of its batch`)
    }
    this.bytes = reader.bytes
    this.start = reader.position
    const keyBytes = skipNullable(reader)
    this.keyEnd = reader.position
    this.keyStart = this.keyEnd - (keyBytes ?? 0)
    this.name = keyBytes === null ? null : undefined
    const valueBytes = skipNullable(reader)
    this.isTombstone = valueBytes === null
    this.headerCount = reader.varint()
    this.payloadBytes = (keyBytes ?? 0) + (valueBytes ?? 0) + skipHeaders(reader, this.headerCount)
    this.end = reader.position
    reader.leave()
  }

  /** The whole key as a string, one character for each byte. */
  get keyName(): string | null {
    if (this.name === undefined) this.name = this.bytes.toString('latin1', this.keyStart, this.keyEnd)
    return this.name
  }

  /** Keys and values are views on the decompressed batch. */
  decoded(): KafkaRecord {
    const reader = new RecordReader(this.bytes)
    reader.skip(this.start)
    const [key, value] = [nullableBytes(reader), nullableBytes(reader)]
    const headers: RecordHeader[] = []
    for (let left = reader.varint(); left > 0; left--) {
      headers.push({ key: reader.view(reader.varint()).toString('utf8'), value: nullableBytes(reader) })
    }
    return { offset: this.offset, timestamp: this.timestamp, key, value, headers }
  }
}

function nullableBytes(reader: RecordReader): Buffer | null {
  const length = reader.varint()
  return length === -1 ? null : reader.view(length)
}

/** @returns the length of what was skipped */
function skipNullable(reader: RecordReader): number | null {
  const length = reader.varint()
  if (length === -1) return null
  reader.skip(length)
  return length
}

/** @returns the length of their keys and values */
function skipHeaders(reader: RecordReader, count: number): number {
  if (count < 0 || count > reader.remaining) {
    throw new MalformedBatchError('broken', `a record claims ${count} headers where ${reader.remaining} bytes are left`)
  }
  let bytes = 0
  for (let index = 0; index < count; index++) {
    const keyBytes = reader.varint()
    reader.skip(keyBytes)
    bytes += keyBytes + (skipNullable(reader) ?? 0)
  }
  return bytes
}
