import { createHash } from 'node:crypto'
import type { RecordBatch } from '../../kafka/records/batch.js'
import { AT } from '../../kafka/records/layout.js'
import { addTo } from '../../lib/groups.js'
import { byPlace, type Place, PlaceSet, placeOf } from '../reading/places.js'
import { COPY_EPOCH, storedKey } from './sent-batch.js'

/** The time that producers get to retry once a partition takes writes. A Java client backs off for a second at most. */
export const PRODUCER_RETRY_MS = 5000

/** The places at which one batch of a producer was written. */
export interface Attempts {
  readonly saved: Place[]
  readonly onLeader: Place[]
}

interface Sending {
  /** The batch's greatest CreateTime; null: the broker sets the time. */
  readonly time: number | null
  readonly isWhole: boolean
  attempts: Attempts
}

/**
 * Detects batches that an idempotent producer sent again after it lost its leader. The retry has the same sequence
 * (KIP-98), unless the next leader refuses that (RaisedEpochs).
 */
export class Retries {
  /** The saved records that their producer has sent again after the comparison. */
  readonly late = new PlaceSet()
  private readonly sendings = new Map<string, Sending[]>()
  private readonly raised = new RaisedEpochs<Sending>()

  /** Whether a saved batch is from an idempotent producer, which may not have sent its retry yet. */
  get mayFollow(): boolean {
    return this.sendings.size > 0
  }

  /** Notes a saved batch, in the order of writing. */
  addSaved(batch: RecordBatch): void {
    if (batch.producer === null || batch.producer.baseSequence < 0) return
    const known = this.find(batch)
    const sending = known ?? { ...timeOf(batch), attempts: { saved: [], onLeader: [] } }
    if (known === undefined) {
      addTo(this.sendings, nameOf(batch), sending)
      sending.attempts = this.raised.add(batch, sending)[0]?.attempts ?? sending.attempts
    }
    sending.attempts.saved.push(placeOf(batch))
  }

  /** The saved batch that a batch of the leader repeats, if any. Call it in the order of the log. */
  repeatedBy(batch: RecordBatch): Attempts | null {
    const [underLowerEpoch] = this.raised.sentBefore(batch)
    return (this.find(batch) ?? underLowerEpoch)?.attempts ?? null
  }

  /** Notes a batch that the leader has stored after the comparison. */
  addLate(batch: RecordBatch): void {
    if (batch.isTransactional || batch.producer?.epoch === COPY_EPOCH) return
    for (const { epoch, offset } of this.repeatedBy(batch)?.saved ?? []) {
      this.late.addSpan({ epoch, from: offset, to: offset + batch.lastOffset - batch.baseOffset })
    }
  }

  /** Where else a saved batch was written. */
  otherAttempts(batch: RecordBatch): Attempts {
    const { saved = [], onLeader = [] } = this.find(batch)?.attempts ?? {}
    const isOther = (place: Place): boolean => byPlace(place, placeOf(batch)) !== 0
    return { saved: saved.filter(isOther), onLeader: onLeader.filter(isOther) }
  }

  /**
   * Old clients reuse sequences, so the time has to fit as well. Compaction rewrites the base timestamp, and can only
   * lower the greatest one, by removing records.
   */
  private find(batch: RecordBatch): Sending | undefined {
    const { time, isWhole } = timeOf(batch)
    return this.sendings.get(nameOf(batch))?.find((other) => {
      if (time === null || other.time === null || time === other.time) return true
      return time < other.time ? !isWhole : !other.isWhole
    })
  }
}

function nameOf(batch: RecordBatch): string {
  return `${storedKey(batch)}/${batch.lastOffset - batch.baseOffset}`
}

function timeOf(batch: RecordBatch): Pick<Sending, 'time' | 'isWhole'> {
  return {
    time: batch.timestampType === 'create' ? batch.maxTimestamp : null,
    isWhole: batch.records > batch.lastOffset - batch.baseOffset,
  }
}

/** One of the times that a batch was sent. */
interface SendingInEpoch<Name> {
  /** Of the producer. */
  readonly epoch: number
  readonly name: Name
}

/**
 * Detects what idempotent producers sent again under a higher epoch. Where the next leader lacks earlier batches it refuses the sequence. The client then
 * raises its epoch and numbers what was not acknowledged from 0 (KIP-360; TransactionManager.bumpIdempotentProducerEpoch, 4.4.0): these batches come first
 * in the new epoch, with the very same records and times. A transaction is aborted instead.
 */
class RaisedEpochs<Name> {
  /** By content; null: the producer sends equal batches, so that equal contents prove nothing. */
  private readonly sent = new Map<string, SendingInEpoch<Name>[] | null>()
  /** By producer and epoch: the sequence behind what it began with and had sent before. */
  private readonly next = new Map<string, number>()

  /**
   * Takes note of a batch, in the order in which they were written.
   * @param name of this sending
   * @returns its sendings under lower epochs
   */
  add(batch: RecordBatch, name: Name): readonly Name[] {
    const { producer, isTransactional } = batch
    if (producer === null || isTransactional) return []
    const content = contentOf(batch, producer.id)
    const known = this.sent.get(content)
    const sending = { epoch: producer.epoch, name }
    if (known === undefined) this.sent.set(content, [sending])
    if (known == null || known.some((one) => one.name === name)) return []
    const before = this.sentBefore(batch)
    if (before.length > 0) known.push(sending)
    else this.sent.set(content, null)
    return before
  }

  /** The names of its earlier sendings; empty: none is known. In the order of a log. */
  sentBefore(batch: RecordBatch): readonly Name[] {
    const { producer, isTransactional, baseOffset, lastOffset } = batch
    if (producer === null || isTransactional || producer.baseSequence < 0) return []
    const { id, epoch, baseSequence } = producer
    const begun = `${id}/${epoch}`
    // Most batches of a log end here, and are not hashed.
    if (baseSequence !== 0 && this.next.get(begun) !== baseSequence) return []
    const before = (this.sent.get(contentOf(batch, id)) ?? []).filter((one) => one.epoch < epoch)
    if (before.length > 0) this.next.set(begun, baseSequence + lastOffset - baseOffset + 1)
    return before.map(({ name }) => name)
  }
}

/** Leaders write offsets and times of their own into the header alone, and leave the records as they came. */
function contentOf({ bytes, baseOffset, lastOffset }: RecordBatch, producer: bigint): string {
  const records = createHash('sha256')
    .update(bytes.subarray(AT.baseTimestamp, AT.maxTimestamp))
    .update(bytes.subarray(AT.records))
  return `${producer}/${lastOffset - baseOffset}/${records.digest('base64')}`
}
