import type { RecordBatch } from '../../kafka/records/batch.js'
import { addTo, countUp, groupBy } from '../../lib/groups.js'
import { byPlace, countBefore, type Place, PlaceSet, placeOf, type Span, spanOf, toSpans } from '../reading/places.js'
import { type BatchHeader, controlKind, type TransactionOutcome } from '../reading/transactions.js'
import { type KeyWrite, KeyWrites } from './key-writes.js'
import { writtenSince } from './log-places.js'
import type { Attempts } from './retries.js'
import type { Survey } from './survey.js'
import type { LeaderLog, Target } from './target.js'

/** How far before the cut the beginning of a transaction is searched, in offsets; each window extends the last. */
const SEARCH_WINDOWS = [1_000, 30_000, 1_000_000]

/** Markers kept after a producer's saved batches. The first may end them; the others show how it numbers epochs. */
const LATER_MARKERS = 10

/**
 * The offset from which the leader's log holds the transactions that an election cut in two. Searches backwards from
 * the cut for each producer's previous marker or first sequence.
 * @throws ReplicaReadError
 */
export async function firstTransactionOffset(target: Target, log: LeaderLog, { producers }: Survey): Promise<number> {
  const split = [...producers].filter(([, { mayBeginEarlier, hasMarker }]) => hasMarker && mayBeginEarlier)
  let offset = log.logEndOffset
  for (const [cut, group] of groupBy(split, ([, { first }]) => writtenSince(log, first))) {
    const searched = new Set(group.map(([id]) => id))
    let end = cut
    for (const window of SEARCH_WINDOWS) {
      if (searched.size === 0) break
      const from = Math.max(log.logStartOffset, cut - window)
      for await (const batches of target.batches(log, from, end)) {
        for (const { producer, isControl } of batches) {
          if (producer !== null && (isControl || producer.baseSequence === 0)) searched.delete(producer.id)
        }
      }
      end = from
    }
    offset = Math.min(offset, end)
  }
  return offset
}

/** The effects of a transaction on the leader, held back until its marker is read. */
interface OpenTransaction {
  readonly keys: KeyWrites
  readonly retries: [Attempts, Place][]
  /** The batches that a saved marker may end. */
  readonly batches: BatchHeader[]
}

/**
 * Reads the leader's log as a read_committed consumer does, and compares each outcome with the saved markers.
 * Once an election has cut a marker, the producer's next marker decides on the leader, rightly or not.
 */
export class LeaderTransactions {
  /** Keys that a consumer sees. */
  readonly committedKeys = new KeyWrites()
  readonly openKeys = new KeyWrites()
  /** Each key's write in the first aborted transaction that has it. */
  readonly abortedKeys = new KeyWrites()
  /** Committed records that the leader has aborted. */
  readonly wronglyAborted = new PlaceSet()
  /** Aborted records that the leader has committed. */
  readonly wronglyCommitted = new PlaceSet()
  /** Committed records whose transaction is still open on the leader. */
  readonly hanging = new PlaceSet()
  /** The leader's markers of each saved producer. */
  private readonly markers = new Map<bigint, { readonly offset: number; readonly outcome: TransactionOutcome }[]>()
  private readonly open = new Map<bigint, OpenTransaction>()
  /** The number of markers after each producer's last saved batch. */
  private readonly laterMarkers = new Map<bigint, number>()

  /** Batches that the leader has aborted, and whose true outcome a gap in the salvage hides; base offsets by producer. */
  private readonly undecided = new Map<bigint, number[]>()
  private readonly replaced = new Map<string, Place>()
  /** The offset of each key's last write outside a transaction, where that write is a copy. */
  private readonly copiedAt = new Map<string, number>()

  /** @param before a reading of the log up to here, whose overwritten keys stay so until they are written again */
  constructor(
    private readonly survey: Survey,
    before?: LeaderTransactions,
  ) {
    for (const write of before?.replaced ?? []) {
      this.replaced.set(...write)
      this.committedKeys.add([write])
    }
  }

  /** The newest values of keys that a copy of an older value has replaced. */
  get overwritten(): Span[] {
    return toSpans([...this.replaced.values()].sort(byPlace))
  }

  /** Whether a copy lies on a write of an open transaction, and so will have replaced it if that commits. */
  get mayOverwrite(): boolean {
    const writes = [...this.open.values(), { keys: this.openKeys }].flatMap(({ keys }) => [...keys.writes])
    return writes.some((write) => this.isUnderCopy(write))
  }

  /** Whether a saved marker may end this batch's transaction. */
  mayBeCut(batch: RecordBatch): boolean {
    const saved = batch.producer === null ? undefined : this.survey.producers.get(batch.producer.id)
    return saved !== undefined && byPlace(placeOf(batch), saved.last) < 0
  }

  /** Call it in the order of the log. */
  add(batch: RecordBatch, writes: readonly KeyWrite[]): void {
    const { transactions, producers, retries } = this.survey
    const repeated = batch.isControl ? null : retries.repeatedBy(batch)
    if (!batch.isTransactional || batch.producer === null) {
      this.commit(writes)
      for (const [key, { epoch, offset }] of writes) {
        if (epoch === batch.leaderEpoch && offset >= batch.baseOffset) this.copiedAt.delete(key)
        else this.copiedAt.set(key, batch.baseOffset)
      }
      repeated?.onLeader.push(placeOf(batch))
      return
    }
    const { id } = batch.producer
    const isRelevant = producers.has(id) && (this.laterMarkers.get(id) ?? 0) < LATER_MARKERS
    if (isRelevant) transactions.add(batch)
    if (batch.isControl) {
      const outcome = controlKind(batch) === 'commit' ? 'committed' : 'aborted'
      this.end(id, outcome)
      if (!isRelevant) return
      addTo(this.markers, id, { offset: batch.baseOffset, outcome })
      if (!this.mayBeCut(batch)) countUp(this.laterMarkers, id)
      return
    }
    const open = this.open.get(id) ?? { keys: new KeyWrites(), retries: [], batches: [] }
    this.open.set(id, open)
    open.keys.add(writes)
    if (repeated !== null) open.retries.push([repeated, placeOf(batch)])
    const { bytes: _, ...header } = batch
    if (this.mayBeCut(batch)) open.batches.push(header)
  }

  /** Called at the end of the log. */
  finish(): void {
    for (const id of this.open.keys()) this.end(id, 'open')
  }

  /**
   * Saved COMMIT markers whose transaction the leader has aborted and may no longer hold whole: the cleaner removes
   * aborted batches.
   * @param unread ascending offsets at which the leader's log has no batch, or was not read
   */
  partialCommits(log: LeaderLog, unread: readonly number[]): PlaceSet {
    const partial = new PlaceSet()
    for (const [id, markers] of this.markers) {
      for (const { marker, begin } of this.survey.transactions.commitsOf(id)) {
        const cut = writtenSince(log, marker)
        const onLeader = markers[countBefore(markers, ({ offset }) => offset < cut)]
        const lastUnread = unread[countBefore(unread, (offset) => offset < cut) - 1] ?? -1
        const first = begin === null ? 0 : writtenSince(log, begin)
        const doubts = [lastUnread, ...(this.undecided.get(id) ?? [])]
        if (onLeader?.outcome === 'aborted' && doubts.some((offset) => first <= offset && offset < cut))
          partial.add(marker)
      }
    }
    return partial
  }

  /** @param isInLogOrder false for a transaction, whose writes are applied at its marker */
  private commit(writes: Iterable<KeyWrite>, isInLogOrder = true): void {
    for (const write of writes) {
      const [key, origin] = write
      const newest = this.committedKeys.get(key)
      if (newest === undefined || byPlace(newest, origin) <= 0) {
        this.committedKeys.add([write])
        if (!isInLogOrder && this.isUnderCopy(write)) this.replaced.set(key, origin)
        else this.replaced.delete(key)
      } else if (isInLogOrder) this.replaced.set(key, newest)
    }
  }

  /** Compaction keeps the last record of a key, even if an earlier one is committed later. */
  private isUnderCopy([key, { offset }]: KeyWrite): boolean {
    return (this.copiedAt.get(key) ?? -1) > offset
  }

  private end(producer: bigint, outcome: TransactionOutcome): void {
    const open = this.open.get(producer)
    if (open === undefined) return
    this.open.delete(producer)
    if (outcome === 'aborted') {
      this.abortedKeys.add([...open.keys.writes].filter(([key]) => !this.abortedKeys.has(key)))
    } else {
      if (outcome === 'open') this.openKeys.add(open.keys.writes)
      else this.commit(open.keys.writes, false)
      for (const [attempts, place] of open.retries) attempts.onLeader.push(place)
    }
    for (const batch of open.batches) {
      const truth = this.survey.transactions.outcomeOf(batch)
      if (truth === 'committed' && outcome === 'aborted') this.wronglyAborted.addSpan(spanOf(batch))
      if (truth === 'committed' && outcome === 'open') this.hanging.addSpan(spanOf(batch))
      if (truth === 'open' && outcome === 'aborted') addTo(this.undecided, producer, batch.baseOffset)
      if (truth === 'aborted' && outcome === 'committed') this.wronglyCommitted.addSpan(spanOf(batch))
    }
  }
}
