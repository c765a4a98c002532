import type { EpochHistory } from './epoch-search.js'
import { type EpochStart, type ReplicaLog, writtenEpoch } from './replica-log.js'

/** A range of offsets, both inclusive, in one leader epoch. The epoch is -1 if the message format has none. */
export interface EpochStretch {
  readonly epoch: number
  readonly from: number
  readonly to: number
}

/**
 * Finds a log's leader epoch history from its record batches, for brokers that report no diverging epochs (Fetch before
 * version 12). Each batch names its epoch, and epochs only grow within a log. So the search reads the last record, then
 * the first, and then bisects between any two with different epochs. The caller fetches the offset from `probe()`, and
 * passes the result to `accept()`; this class does no I/O.
 */
export class RecordEpochSearch {
  readonly #start: number
  readonly #end: number
  /** The ranges found so far, sorted by offset. Neighbours have different epochs. */
  #known: EpochStretch[] = []
  #moved = false
  /** Whether the last record is still to be read a second time. See `probe`. */
  #isUnconfirmed = false

  /** The epochs of an earlier reading of this log, if it had the same start and end. */
  readonly #before: readonly EpochStart[]

  /**
   * @param logEndOffset exclusive, as ListOffsets reported it
   * @param before the same replica's log as it was read before
   */
  constructor(
    logStartOffset: number,
    logEndOffset: number,
    before?: Pick<ReplicaLog, 'epochs' | 'logStartOffset' | 'logEndOffset'>,
  ) {
    this.#start = logStartOffset
    this.#end = logEndOffset
    const isSame = before?.logEndOffset === logEndOffset && before.logStartOffset === logStartOffset
    this.#before = isSame ? before.epochs : []
  }

  /** Whether the log changed during the search. The caller must then read its offsets again, and start over. */
  get moved(): boolean {
    return this.#moved
  }

  get lastWrittenKnown(): boolean {
    return this.#known.length > 0
  }

  /**
   * The offset of the record whose epoch is wanted next, or null if there is nothing more to ask.
   *
   * A history of several epochs that was joined from several answers ends with a second look at the last record,
   * because a follower can truncate between two answers. Example: epoch 1 has offsets 100 to 239. The follower
   * truncates to 100 and fetches epoch 0 up to 150. The answers then place the start of epoch 1 at 150, where it never
   * was.
   */
  probe(): number | null {
    if (this.#moved || this.#start === this.#end) return null
    return this.#unknownOffset() ?? (this.#isUnconfirmed ? this.#end - 1 : null)
  }

  #unknownOffset(): number | null {
    const [first] = this.#known
    if (first === undefined) return this.#end - 1
    if (first.from > this.#start) return this.#start
    for (const [index, { to }] of this.#known.entries()) {
      const next = this.#known[index + 1]
      if (next !== undefined && to + 1 < next.from) return Math.floor((to + next.from) / 2)
    }
    return null
  }

  /**
   * @param found the batches fetched at the offset from `probe()`, in log order. The first one contains that offset, or
   * is the next one that compaction has left.
   */
  accept(found: readonly EpochStretch[]): void {
    let next = this.probe()
    if (next === null) return
    if (found.length === 0) this.#moved = true
    const addsToEarlierAnswer = this.#known.length > 0 && this.#unknownOffset() !== null
    const all = [...this.#known]
    for (const { epoch, from, to } of found) {
      // What was compacted away before a batch counts as part of it.
      const begin = Math.max(this.#start, Math.min(next, from))
      const end = Math.min(to, this.#end - 1)
      if (begin <= end) all.push({ epoch, from: begin, to: end })
      next = to + 1
    }
    this.#join(all.sort((a, b) => a.from - b.from || a.to - b.to))
    this.#isUnconfirmed = addsToEarlierAnswer && this.#known.length > 1
    this.#reuseEarlierReading()
  }

  /**
   * Reuses the earlier reading if the last epochs match. Logs whose last record has the same epoch and offset are equal
   * below it; followers truncate by that rule (KIP-101, KIP-279).
   */
  #reuseEarlierReading(): void {
    if (this.#before[0]?.startOffset !== this.#start || this.#known.at(-1)?.epoch !== this.#before.at(-1)?.epoch) return
    this.#known = this.#before.map(({ epoch, startOffset }, index) => {
      const next = this.#before[index + 1]?.startOffset ?? this.#end
      return { epoch, from: startOffset, to: next - 1 }
    })
  }

  #join(stretches: readonly EpochStretch[]): void {
    const joined: EpochStretch[] = []
    for (const stretch of stretches) {
      const before = joined.at(-1)
      if (before === undefined || stretch.epoch > before.epoch) {
        if (before !== undefined && stretch.from <= before.to) this.#moved = true
        joined.push(stretch)
      } else if (stretch.epoch === before.epoch) {
        joined[joined.length - 1] = { ...before, to: Math.max(before.to, stretch.to) }
      } else this.#moved = true
    }
    this.#known = joined
  }

  /** The history that was found. Call it once `probe()` is null, or `lastWrittenKnown` is true. */
  result(): EpochHistory {
    const last = this.#known.at(-1)
    if (this.#start === this.#end) return { lastWrittenEpoch: { kind: 'none' }, epochs: [], epochCoverage: 'whole' }
    if (last === undefined || last.epoch < 0) {
      return { lastWrittenEpoch: { kind: 'unknown' }, epochs: [], epochCoverage: 'none' }
    }
    const epochs = this.#known.filter(({ epoch }) => epoch >= 0)
    return {
      lastWrittenEpoch: writtenEpoch(last.epoch),
      epochs: epochs.map(({ epoch, from }) => ({ epoch, startOffset: from })),
      epochCoverage: epochs.length === this.#known.length ? 'whole' : 'partial',
    }
  }
}
