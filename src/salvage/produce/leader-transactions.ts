import type { RecordBatch } from '../../kafka/records/batch.js'
import { addTo } from '../../lib/groups.js'
import { byPlace, countBefore, type Place, PlaceSet, placeOf, spanOf } from '../reading/places.js'
import { type BatchHeader, controlKind, type TransactionOutcome } from '../reading/transactions.js'
import { writtenSince } from './log-places.js'
import type { Attempts } from './retries.js'
import type { Survey } from './survey.js'
import type { LeaderLog, Target } from './target.js'

/**
 * How many offsets before the truncation point are searched first for a transaction's start. The window then doubles.
 */
const FIRST_WINDOW = 1000

/**
 * Returns the offset from which the leader's log holds the first parts of the transactions that an election has split.
 * It searches backwards from the truncation point for each producer's previous marker or first sequence.
 * @throws ReplicaReadError
 */
export async function firstTransactionOffset(target: Target, log: LeaderLog, { producers }: Survey): Promise<number> {
  const split = [...producers].filter(([, { mayBeginEarlier, hasMarker }]) => hasMarker && mayBeginEarlier)
  let offset = log.logEndOffset
  for (const [cut, group] of Map.groupBy(split, ([, { first }]) => writtenSince(log, first))) {
    const searched = new Set(group.map(([id]) => id))
    let end = cut
    for (let window = FIRST_WINDOW; searched.size > 0 && end > log.logStartOffset; window *= 2) {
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
  readonly retries: [Attempts, Place][]
  /** The batches that a saved marker may end. */
  readonly batches: BatchHeader[]
}

/**
 * Reads the leader's log as a read_committed consumer does, and compares each outcome with the saved markers. If an
 * election has truncated a marker, the leader ends that transaction with the producer's next marker, which may have the
 * opposite outcome. Example: offsets 10-12 survive, and their COMMIT at 13 is truncated and saved. The coordinator's
 * later ABORT then hides 10-12 from consumers, so they are `wronglyAborted` and have to be replayed.
 */
export class LeaderTransactions {
  /** Committed records that the leader has aborted. */
  readonly wronglyAborted = new PlaceSet()
  /** Aborted records that the leader has committed. */
  readonly wronglyCommitted = new PlaceSet()
  /** Committed records whose transaction is still open on the leader. */
  readonly hanging = new PlaceSet()
  /** The leader's markers of each saved producer. */
  private readonly markers = new Map<bigint, { readonly offset: number; readonly outcome: TransactionOutcome }[]>()
  private readonly open = new Map<bigint, OpenTransaction>()
  /** Producers with a marker after their last saved batch. Only the first such marker can end saved batches. */
  private readonly ended = new Set<bigint>()
  /**
   * Producers that have since committed a whole transaction, which shows how they number their epochs. Their later
   * batches add nothing.
   */
  private readonly explained = new Set<bigint>()

  /** The base offsets, by producer, of batches that the leader has aborted and whose true outcome was not saved. */
  private readonly undecided = new Map<bigint, number[]>()

  constructor(private readonly survey: Survey) {}

  /** Whether a saved marker may end this batch's transaction. */
  mayBeCut(batch: RecordBatch): boolean {
    const saved = batch.producer === null ? undefined : this.survey.producers.get(batch.producer.id)
    return saved !== undefined && byPlace(placeOf(batch), saved.last) < 0
  }

  /** Adds a batch of the leader. Call it in the order of the log. */
  add(batch: RecordBatch): void {
    const { transactions, producers, retries } = this.survey
    const repeated = batch.isControl ? null : retries.repeatedBy(batch)
    if (!batch.isTransactional || batch.producer === null) {
      repeated?.onLeader.push(placeOf(batch))
      return
    }
    const { id } = batch.producer
    const isRelevant = producers.has(id) && !this.explained.has(id)
    if (isRelevant) transactions.add(batch)
    if (batch.isControl) {
      const outcome = controlKind(batch) === 'commit' ? 'committed' : 'aborted'
      if (outcome === 'committed' && this.ended.has(id) && this.open.has(id)) this.explained.add(id)
      this.end(id, outcome)
      if (!isRelevant) return
      addTo(this.markers, id, { offset: batch.baseOffset, outcome })
      if (!this.mayBeCut(batch)) this.ended.add(id)
      return
    }
    const open = this.open.get(id) ?? { retries: [], batches: [] }
    this.open.set(id, open)
    if (repeated !== null) open.retries.push([repeated, placeOf(batch)])
    const { bytes: _, ...header } = batch
    if (this.mayBeCut(batch)) open.batches.push(header)
  }

  /** Called at the end of the log. */
  finish(): void {
    for (const id of this.open.keys()) this.end(id, 'open')
  }

  /**
   * Finds the saved COMMIT markers whose transaction the leader has aborted, and may no longer hold completely, because
   * the log cleaner removes aborted batches.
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

  private end(producer: bigint, outcome: TransactionOutcome): void {
    const open = this.open.get(producer)
    if (open === undefined) return
    this.open.delete(producer)
    if (outcome !== 'aborted') for (const [attempts, place] of open.retries) attempts.onLeader.push(place)
    for (const batch of open.batches) {
      const truth = this.survey.transactions.outcomeOf(batch)
      if (truth === 'committed' && outcome === 'aborted') this.wronglyAborted.addSpan(spanOf(batch))
      if (truth === 'committed' && outcome === 'open') this.hanging.addSpan(spanOf(batch))
      if (truth === 'open' && outcome === 'aborted') addTo(this.undecided, producer, batch.baseOffset)
      if (truth === 'aborted' && outcome === 'committed') this.wronglyCommitted.addSpan(spanOf(batch))
    }
  }
}
