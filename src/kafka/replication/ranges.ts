import { NONE } from '../../lib/shared-lists.js'

// Set operations on ranges of offsets. The same offset in two leader epochs stands for two different records.

/** The parts of `ranges` that no range of `others` has with the same epoch, in order. */
export function withoutRanges(ranges: readonly OffsetRange[], others: readonly OffsetRange[]): readonly OffsetRange[] {
  if (ranges.length === 0 || others.length === 0) return ranges
  const ascending = sortedBy(others, byStart)
  const left: OffsetRange[] = []
  for (const range of ranges) {
    const { from: first, to, epoch } = range
    let from = first
    for (const other of ascending) {
      if (other.epoch !== epoch || other.to < from || other.from > to) continue
      if (other.from > from) left.push({ from, to: other.from - 1, epoch })
      from = other.to + 1
    }
    if (from <= to) left.push(from === first ? range : { from, to, epoch })
  }
  return left
}

function byStart(a: OffsetRange, b: OffsetRange): number {
  return a.from - b.from
}

function byEpochAndStart(a: OffsetRange, b: OffsetRange): number {
  return (a.epoch ?? -1) - (b.epoch ?? -1) || a.from - b.from
}

/** Most lists are short and in order already, and even a sort of those takes longer than the work on them. */
function sortedBy(ranges: readonly OffsetRange[], order: typeof byStart): readonly OffsetRange[] {
  let previous: OffsetRange | undefined
  for (const range of ranges) {
    if (previous !== undefined && order(previous, range) > 0) return ranges.toSorted(order)
    previous = range
  }
  return ranges
}

/** The parts of `ranges` from offset `from` up to (not including) `end`. */
export function within(ranges: readonly OffsetRange[], from: number, end: number): OffsetRange[] {
  const parts: OffsetRange[] = []
  for (const range of ranges) {
    const first = Math.max(range.from, from)
    const last = Math.min(range.to, end - 1)
    if (first > last) continue
    parts.push(first === range.from && last === range.to ? range : { from: first, to: last, epoch: range.epoch })
  }
  return parts
}

/** The ranges that can be saved in one file, in which offsets and epochs must ascend. The others are skipped. */
export function ascendingPart(ranges: readonly OffsetRange[]): OffsetRange[] {
  const part: OffsetRange[] = []
  for (const range of ranges) {
    const last = part.at(-1)
    if (last === undefined || (last.to < range.from && (last.epoch ?? -1) <= (range.epoch ?? -1))) part.push(range)
  }
  return part
}

export function offsetsIn(ranges: readonly OffsetRange[]): number {
  return ranges.reduce((sum, { from, to }) => sum + to - from + 1, 0)
}

/** The union of the ranges, in as few as possible, by epoch and then offset. */
export function mergeRanges(ranges: readonly OffsetRange[]): OffsetRange[] {
  if (ranges.length < 2) return ranges.slice()
  const merged: OffsetRange[] = []
  for (const range of sortedBy(ranges, byEpochAndStart)) {
    const last = merged.at(-1)
    if (last === undefined || last.epoch !== range.epoch || last.to + 1 < range.from) merged.push(range)
    else if (range.to > last.to) merged[merged.length - 1] = { ...last, to: range.to }
  }
  // The copy drops the spare capacity of a grown array, since one of these lists is kept for each partition.
  return merged.slice()
}

/** The parts of `ranges` that `others` has too. */
export function commonRanges(ranges: readonly OffsetRange[], others: readonly OffsetRange[]): readonly OffsetRange[] {
  if (ranges.length === 0 || others.length === 0) return NONE
  return withoutRanges(ranges, withoutRanges(ranges, others))
}

/** A range of offsets in one leader epoch. Both ends are inclusive, and `epoch` is null if it is unknown. */
export interface OffsetRange {
  readonly from: number
  readonly to: number
  readonly epoch: number | null
}
