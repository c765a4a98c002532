import type { RecordBatch } from '../../kafka/records/batch.js'
import type { LostRange } from '../../kafka/replication/ranges.js'
import { within } from '../../kafka/replication/ranges.js'

/** A replica holds other records than the plan's evidence says: whatever was concluded from that is wrong. */
export class ContradictionError extends Error {
  override readonly name = 'ContradictionError'
}

/** How far the wanted ranges of one replica were read. */
export class LogCursor {
  private index = 0
  private position: number
  private readonly covered: LostRange[] = []

  /** @param ranges ascending, at least one */
  constructor(private readonly ranges: readonly LostRange[]) {
    this.position = ranges[0]?.from ?? 0
  }

  /** The offset to read next; null: all was read or skipped. */
  get next(): number | null {
    return this.index < this.ranges.length ? this.position : null
  }

  /** The range that is being read; null: all was read or skipped. */
  get range(): LostRange | null {
    return this.ranges[this.index] ?? null
  }

  /** The last offset of the range that is being read; null: all was read or skipped. */
  get rangeEnd(): number | null {
    return this.range?.to ?? null
  }

  /** What was read of the ranges, offsets that no batch has any more included. */
  get read(): readonly LostRange[] {
    return this.covered
  }

  /**
   * Moves behind a batch that the replica holds. Offsets before it that no batch has count as read: compaction took their records.
   * @returns whether it holds wanted offsets
   * @throws ContradictionError where these are of another epoch than planned; the cursor stays where it was
   */
  accept({ baseOffset, lastOffset, leaderEpoch }: RecordBatch): boolean {
    if (this.next === null || lastOffset < this.position) return false
    const wanted = within(this.ranges, Math.max(baseOffset, this.position), lastOffset + 1)
    const other = wanted.find(({ epoch }) => epoch !== null && leaderEpoch >= 0 && epoch !== leaderEpoch)
    if (other !== undefined) {
      throw new ContradictionError(
        `offset ${other.from} has leader epoch ${leaderEpoch}, and had ${other.epoch} when the plan was made`,
      )
    }
    this.readTo(lastOffset + 1)
    return wanted.length > 0
  }

  /** The log holds nothing more in this range. */
  passRange(): void {
    this.readTo((this.rangeEnd ?? this.position) + 1)
  }

  /** Leaves out what lies before `offset`: this replica cannot give it. */
  skipTo(offset: number): void {
    while ((this.rangeEnd ?? offset) < offset) this.index += 1
    this.position = Math.max(offset, this.ranges[this.index]?.from ?? offset)
  }

  /** Counts the offsets before `offset` as read. */
  readTo(offset: number): void {
    for (const range of within(this.ranges.slice(this.index), this.position, offset)) {
      const last = this.covered.at(-1)
      // One entry for each range, however many batches it has.
      if (last !== undefined && last.epoch === range.epoch && last.to + 1 === range.from) {
        this.covered[this.covered.length - 1] = { ...last, to: range.to }
      } else this.covered.push(range)
    }
    this.skipTo(offset)
  }
}
