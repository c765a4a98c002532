import type { RecordBatch } from './batch.js'
import { crc32c } from './crc32c.js'
import { AT, ATTRIBUTE, COMPRESSIONS, LENGTH_END } from './layout.js'
import { MalformedBatchError } from './malformed-batch-error.js'

const MAGIC = 2

/**
 * Yields the complete batches of a fetch response or a segment, as views on `bytes`. An incomplete batch at the end is
 * skipped, so the caller continues after the last one yielded. Checksums are not verified; see `isIntact`.
 * @throws MalformedBatchError at the first invalid batch, after yielding those before it
 */
export function* batchesIn(bytes: Buffer): Generator<RecordBatch, void, undefined> {
  for (let at = 0; ;) {
    const size = batchSize(bytes, at)
    if (size === null || at + size > bytes.length) return
    yield parsed(bytes.subarray(at, at + size), at)
    at += size
  }
}

/**
 * Returns the size in bytes that the batch at `at` declares, or null if too little of its header is present.
 * @throws MalformedBatchError for an impossible length or an unsupported format
 */
function batchSize(bytes: Buffer, at = 0): number | null {
  // A message of magic 0 or 1 has its magic at the same place.
  if (at + AT.magic >= bytes.length) return null
  const magic = bytes.readInt8(at + AT.magic)
  const size = LENGTH_END + bytes.readInt32BE(at + AT.length)
  if ((magic === 0 || magic === 1) && size > LENGTH_END) {
    throw new MalformedBatchError('oldFormat', `messages of format ${magic} (before Kafka 0.11) at byte ${at}`)
  }
  if (magic !== MAGIC || size < AT.records) {
    throw new MalformedBatchError('broken', `no record batch at byte ${at}: length ${size}, format ${magic}`)
  }
  return size
}

/** Verifies the batch's CRC-32C. It covers everything after the CRC field, so not the base offset or leader epoch. */
export function isIntact({ bytes }: RecordBatch): boolean {
  return crc32c(bytes.subarray(AT.attributes)) === bytes.readUInt32BE(AT.crc)
}

/**
 * Parses a batch's header.
 * @param at the batch's position in its file or response, for messages
 * @throws MalformedBatchError
 */
export function parsed(bytes: Buffer, at: number): RecordBatch {
  const attributes = bytes.readInt16BE(AT.attributes)
  const compression = COMPRESSIONS[attributes & ATTRIBUTE.compression]
  const baseOffset = Number(bytes.readBigInt64BE(AT.baseOffset))
  const lastOffset = baseOffset + bytes.readInt32BE(AT.lastOffsetDelta)
  const records = bytes.readInt32BE(AT.recordCount)
  const offsetsFit = baseOffset >= 0 && lastOffset >= baseOffset && lastOffset <= Number.MAX_SAFE_INTEGER
  if (compression === undefined || !offsetsFit || records < 0) {
    throw new MalformedBatchError(
      'broken',
      `the record batch at byte ${at} has an impossible header: offsets ${baseOffset} to ${lastOffset}, ${records} records, attributes ${attributes}`,
    )
  }
  const producerId = bytes.readBigInt64BE(AT.producerId)
  return {
    bytes,
    baseOffset,
    lastOffset,
    leaderEpoch: bytes.readInt32BE(AT.leaderEpoch),
    compression,
    timestampType: (attributes & ATTRIBUTE.appendTime) === 0 ? 'create' : 'append',
    baseTimestamp: (attributes & ATTRIBUTE.deleteHorizon) === 0 ? timestampAt(bytes, AT.baseTimestamp) : null,
    maxTimestamp: timestampAt(bytes, AT.maxTimestamp),
    producer:
      producerId < 0n
        ? null
        : {
            id: producerId,
            epoch: bytes.readInt16BE(AT.producerEpoch),
            baseSequence: bytes.readInt32BE(AT.baseSequence),
          },
    isTransactional: (attributes & ATTRIBUTE.transactional) !== 0,
    isControl: (attributes & ATTRIBUTE.control) !== 0,
    records,
  }
}

function timestampAt(bytes: Buffer, at: number): number | null {
  const time = Number(bytes.readBigInt64BE(at))
  return time < 0 ? null : time
}
