import type { RecordBatch } from '../../kafka/records/batch.js'
import { MalformedBatchError } from '../../kafka/records/malformed-batch-error.js'
import { recordsOf } from '../../kafka/records/read-records.js'
import type { OffsetRange } from '../../kafka/replication/ranges.js'
import { byPlace, countBefore, type Place, PlaceSet, placeOf, spanOf } from './places.js'

/** `open` means that no saved marker ends the transaction. The elected leader's log may have one. */
export type TransactionOutcome = 'committed' | 'aborted' | 'open'

/** `other` is any other control record, such as those of Kafka's metadata log. */
export type ControlKind = 'commit' | 'abort' | 'other'

/** Reads a control batch's type from its key, which is a version and a type, int16 each (Kafka's ControlRecordType). */
export function controlKind(batch: RecordBatch): ControlKind {
  try {
    for (const { key } of recordsOf(batch)) {
      const type = key !== null && key.length >= 4 ? key.readInt16BE(2) : null
      return type === 0 ? 'abort' : type === 1 ? 'commit' : 'other'
    }
  } catch (error) {
    if (!(error instanceof MalformedBatchError)) throw error
  }
  return 'other'
}

export interface Marker extends Place {
  readonly outcome: 'committed' | 'aborted'
  readonly producerEpoch: number
}

/** A batch without its records. */
export type BatchHeader = Omit<RecordBatch, 'bytes'>

/** The saved markers and batches of one transactional producer. */
interface TransactionalProducer {
  /** Ascending. */
  readonly markers: Marker[]
  /**
   * For each producer epoch, the leader epoch and offset (`Place`) of its `first` and `last` data batch that was read,
   * and of the batch with sequence 0, with which it really began (`start`).
   */
  readonly epochs: Map<number, { first: Place; last: Place; start: Place | null }>
}

/**
 * Determines from the saved markers how the transactions of one partition ended. Diverged replicas may each hold a
 * transaction of the same producer without the other's markers. So a marker ends a transaction only if its producer
 * epoch fits, and no unread offset between them can hide another marker. Example: a batch at offset 10 and a COMMIT at
 * 30 were saved, but not 11-29. An ABORT may be there, so the outcome is 'open', unless the producer is known to raise
 * its epoch with each transaction (KIP-890).
 */
export class Transactions {
  private readonly producers = new Map<bigint, TransactionalProducer>()
  /** Offsets that were read. Any other offset may hold a marker. */
  private readonly read = new PlaceSet()

  /** Notes offsets that were read, including those that compaction has emptied. */
  cover(ranges: readonly OffsetRange[]): void {
    for (const { epoch, from, to } of ranges) if (epoch !== null) this.read.addSpan({ epoch, from, to })
  }

  /** Notes a marker, or a data batch that a marker may end. Batches may be added in any order. */
  add(batch: RecordBatch): void {
    this.read.addSpan(spanOf(batch))
    if (!batch.isTransactional || batch.producer === null) return
    const { id, epoch } = batch.producer
    const place = placeOf(batch)
    const producer: TransactionalProducer = this.producers.get(id) ?? { markers: [], epochs: new Map() }
    this.producers.set(id, producer)
    if (!batch.isControl) {
      const written = producer.epochs.get(epoch) ?? { first: place, last: place, start: null }
      if (batch.producer.baseSequence === 0) written.start ??= place
      if (byPlace(place, written.first) < 0) written.first = place
      if (byPlace(place, written.last) > 0) written.last = place
      producer.epochs.set(epoch, written)
      return
    }
    const kind = controlKind(batch)
    if (kind === 'other') return
    const marker: Marker = { ...place, outcome: kind === 'commit' ? 'committed' : 'aborted', producerEpoch: epoch }
    producer.markers.splice(markersUpTo(producer, place), 0, marker)
  }

  /** Returns how a batch's transaction ended, or null if it is not a transactional data batch. */
  outcomeOf(batch: BatchHeader): TransactionOutcome | null {
    if (!batch.isTransactional || batch.isControl || batch.producer === null) return null
    return this.markerOf(batch)?.outcome ?? 'open'
  }

  /** Returns the marker that ended the transaction of a data batch, or null if none is known. */
  markerOf(batch: BatchHeader): Marker | null {
    if (!batch.isTransactional || batch.producer === null) return null
    const producer = this.producers.get(batch.producer.id)
    if (producer === undefined) return null
    const place = placeOf(batch)
    // Later markers have no lower producer epoch, so only the next one can end the transaction.
    const next = producer.markers[markersUpTo(producer, place)]
    if (next === undefined) return null
    // Before KIP-890, many transactions share a producer epoch. After a gap, the marker may belong to a later one.
    if (next.producerEpoch === batch.producer.epoch) return this.read.connects(place, next) ? next : null
    if (next.producerEpoch !== batch.producer.epoch + 1 || !beginsEpoch(producer, next)) return null
    // A client without KIP-890 raises its epoch when it restarts. A gap can hide that restart, and this marker then
    // ends the client's next transaction.
    return this.read.connects(place, next) || this.commitsBump(producer) ? next : null
  }

  /**
   * Lists a producer's COMMIT markers. `begin` is the earliest possible place of the transaction, or null if unknown.
   */
  commitsOf(id: bigint): { readonly marker: Marker; readonly begin: Place | null }[] {
    const { markers = [], epochs } = this.producers.get(id) ?? {}
    return markers.flatMap((marker, index) => {
      if (marker.outcome !== 'committed') return []
      const starts = [0, 1].flatMap((bump) => epochs?.get(marker.producerEpoch - bump)?.start ?? [])
      const bounds = [...starts, markers[index - 1] ?? []].flat().filter((place) => byPlace(place, marker) <= 0)
      return { marker, begin: bounds.sort(byPlace).at(-1) ?? null }
    })
  }

  /** Whether a gapless part of the log shows that this producer's commits bump its epoch (KIP-890). */
  private commitsBump(producer: TransactionalProducer): boolean {
    return producer.markers.some((marker) => {
      const last = producer.epochs.get(marker.producerEpoch - 1)?.last
      if (last === undefined || marker.outcome !== 'committed') return false
      return beginsEpoch(producer, marker) && this.read.connects(last, marker)
    })
  }
}

/**
 * Whether no data batch of the marker's producer epoch precedes it. Since KIP-890, every marker raises the epoch.
 * Before that, only an abort by the coordinator does.
 */
function beginsEpoch({ epochs }: TransactionalProducer, marker: Marker): boolean {
  const first = epochs.get(marker.producerEpoch)?.first
  return first === undefined || byPlace(first, marker) > 0
}

function markersUpTo({ markers }: TransactionalProducer, place: Place): number {
  return countBefore(markers, (marker) => byPlace(marker, place) <= 0)
}
