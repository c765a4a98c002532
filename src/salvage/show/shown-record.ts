import type { KafkaRecord, RecordBatch } from '../../kafka/records/batch.js'
import { type InternalRecord, internalRecord } from '../../kafka/records/internal-record.js'
import { MalformedBatchError } from '../../kafka/records/malformed-batch-error.js'
import { recordsOf } from '../../kafka/records/read-records.js'
import type { OffsetRange } from '../../kafka/replication/ranges.js'
import { type ControlKind, controlKind, type TransactionOutcome } from '../reading/transactions.js'

/** A record, with the facts from its batch's header. */
export interface ShownRecord extends KafkaRecord {
  readonly kind: 'record'
  /** The leader epoch in which it was written. */
  readonly epoch: number
  /** Null if the record is not transactional. `unknown` if the markers after it were not read. */
  readonly transaction: TransactionOutcome | 'unknown' | null
  /** The decoded record of an internal topic. Null if it cannot be decoded, so that the raw key and value are shown. */
  readonly internal: InternalRecord | null
}

/** A control record: it ends a transaction. */
interface ShownMarker {
  readonly kind: 'marker'
  readonly offset: number
  readonly epoch: number
  readonly timestamp: number | null
  readonly marks: ControlKind
}

/** The rest of a batch whose records cannot be decoded. Its checksum is right, so the producer wrote it that way. */
interface ShownUnreadable {
  readonly kind: 'unreadable'
  readonly offset: number
  /** Inclusive. */
  readonly lastOffset: number
  readonly epoch: number
  readonly timestamp: number | null
  /** Why the records cannot be decoded, in one line. */
  readonly reason: string
}

export type ShownEntry = ShownRecord | ShownMarker | ShownUnreadable

/** Offsets, both inclusive. */
export type OffsetSpan = Pick<OffsetRange, 'from' | 'to'>

/** Yields the entries of a batch that lie within these ranges. */
export function* shownIn(
  topic: string,
  batch: RecordBatch,
  ranges: readonly OffsetSpan[],
  transaction: ShownRecord['transaction'],
): Generator<ShownEntry, void, undefined> {
  const { baseOffset, lastOffset, leaderEpoch: epoch } = batch
  const inside = (offset: number) => ranges.some(({ from, to }) => from <= offset && offset <= to)
  if (!ranges.some(({ from, to }) => from <= lastOffset && baseOffset <= to)) return
  if (batch.isControl) {
    yield { kind: 'marker', offset: baseOffset, epoch, timestamp: batch.maxTimestamp, marks: controlKind(batch) }
    return
  }
  let next = baseOffset
  try {
    for (const record of recordsOf(batch)) {
      next = record.offset + 1
      if (!inside(record.offset)) continue
      const internal = internalRecord(topic, record.key, record.value)
      yield { kind: 'record', ...record, epoch, transaction, internal }
    }
  } catch (error) {
    if (!(error instanceof MalformedBatchError)) throw error
    const { maxTimestamp: timestamp } = batch
    yield { kind: 'unreadable', offset: next, lastOffset, epoch, timestamp, reason: error.message }
  }
}
