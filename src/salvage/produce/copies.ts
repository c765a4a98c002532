import type { RecordBatch } from '../../kafka/records/batch.js'
import type { EpochHistory } from '../../kafka/replication/truncation.js'
import { PlaceBits } from '../reading/packed-places.js'
import { type Place, sizeOf, toPlaces } from '../reading/places.js'
import { holds, writtenSince } from './log-places.js'
import { COPY_EPOCH, type SentBatch, sentKey, storedKey } from './sent-batch.js'

/** The leader epoch given to the origin of a copy whose original is in no known folder. It sorts after all others. */
export const UNKNOWN_EPOCH = 2 ** 31 - 1

/**
 * The batches that replays have sent, known from their journals or their producer ids. A replayed record is called a
 * copy, and the leader epoch and offset of its original are its origin. Wherever records are compared, a copy has the
 * identity and the age of its original. Example: offset 10 is replayed to offset 50, and is still older than offset 30.
 */
export class Copies {
  private readonly sent = new Map<string, SentBatch>()

  /**
   * @param batches if several journals list a batch, the first one counts
   * @param unmarked the sentKeys of copies from journal format 1, which lack COPY_EPOCH
   */
  constructor(
    batches: readonly SentBatch[],
    private readonly unmarked: ReadonlySet<string> = new Set(),
  ) {
    for (const batch of batches) this.add(batch)
  }

  add(batch: SentBatch): void {
    if (!this.sent.has(sentKey(batch))) this.sent.set(sentKey(batch), batch)
  }

  get batches(): readonly SentBatch[] {
    return [...this.sent.values()]
  }

  map(change: (batch: SentBatch) => SentBatch): Copies {
    return new Copies(this.batches.map(change), this.unmarked)
  }

  find(batch: RecordBatch): SentBatch | undefined {
    return this.sent.get(storedKey(batch))
  }

  has(batch: Pick<SentBatch, 'producer' | 'sequence'>): boolean {
    return this.sent.has(sentKey(batch))
  }

  includes(batch: RecordBatch): boolean {
    return this.sent.has(storedKey(batch))
  }

  /** Whether a replay sent this batch, but its origins are not known from a journal or a comparison. */
  isUnexplained(batch: RecordBatch): boolean {
    const isMarked = batch.producer?.epoch === COPY_EPOCH && !batch.isTransactional
    return (isMarked || this.unmarked.has(storedKey(batch))) && !this.includes(batch)
  }

  /** Returns a function that maps an offset of the batch to the place where that record was first written. */
  originsIn(batch: RecordBatch): (offset: number) => Place {
    const origins = toPlaces(this.find(batch)?.origins ?? [])
    return (offset) => origins[offset - batch.baseOffset] ?? { epoch: batch.leaderEpoch, offset }
  }
}

export function originalsOf(sent: readonly SentBatch[]): PlaceBits {
  const originals = new PlaceBits()
  for (const { origins } of sent) for (const place of toPlaces(origins)) originals.add(place)
  return originals
}

/** The first offset of a log that can hold one of these batches. */
export function firstOffsetOf(sent: readonly Pick<SentBatch, 'since'>[], log: EpochHistory): number {
  return sent.reduce((first, { since }) => Math.min(first, writtenSince(log, since)), log.logEndOffset)
}

/** Detects, while the leader's log is read, which copies have survived. */
export class CopyScan {
  private readonly found = new Set<string>()
  /** The last offset that holds a copy, or null if none does. */
  lastCopy: number | null = null
  /** The last offset whose record the log cleaner may have removed, or null if the log has no gap. */
  lastGap: number | null = null
  /** The first and last offset of each run of offsets that has lost whole batches, ascending. */
  readonly emptied: number[] = []

  /** @param next the offset at which reading starts */
  constructor(
    private readonly copies: Copies,
    private readonly log: EpochHistory,
    private next: number,
  ) {}

  add(batch: RecordBatch): void {
    const { baseOffset, lastOffset } = batch
    if (baseOffset > this.next) {
      this.lastGap = baseOffset - 1
      this.emptied.push(this.next, baseOffset - 1)
    }
    if (batch.records === 0) this.emptied.push(baseOffset, lastOffset)
    if (batch.records <= lastOffset - baseOffset) this.lastGap = lastOffset
    this.next = lastOffset + 1
    if (!this.copies.includes(batch)) return
    this.found.add(storedKey(batch))
    this.lastCopy = lastOffset
  }

  /** Call it at the end of the log, whose last offsets may have been cleaned too. */
  finish(): void {
    if (this.next < this.log.logEndOffset) this.lastGap = this.log.logEndOffset - 1
  }

  /**
   * Whether the topic holds the batch, or held it until retention or compaction removed it. A batch that was stored and
   * is not found counts as compacted if the log has a gap, and still has a record that followed the batch (`witness`).
   */
  isPresent(batch: SentBatch): boolean {
    if (this.found.has(sentKey(batch))) return true
    if (!batch.isStored) return false
    const isCleaned = this.lastGap !== null && batch.witness !== null && holds(this.log, batch.witness)
    return isCleaned || batch.since.offset + sizeOf(batch.origins) <= this.log.logStartOffset
  }
}
