import { createHash } from 'node:crypto'
import { crc32 } from 'node:zlib'
import { type LostRange, mergeRanges, within } from '../../kafka/replication/ranges.js'
import type { Place, Span } from '../reading/places.js'
import { COPY_EPOCH, type ProducerId } from './sent-batch.js'

/**
 * Each batch of copies has a producer id of its own, which says from which offsets its records were saved. The records
 * stay unchanged, and neither replication nor compaction touches that id. It does two jobs.
 *
 * Any machine can see what was replayed. Contents alone prove nothing, since offsets 0-9 and 10-19 of a topic of
 * heartbeats can be equal byte for byte.
 *
 * Two replays that send the same batch at the same moment are one producer to the leader, which stores it once (KIP-98).
 *
 * Brokers accept any id from a producer without transactions. They count their own up from 0, and never reach these.
 * The 63 bits are a 1, the position of the first origin, the distance to the last one, and a hash.
 */
export interface Label {
  /** The position of the first origin. */
  readonly start: number
  /** The number of offsets from the first origin to the last, with both. */
  readonly length: number
}

const [POSITION_BITS, LENGTH_BITS, HASH_BITS] = [28, 18, 16]
const POSITIONS = 2 ** POSITION_BITS
const FIRST_ID = 1n << 62n

/** The origins of one batch lie within so many offsets of one leader epoch. */
export const MAX_LABEL_LENGTH = 2 ** LENGTH_BITS

/** Places are too wide for a label, so each leader epoch of a saved partition begins somewhere on a ring of positions. */
export function positionOf(savedPartition: string, { epoch, offset }: Place): number {
  return (crc32(`${savedPartition}/${epoch}`) + offset) % POSITIONS
}

/** How far a position lies behind the start of a label. The label covers it if that is below its length. */
export function distanceFrom({ start }: Label, position: number): number {
  return (position - start + POSITIONS) % POSITIONS
}

/** The position so many offsets further. */
export function advance(position: number, offsets: number): number {
  return (position + offsets) % POSITIONS
}

/**
 * @param origins ascending, and within MAX_LABEL_LENGTH
 * @param occasion tells the batch from an earlier one with the same records, for which the leader would take it
 */
export function labelledProducer(savedPartition: string, origins: readonly Span[], occasion: string): ProducerId {
  const [first, last] = [origins[0], origins.at(-1)]
  if (first === undefined || last === undefined) throw new RangeError('a batch needs a record')
  const start = positionOf(savedPartition, { epoch: first.epoch, offset: first.from })
  const hash = createHash('sha256')
    .update(JSON.stringify([occasion, origins]))
    .digest()
    .readUInt16BE()
  const label = BigInt(start * MAX_LABEL_LENGTH + last.to - first.from)
  return { id: FIRST_ID + (label << BigInt(HASH_BITS)) + BigInt(hash), epoch: COPY_EPOCH }
}

/** Null: the batch is no copy, or a release without labels has sent it. */
export function labelOf({ producer }: { readonly producer: ProducerId | null }): Label | null {
  if (producer?.epoch !== COPY_EPOCH || producer.id < FIRST_ID) return null
  const label = Number((producer.id - FIRST_ID) >> BigInt(HASH_BITS))
  return { start: Math.floor(label / MAX_LABEL_LENGTH), length: (label % MAX_LABEL_LENGTH) + 1 }
}

/**
 * The parts of `ranges` that the labels of these producers cover. No record is compared, so the label of another leader
 * epoch can match by chance, for one in 268 pairs of ranges with a million offsets together. That is good enough for a
 * summary, and never a reason to leave a record unsaved or unsent.
 */
export function rangesLabelledBy(
  producers: readonly ProducerId[],
  savedPartition: string,
  ranges: readonly LostRange[],
): LostRange[] {
  const labels = producers.flatMap((producer) => labelOf({ producer }) ?? [])
  const covered = ranges.flatMap((range) => {
    if (range.epoch === null) return []
    const position = positionOf(savedPartition, { epoch: range.epoch, offset: range.from })
    return labels.flatMap((label) => {
      // On the ring, a label begins both before the range and behind its first offset.
      const before = range.from - distanceFrom(label, position)
      return [before, before + POSITIONS].flatMap((from) => within([range], from, from + label.length))
    })
  })
  return mergeRanges(covered)
}
