import { encodeMetadataRecord, snapshotHeader } from '../../kafka/protocol/metadata-log/record-frame.js'
import type { MetadataRecord } from '../../kafka/protocol/metadata-log/record-schemas.js'
import type { KafkaRecord } from '../../kafka/records/batch.js'
import { encodeBatch } from '../../kafka/records/encode-batch.js'
import type { MetadataLog } from './metadata-log.js'

/** The epoch of every batch and snapshot: simulated controllers never write diverging logs. */
export const EPOCH = 1
const RECORDS_PER_BATCH = 1_000

/** Encodes metadata records as batches. A batch has one append time, so a new timestamp starts a new batch. */
export function* batchesOf(
  entries: Iterable<{ at: number; record: MetadataRecord }>,
  firstOffset: number,
): Generator<Buffer> {
  let records: KafkaRecord[] = []
  let offset = firstOffset
  for (const { at, record } of entries) {
    const timestamp = Math.floor(at)
    if (records.length === RECORDS_PER_BATCH || (records[0] !== undefined && records[0].timestamp !== timestamp)) {
      yield encodeBatch({ records, leaderEpoch: EPOCH })
      records = []
    }
    records.push({ offset: offset++, timestamp, key: null, value: encodeMetadataRecord(record), headers: [] })
  }
  if (records.length > 0) yield encodeBatch({ records, leaderEpoch: EPOCH })
}

const encoded = new WeakMap<MetadataLog, { readonly endOffset: number; readonly bytes: Buffer }>()

/** Encodes the newest snapshot. The footer is omitted, because a client that fetches the snapshot does not need it. */
export function snapshotBytes(log: MetadataLog): Buffer {
  const known = encoded.get(log)
  if (known?.endOffset === log.start) return known.bytes
  const { at, records } = log.read().snapshot
  function* entries(): Generator<{ at: number; record: MetadataRecord }> {
    for (const record of records) yield { at, record }
  }
  const header = { offset: 0, timestamp: Math.floor(at), ...snapshotHeader(Math.floor(at)), headers: [] }
  const bytes = Buffer.concat([
    encodeBatch({ records: [header], leaderEpoch: EPOCH, isControl: true }),
    ...batchesOf(entries(), 1),
  ])
  encoded.set(log, { endOffset: log.start, bytes })
  return bytes
}
