import type { RecordBatch } from '../../kafka/records/batch.js'
import { countBefore } from '../../lib/groups.js'

/**
 * A record's identity within its partition. An epoch has only one leader, so no two records share a place (KIP-101).
 */
export interface Place {
  readonly epoch: number
  readonly offset: number
}

/** Consecutive offsets of one leader epoch; both ends are inclusive. */
export interface Span {
  readonly epoch: number
  readonly from: number
  readonly to: number
}

export function placeOf({ leaderEpoch, baseOffset }: Pick<RecordBatch, 'leaderEpoch' | 'baseOffset'>): Place {
  return { epoch: leaderEpoch, offset: baseOffset }
}

export function spanOf(batch: Pick<RecordBatch, 'leaderEpoch' | 'baseOffset' | 'lastOffset'>): Span {
  return { epoch: batch.leaderEpoch, from: batch.baseOffset, to: batch.lastOffset }
}

/** A place as the key of a map. */
export function placeName({ epoch, offset }: Place): string {
  return `${epoch}/${offset}`
}

/** Orders places by the time of writing, across all replicas of a partition. */
export function byPlace(a: Place, b: Place): number {
  return a.epoch - b.epoch || a.offset - b.offset
}

/** Run-length encodes places and keeps their order. */
export function toSpans(places: Iterable<Place>): Span[] {
  const spans: { epoch: number; from: number; to: number }[] = []
  for (const { epoch, offset } of places) {
    const last = spans.at(-1)
    if (last?.epoch === epoch && last.to + 1 === offset) last.to = offset
    else spans.push({ epoch, from: offset, to: offset })
  }
  return spans
}

export function toPlaces(spans: Iterable<Span>): Place[] {
  const places: Place[] = []
  for (const { epoch, from, to } of spans)
    for (let offset = from; offset <= to; offset += 1) places.push({ epoch, offset })
  return places
}

export function sizeOf(spans: Iterable<Span>): number {
  let size = 0
  for (const { from, to } of spans) size += to - from + 1
  return size
}

export { countBefore }

/** A set of places. Its memory grows with the number of gaps, not with the number of records. */
export class PlaceSet {
  private readonly sorted: Span[] = []

  constructor(spans: readonly Span[] = []) {
    for (const span of spans.toSorted((a, b) => a.epoch - b.epoch || a.from - b.from)) this.addSpan(span)
  }

  /** Ascending; adjacent spans are merged. */
  get spans(): readonly Span[] {
    return this.sorted
  }

  add({ epoch, offset }: Place): void {
    this.addSpan({ epoch, from: offset, to: offset })
  }

  addSpan({ epoch, from, to }: Span): void {
    const merged = { epoch, from, to }
    const first = this.indexOf(epoch, from - 1)
    let end = first
    for (let next = this.sorted[end]; next?.epoch === epoch && next.from <= to + 1; next = this.sorted[++end]) {
      merged.from = Math.min(merged.from, next.from)
      merged.to = Math.max(merged.to, next.to)
    }
    this.sorted.splice(first, end - first, merged)
  }

  has({ epoch, offset }: Place): boolean {
    if (this.sorted.length === 0) return false
    const span = this.sorted[this.indexOf(epoch, offset)]
    return span?.epoch === epoch && span.from <= offset
  }

  /**
   * Whether the set holds a gapless log from `start` to `end`. A later epoch can branch off anywhere after `start`.
   * Example: with 0-20 of epoch 1 and 15-30 of epoch 2, offset 10 of epoch 1 connects to 30 of epoch 2, and 18 does
   * not.
   */
  connects(start: Place, end: Place): boolean {
    if (!this.has(start) || !this.has(end)) return false
    const [first, ...later] = this.sorted.slice(
      this.indexOf(start.epoch, start.offset),
      this.indexOf(end.epoch, end.offset) + 1,
    )
    if (first === undefined) return false
    const reached: Span[] = [{ ...first, from: start.offset }]
    for (const span of later) {
      if (reached.some(({ epoch, from, to }) => epoch < span.epoch && from < span.from && span.from <= to + 1)) {
        reached.push(span)
      }
    }
    return later.length === 0 || reached.at(-1) === later.at(-1)
  }

  /** The index of the first span that ends at this place or later. */
  private indexOf(epoch: number, offset: number): number {
    return countBefore(this.sorted, (span) => span.epoch < epoch || (span.epoch === epoch && span.to < offset))
  }
}
