import type { Compression, KafkaRecord, RecordBatch } from './batch.js'
import { compressed } from './compress.js'
import { copyBytes, viewOf } from './copy-bytes.js'
import { crc32c } from './crc32c.js'
import { AT, ATTRIBUTE, COMPRESSIONS, LENGTH_END } from './layout.js'
import { ReusedBuffer } from './reused-buffer.js'
import type { StoredRecord } from './stored-record.js'
import { varintSize, writeVarint } from './varint.js'

export interface NewBatch {
  /** In ascending offset order. Gaps stand for compaction. A batch for Produce starts at 0 and has no gaps. */
  readonly records: readonly KafkaRecord[]
  /** Defaults to the first record's offset. */
  readonly baseOffset?: number
  /** Defaults to the last record's offset. */
  readonly lastOffset?: number
  /** Defaults to -1, as producers send it. The leader fills in its own epoch. */
  readonly leaderEpoch?: number
  readonly compression?: Compression
  readonly timestampType?: RecordBatch['timestampType']
  readonly producer?: RecordBatch['producer']
  readonly isTransactional?: boolean
  readonly isControl?: boolean
}

interface BatchHead extends Omit<NewBatch, 'records'> {
  readonly records: readonly Pick<KafkaRecord, 'timestamp'>[]
  readonly baseOffset: number
  readonly lastOffset: number
}

/** The most bytes before a record's key: its length, its attributes, and the deltas of timestamp and offset. */
const RECORD_HEAD_BYTES = 5 + 1 + 10 + 5

/** Encodes a complete batch, with its checksum, in the format of log segments and Produce requests. */
export function encodeBatch(batch: NewBatch): Buffer {
  const baseOffset = batch.baseOffset ?? batch.records[0]?.offset ?? 0
  const lastOffset = batch.lastOffset ?? batch.records.at(-1)?.offset ?? baseOffset
  const encoded = encodeRecords(batch.records, baseOffset, batch.records[0]?.timestamp ?? -1)
  return sealBatch(framed({ ...batch, baseOffset, lastOffset }, encoded), batch.producer ?? null)
}

/** The uncompressed records of a draft, until `framed` has copied them. */
const draftRecords = new ReusedBuffer()

/** Builds a batch from records of other batches, with offsets from 0. `sealBatch` adds its producer and checksum. */
export function draftBatch(records: readonly StoredRecord[], compression: Compression): Buffer {
  const baseTimestamp = records[0]?.timestamp ?? -1
  const encoded = draftRecords.of(records.reduce((sum, { start, end }) => sum + RECORD_HEAD_BYTES + end - start, 0))
  const output = viewOf(encoded)
  let [source, input]: [Buffer, DataView] = [encoded, output]
  let at = 0
  let offset = 0
  for (const { timestamp, bytes, start, end } of records) {
    if (bytes !== source) [source, input] = [bytes, viewOf(bytes)]
    const delta = (timestamp ?? -1) - baseTimestamp
    at = writeVarint(encoded, at, 1 + varintSize(delta) + varintSize(offset) + end - start)
    encoded[at++] = 0
    at = writeVarint(encoded, writeVarint(encoded, at, delta), offset++)
    at = copyBytes(input, start, end - start, output, at)
  }
  return framed({ records, compression, baseOffset: 0, lastOffset: offset - 1 }, encoded.subarray(0, at))
}

/** Writes the producer and the checksum into a draft, in place. */
export function sealBatch(draft: Buffer, producer: RecordBatch['producer']): Buffer {
  draft.writeBigInt64BE(producer?.id ?? -1n, AT.producerId)
  draft.writeInt16BE(producer?.epoch ?? -1, AT.producerEpoch)
  draft.writeInt32BE(producer?.baseSequence ?? -1, AT.baseSequence)
  draft.writeUInt32BE(crc32c(draft.subarray(AT.attributes)), AT.crc)
  return draft
}

/** Compresses the encoded records, and puts the header before them. */
function framed(batch: BatchHead, encoded: Buffer): Buffer {
  const { records, baseOffset, lastOffset, compression = 'none' } = batch
  const baseTimestamp = records[0]?.timestamp ?? -1
  const maxTimestamp = records.reduce((max, { timestamp }) => Math.max(max, timestamp ?? -1), -1)
  const body = compressed(compression, encoded)
  const bytes = Buffer.allocUnsafe(AT.records + body.length)
  bytes.writeBigInt64BE(BigInt(baseOffset), AT.baseOffset)
  bytes.writeInt32BE(bytes.length - LENGTH_END, AT.length)
  bytes.writeInt32BE(batch.leaderEpoch ?? -1, AT.leaderEpoch)
  bytes.writeInt8(2, AT.magic)
  bytes.writeInt16BE(attributesOf(batch), AT.attributes)
  bytes.writeInt32BE(lastOffset - baseOffset, AT.lastOffsetDelta)
  bytes.writeBigInt64BE(BigInt(baseTimestamp), AT.baseTimestamp)
  bytes.writeBigInt64BE(BigInt(maxTimestamp), AT.maxTimestamp)
  bytes.writeInt32BE(records.length, AT.recordCount)
  body.copy(bytes, AT.records)
  return bytes
}

function attributesOf({ compression = 'none', timestampType, isTransactional, isControl }: BatchHead): number {
  return (
    COMPRESSIONS.indexOf(compression) |
    (timestampType === 'append' ? ATTRIBUTE.appendTime : 0) |
    (isTransactional === true ? ATTRIBUTE.transactional : 0) |
    (isControl === true ? ATTRIBUTE.control : 0)
  )
}

function encodeRecords(records: readonly KafkaRecord[], baseOffset: number, baseTimestamp: number): Buffer {
  const parts = records.map((record) => {
    const deltas = [(record.timestamp ?? -1) - baseTimestamp, record.offset - baseOffset] as const
    return { record, deltas, headers: record.headers.map(({ key, value }) => ({ key: Buffer.from(key), value })) }
  })
  const sizes = parts.map(({ record, deltas, headers }) => {
    let size = 1 + varintSize(deltas[0]) + varintSize(deltas[1]) + varintSize(headers.length)
    size += bytesSize(record.key) + bytesSize(record.value)
    for (const { key, value } of headers) size += bytesSize(key) + bytesSize(value)
    return size
  })
  const bytes = Buffer.allocUnsafe(sizes.reduce((sum, size) => sum + varintSize(size) + size, 0))
  let at = 0
  for (const [index, { record, deltas, headers }] of parts.entries()) {
    at = writeVarint(bytes, at, sizes[index] ?? 0)
    at = bytes.writeUInt8(0, at)
    at = writeVarint(bytes, at, deltas[0])
    at = writeVarint(bytes, at, deltas[1])
    at = writeBytes(bytes, at, record.key)
    at = writeBytes(bytes, at, record.value)
    at = writeVarint(bytes, at, headers.length)
    for (const { key, value } of headers) at = writeBytes(bytes, writeBytes(bytes, at, key), value)
  }
  return bytes
}

function bytesSize(value: Buffer | null): number {
  return value === null ? varintSize(-1) : varintSize(value.length) + value.length
}

function writeBytes(bytes: Buffer, at: number, value: Buffer | null): number {
  if (value === null) return writeVarint(bytes, at, -1)
  const start = writeVarint(bytes, at, value.length)
  return start + value.copy(bytes, start)
}
