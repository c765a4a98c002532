import { createHash } from 'node:crypto'
import type { RecordBatch } from '../../records/batch.js'
import { MalformedBatchError } from '../../records/malformed-batch-error.js'
import { recordsOf } from '../../records/read-records.js'
import type { EpochHistory } from '../../recovery/planning/truncation.js'
import { byPlace, type Place, placeOf } from '../reading/transactions.js'
import type { RaisedEpochs } from './raised-epochs.js'

/** What a topic has already of what was saved. */
export interface Present {
  /** Where each was written last, by keyName; null: the topic is not compacted, keys do not matter. */
  readonly keys: ReadonlyMap<string, Place> | null
  /** By sentAs. */
  readonly batches: ReadonlySet<string>
  /** The leader's log; null: not known, or of another topic. */
  readonly log: EpochHistory | null
}

/** What was saved, to be looked for in a topic: by names that are short, whatever the records are. */
export interface Wanted {
  /** Where each was saved last, by keyName; null: they do not matter. */
  readonly keys: ReadonlyMap<string, Place> | null
  /** Where a batch was saved: at the same place it is the same batch, and was not sent again. */
  readonly batches: ReadonlyMap<string, Place>
  /** The same batches. */
  readonly raised: RaisedEpochs
}

export const NOTHING_PRESENT: Present = { keys: null, batches: new Set(), log: null }

const LONGEST_OWN_NAME = 32

/**
 * Whether the log has the very record that was written at this place, which no election has cut then. In an epoch one leader writes (KIP-101), so epoch and
 * offset name a record.
 */
export function holds({ epochs, logEndOffset }: EpochHistory, { epoch, offset }: Place): boolean {
  const index = epochs.findIndex((one) => one.epoch === epoch)
  const start = epochs[index]?.startOffset
  return start !== undefined && offset >= start && offset < (epochs[index + 1]?.startOffset ?? logEndOffset)
}

/** Where the last record of a log stands; null: it has none, or that one has no epoch. */
export function lastPlaceIn({ epochs, logEndOffset }: EpochHistory): Place | null {
  const last = epochs.findLast(({ startOffset }) => startOffset < logEndOffset)
  return last === undefined ? null : { epoch: last.epoch, offset: logEndOffset - 1 }
}

export function keyName(key: Buffer): string {
  // Prefixed, so that no short key is taken for the hash of a long one.
  if (key.length <= LONGEST_OWN_NAME) return `=${key.toString('latin1')}`
  return `#${createHash('sha256').update(key).digest('base64')}`
}

/** By keyName. What does not decode has none. */
export function keysIn(batch: RecordBatch): Set<string> {
  const keys = new Set<string>()
  try {
    for (const { key } of recordsOf(batch)) if (key !== null) keys.add(keyName(key))
  } catch (error) {
    if (!(error instanceof MalformedBatchError)) throw error
  }
  return keys
}

/**
 * What is the same where an idempotent producer has sent a batch again after its leader was lost (KIP-98): it comes to the next leader with the same
 * sequence, unless that leader refuses it (RaisedEpochs). Null: its producer is not idempotent, nothing can be concluded. Compaction changes none of it.
 */
export function sentAs({ producer, baseOffset, lastOffset, baseTimestamp, timestampType }: RecordBatch): string | null {
  if (producer === null || producer.baseSequence < 0) return null
  const time = timestampType === 'create' ? baseTimestamp : ''
  return `${producer.id}/${producer.epoch}/${producer.baseSequence}/${lastOffset - baseOffset}/${time}`
}

/**
 * Which of the saved keys and batches a log holds.
 * @param own what this program has produced to it itself does not count
 */
export async function presentIn(
  log: AsyncIterable<readonly RecordBatch[]>,
  saved: Wanted,
  own: bigint | null,
): Promise<Omit<Present, 'log'>> {
  const keys = new Map<string, Place>()
  const batches = new Set<string>()
  for await (const some of log) {
    for (const batch of some) {
      if (batch.isControl || (own !== null && batch.producer?.id === own)) continue
      const sent = sentAs(batch)
      const place = sent === null ? undefined : saved.batches.get(sent)
      if (sent !== null && place !== undefined && byPlace(place, placeOf(batch)) !== 0) batches.add(sent)
      for (const before of saved.raised.sentBefore(batch)) batches.add(before)
      if (saved.keys === null) continue
      for (const key of keysIn(batch)) if (saved.keys.has(key)) keys.set(key, placeOf(batch))
    }
  }
  return { keys: saved.keys === null ? null : keys, batches }
}
