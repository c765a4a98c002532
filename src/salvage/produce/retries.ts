import { createCipheriv, createSecretKey, randomBytes } from 'node:crypto'
import type { RecordBatch } from '../../kafka/records/batch.js'
import { AT } from '../../kafka/records/layout.js'
import { byPlace, type Place, PlaceSet, placeName, placeOf } from '../reading/places.js'
import type { Scratch, ScratchTable } from '../scratch/scratch.js'
import { COPY_EPOCH, storedKey } from './sent-batch.js'

/** How long producers get to retry once a partition accepts writes. A Java client backs off for at most a second. */
export const PRODUCER_RETRY_MS = 5000
/** The default request.timeout.ms. A producer whose broker froze or lost power gets no error, and retries only then. */
export const PRODUCER_TIMEOUT_MS = 30_000

/** The leader epochs and offsets (places) at which one batch of a producer was written. */
export interface Attempts {
  readonly saved: Place[]
  readonly onLeader: Place[]
}

/**
 * A saved batch: its highest CreateTime (NaN with LogAppendTime), how many of its records compaction has removed, and
 * the place of its first attempt.
 */
type Sending = readonly [time: number, cleaned: number, epoch: number, offset: number]

/**
 * Detects batches that an idempotent producer sent again after it lost its leader. The retry has the same sequence
 * (KIP-98), unless the next leader refuses that sequence (see RaisedEpochs). Example: a batch is truncated at offset 90
 * and saved, and its producer retries it to the new leader. Replaying it would make a duplicate.
 */
export class Retries {
  /** The saved records that their producer has sent again after the comparison. */
  readonly late = new PlaceSet()
  /** Whether a saved batch is from an idempotent producer, which may not have sent its retry yet. */
  mayFollow = false
  /** The newest timestamp of those batches, in milliseconds since 1970. */
  newestMs = 0
  private readonly sendings: ScratchTable<Sending>
  private readonly raised: RaisedEpochs
  /** The batches that were seen more than once, by the placeName of their first attempt. */
  private readonly repeated = new Map<string, Attempts>()

  constructor(scratch: Scratch) {
    this.sendings = scratch.table(4)
    this.raised = new RaisedEpochs(scratch)
  }

  /** Notes a saved batch, in the order of writing. */
  addSaved(batch: RecordBatch): void {
    if (batch.producer === null || batch.producer.baseSequence < 0) return
    this.mayFollow = true
    if (batch.producer.epoch !== COPY_EPOCH) this.newestMs = Math.max(this.newestMs, batch.maxTimestamp ?? 0)
    const { name, first } = this.find(batch)
    const earlier = first ?? this.raised.add(batch)
    const { epoch, offset } = earlier ?? placeOf(batch)
    if (first === null) this.sendings.set(name, [timeOf(batch), cleanedOf(batch), epoch, offset])
    if (earlier !== null) this.attemptsOf(earlier).saved.push(placeOf(batch))
  }

  /** The saved batch that a batch of the leader repeats, if any. Call it in the order of the log. */
  repeatedBy(batch: RecordBatch): Attempts | null {
    const underLowerEpoch = this.raised.sentBefore(batch)
    const first = this.find(batch).first ?? underLowerEpoch
    return first && this.attemptsOf(first)
  }

  /** Notes a batch that the leader has stored after the comparison. */
  addLate(batch: RecordBatch): void {
    if (batch.isTransactional || batch.producer?.epoch === COPY_EPOCH) return
    for (const { epoch, offset } of this.repeatedBy(batch)?.saved ?? []) {
      this.late.addSpan({ epoch, from: offset, to: offset + batch.lastOffset - batch.baseOffset })
    }
  }

  /** The other places at which a saved batch was written. */
  otherAttempts(batch: RecordBatch): Attempts {
    const first = this.repeated.size === 0 ? null : this.find(batch).first
    const { saved = [], onLeader = [] } = (first && this.repeated.get(placeName(first))) ?? {}
    const isOther = (place: Place): boolean => byPlace(place, placeOf(batch)) !== 0
    return { saved: saved.filter(isOther), onLeader: onLeader.filter(isOther) }
  }

  private attemptsOf(first: Place): Attempts {
    const attempts = this.repeated.get(placeName(first)) ?? { saved: [first], onLeader: [] }
    this.repeated.set(placeName(first), attempts)
    return attempts
  }

  /**
   * Returns the batch's name in `sendings`, and its first attempt if that is known.
   *
   * Old clients reuse sequences, so the time has to fit as well. Compaction rewrites the base timestamp, and can only
   * lower the greatest one, by removing records.
   */
  private find(batch: RecordBatch): { readonly name: string; readonly first: Place | null } {
    const time = timeOf(batch)
    for (let reuse = 0; ; reuse += 1) {
      const name = `${storedKey(batch)}/${batch.lastOffset - batch.baseOffset}/${reuse}`
      const other = this.sendings.get(name)
      if (other === undefined) return { name, first: null }
      const [otherTime, otherCleaned, epoch, offset] = other
      const differs = (time < otherTime && cleanedOf(batch) <= 0) || (time > otherTime && otherCleaned <= 0)
      if (!differs) return { name, first: { epoch, offset } }
    }
  }
}

function timeOf({ timestampType, maxTimestamp }: RecordBatch): number {
  return (timestampType === 'create' ? maxTimestamp : null) ?? Number.NaN
}

function cleanedOf({ baseOffset, lastOffset, records }: RecordBatch): number {
  return lastOffset - baseOffset + 1 - records
}

/** Replaces the producer epoch of content that its producer sends repeatedly, so that a match proves nothing. */
const AMBIGUOUS = Number.POSITIVE_INFINITY

/**
 * Detects batches that an idempotent producer sent again under a higher producer epoch.
 *
 * If the next leader lacks earlier batches, it refuses the sequence. The client then bumps its epoch and renumbers its
 * unacknowledged batches from 0 (KIP-360; TransactionManager.bumpIdempotentProducerEpoch, 4.4.0). So those batches come
 * first in the new epoch, with identical records and timestamps. A transactional producer aborts instead.
 */
class RaisedEpochs {
  /** The first attempt, by content. */
  private readonly sent: ScratchTable<readonly [producerEpoch: number, epoch: number, offset: number]>
  /** For each producer id and epoch, the sequence that follows the retried batches with which the epoch began. */
  private readonly next = new Map<string, number>()

  constructor(scratch: Scratch) {
    this.sent = scratch.table(3)
  }

  /** Notes a batch, in the order of writing. @returns its first attempt under a lower epoch, if any */
  add(batch: RecordBatch): Place | null {
    const { producer, isTransactional, leaderEpoch, baseOffset } = batch
    if (producer === null || isTransactional) return null
    const content = contentOf(batch, producer.id)
    const isKnown = this.sent.get(content) !== undefined
    const first = isKnown ? this.sentBefore(batch) : null
    if (first === null) this.sent.set(content, [isKnown ? AMBIGUOUS : producer.epoch, leaderEpoch, baseOffset])
    return first
  }

  /** The batch's first attempt under a lower epoch, or null if none is known. Call it in the order of a log. */
  sentBefore(batch: RecordBatch): Place | null {
    const { producer, isTransactional, baseOffset, lastOffset } = batch
    if (producer === null || isTransactional || producer.baseSequence < 0) return null
    const { id, epoch, baseSequence } = producer
    const epochKey = `${id}/${epoch}`
    // This check spares most batches from being hashed.
    if (baseSequence !== 0 && this.next.get(epochKey) !== baseSequence) return null
    const first = this.sent.get(contentOf(batch, id))
    if (first === undefined || first[0] >= epoch) return null
    this.next.set(epochKey, baseSequence + lastOffset - baseOffset + 1)
    return { epoch: first[1], offset: first[2] }
  }
}

const DIGEST_KEY = createSecretKey(randomBytes(16))
const DIGEST_NONCE = Buffer.alloc(12)

/**
 * Hashes a batch's content as its producer sent it. Leaders write their own offsets and times only into the header.
 *
 * The digest is GMAC, which is several times faster than SHA-256. Its key is random and no digest is ever shown, so two
 * different batches of a megabyte collide with a probability of about 2^-112, whatever their contents.
 */
function contentOf({ bytes, baseOffset, lastOffset }: RecordBatch, producer: bigint): string {
  const digest = createCipheriv('aes-128-gcm', DIGEST_KEY, DIGEST_NONCE)
  digest.setAAD(bytes.subarray(AT.baseTimestamp, AT.maxTimestamp)).setAAD(bytes.subarray(AT.records)).final()
  return `${producer}/${lastOffset - baseOffset}/${digest.getAuthTag().toString('latin1')}`
}
