import { createHash } from 'node:crypto'
import type { RecordBatch } from '../../kafka/records/batch.js'
import { AT } from '../../kafka/records/layout.js'

/** One of the times that a batch was sent. */
interface Sending<Name> {
  /** Of the producer. */
  readonly epoch: number
  readonly name: Name
}

/**
 * Detects what idempotent producers sent again under a higher epoch. Where the next leader lacks earlier batches it refuses the sequence. The client then
 * raises its epoch and numbers what was not acknowledged from 0 (KIP-360; TransactionManager.bumpIdempotentProducerEpoch, 4.4.0): these batches come first
 * in the new epoch, with the very same records and times. A transaction is aborted instead.
 */
export class RaisedEpochs<Name> {
  /** By content; null: the producer sends equal batches, so that equal contents prove nothing. */
  private readonly sent = new Map<string, Sending<Name>[] | null>()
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
