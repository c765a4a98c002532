import { z } from 'zod'
import { COMPRESSIONS } from '../../kafka/records/layout.js'
import { storedRecord } from '../../kafka/records/read-records.js'
import type { ChosenRecord } from './chosen-record.js'
import { placeSchema, producerIdSchema } from './sent-batch.js'

// What the journal stores about races in a compacted topic. An application can write a key between a replay's last read
// of the log and its next batch. Those offsets are the batch's race window. The older, replayed value then covers the
// newer one, which compaction may remove. So the newer record is kept in the journal until it is written again.

/** How far the leader's log had been read when the records of a batch were last compared with it. */
export const comparisonSchema = z.object({
  end: placeSchema,
  /** Every record from `end` on was written after this time, in milliseconds since 1970. */
  atMs: z.number(),
  /** Whether the batch deletes a key. */
  hasTombstones: z.boolean(),
})
export type Comparison = z.output<typeof comparisonSchema>

const base64 = z.string()

/** An application's record that a replayed one has covered. */
const keptSchema = z.object({
  origin: placeSchema,
  /** The transaction that held the record, and a time at which it was still open. Null if the record is committed. */
  open: z.object({ producerId: producerIdSchema, atMs: z.number() }).nullable(),
  compression: z.enum(COMPRESSIONS),
  timestamp: z.number().nullable(),
  key: base64,
  value: base64.nullable(),
  headers: z.array(z.object({ key: z.string(), value: base64.nullable() })),
})
export type KeptValue = z.output<typeof keptSchema>

const spans = z.array(z.object({ epoch: z.int(), from: z.int(), to: z.int() }))

/** What reading the leader's log has shown. Facts only accumulate, so journals can be merged in any order. */
export const raceFactsSchema = z.object({
  kept: z.array(keptSchema),
  /** Kept records that were written again, superseded or aborted. */
  settled: spans,
  /** Offsets that may have held a newer value which cannot be restored. */
  unverified: spans,
  /** Race windows, by their id, whose covered records are all either kept or unverified. */
  closed: z.array(z.string()),
})
export type RaceFacts = z.output<typeof raceFactsSchema>

export function keptValue({ record, origin, compression }: ChosenRecord, open: KeptValue['open']): KeptValue {
  const text = (bytes: Buffer | null): string | null => bytes?.toString('base64') ?? null
  const decoded = record.decoded()
  const headers = decoded.headers.map(({ key, value }) => ({ key, value: text(value) }))
  const { timestamp, key, value } = decoded
  return { origin, open, compression, timestamp, key: text(key) ?? '', value: text(value), headers }
}

export function keptRecord({ origin, compression, timestamp, ...kept }: KeptValue): ChosenRecord {
  const bytes = (text: string | null): Buffer | null => (text === null ? null : Buffer.from(text, 'base64'))
  const headers = kept.headers.map(({ key, value }) => ({ key, value: bytes(value) }))
  const record = { offset: origin.offset, timestamp, key: bytes(kept.key), value: bytes(kept.value), headers }
  return { record: storedRecord(record), origin, compression }
}
