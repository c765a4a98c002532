import { createHash } from 'node:crypto'
import { crc32 } from 'node:zlib'
import { commonRanges, mergeRanges, type OffsetRange, withoutRanges } from '../../kafka/replication/ranges.js'
import type { Place, Span } from '../reading/places.js'
import { COPY_EPOCH, type ProducerId } from './sent-batch.js'

/**
 * A label is the producer id of a replayed batch. Each batch gets its own, which encodes the offsets from which its
 * records were saved (their origins). The records stay unchanged, and neither replication nor compaction changes the
 * id. It has two purposes:
 *
 * - Any machine can see what was replayed. Contents alone prove nothing, since offsets 0-9 and 10-19 of a topic of
 *   heartbeats can be equal byte for byte.
 * - Two replays that send the same batch at once look like one producer, so the leader stores it once (KIP-98).
 *
 * Brokers accept any id from a non-transactional producer. The ids that they assign count up from 0, and never reach
 * these. The 63 bits are a 1, the position of the first origin, the distance to the last one, and a hash.
 */
export interface Label {
  /** The position of the first origin. */
  readonly start: number
  /** The number of offsets from the first origin to the last, inclusive. */
  readonly length: number
}

const [POSITION_BITS, LENGTH_BITS, HASH_BITS] = [28, 18, 16]
const POSITIONS = 2 ** POSITION_BITS
const FIRST_ID = 1n << 62n

/** The origins of one batch must lie within this many offsets of one leader epoch. */
export const MAX_LABEL_LENGTH = 2 ** LENGTH_BITS

/**
 * Maps a place (a leader epoch and an offset) to a position of 28 bits, since an epoch and an offset do not fit into a
 * label. Positions form a ring, on which each leader epoch of a saved partition starts at a point given by a hash.
 */
export function positionOf(savedPartition: string, { epoch, offset }: Place): number {
  return (crc32(`${savedPartition}/${epoch}`) + offset) % POSITIONS
}

/** How far a position lies after the start of a label. The label covers it if that is less than its length. */
export function distanceFrom({ start }: Label, position: number): number {
  return (position - start + POSITIONS) % POSITIONS
}

/** The position this many offsets further along the ring. */
export function advance(position: number, offsets: number): number {
  return (position + offsets) % POSITIONS
}

/**
 * Returns the producer id that labels a batch with these origins. `leaderEpoch` and `sendings` go into the hash, so
 * that the leader does not take a deliberate repetition for a duplicate.
 * @param origins ascending, and within MAX_LABEL_LENGTH
 * @param leaderEpoch the present leader epoch of the partition that receives the batch
 * @param sendings how often these records were sent in that epoch before
 */
export function labelledProducer(
  savedPartition: string,
  origins: readonly Span[],
  leaderEpoch: number,
  sendings: number,
): ProducerId {
  const [first, last] = [origins[0], origins.at(-1)]
  if (first === undefined || last === undefined) throw new RangeError('a batch needs a record')
  const start = positionOf(savedPartition, { epoch: first.epoch, offset: first.from })
  const hash = createHash('sha256')
    .update(JSON.stringify([leaderEpoch, sendings, origins.map(({ epoch, from, to }) => [epoch, from, to])]))
    .digest()
    .readUInt16BE()
  const label = BigInt(start * MAX_LABEL_LENGTH + last.to - first.from)
  return { id: FIRST_ID + (label << BigInt(HASH_BITS)) + BigInt(hash), epoch: COPY_EPOCH }
}

/** Decodes a batch's label. Returns null if the batch was not replayed, or a release without labels sent it. */
export function labelOf({ producer }: { readonly producer: ProducerId | null }): Label | null {
  if (producer?.epoch !== COPY_EPOCH || producer.id < FIRST_ID) return null
  const label = Number((producer.id - FIRST_ID) >> BigInt(HASH_BITS))
  return { start: Math.floor(label / MAX_LABEL_LENGTH), length: (label % MAX_LABEL_LENGTH) + 1 }
}

/** A label is confirmed only if its batch was sent in one of this many latest leader epochs. */
const CONFIRMED_EPOCHS = 8

/**
 * Returns the parts of `ranges` that have been replayed, judging only by the producer ids that a leader reports.
 *
 * A matching position proves nothing, because two leader epochs can share positions: for ranges of a million offsets in
 * total, that happens once in 268 cases. So a label counts only if the offsets at its position give the same producer
 * id, hash included. A batch whose origins have gaps fails that test, and is left out.
 * @param leaderEpoch the partition's present one
 * @param own the offsets that this machine has replayed. A label that lies within them is skipped.
 */
export function rangesLabelledBy(
  producers: readonly ProducerId[],
  { name, leaderEpoch }: { readonly name: string; readonly leaderEpoch: number },
  ranges: readonly OffsetRange[],
  own: readonly OffsetRange[],
): OffsetRange[] {
  const sentIn = Array.from({ length: CONFIRMED_EPOCHS }, (_, age) => leaderEpoch - age)
  const confirmed = producers.flatMap((producer) => {
    const label = labelOf({ producer })
    if (label === null || spansAt(label, name, own).some((span) => withoutRanges([span], own).length === 0)) return []
    return spansAt(label, name, ranges).filter((span) =>
      sentIn.some((epoch) => epoch > span.epoch && labelledProducer(name, [span], epoch, 0).id === producer.id),
    )
  })
  return mergeRanges(commonRanges(ranges, mergeRanges(confirmed)))
}

/** The offsets that a label stands for if it is of the leader epoch of one of `ranges`, and overlaps that range. */
function spansAt(label: Label, savedPartition: string, ranges: readonly OffsetRange[]): Span[] {
  return ranges.flatMap(({ epoch, from: offset, to }) => {
    if (epoch === null) return []
    // Positions wrap around, so try the label's start both before and after the range's first offset.
    const before = offset - distanceFrom(label, positionOf(savedPartition, { epoch, offset }))
    return [before, before + POSITIONS]
      .map((from) => ({ epoch, from, to: from + label.length - 1 }))
      .filter((span) => span.from <= to && span.to >= offset)
  })
}
