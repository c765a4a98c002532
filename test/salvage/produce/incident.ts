import type { KafkaRecord, RecordBatch } from '../../../src/kafka/records/batch.js'
import { encodeBatch } from '../../../src/kafka/records/encode-batch.js'
import { batchesIn } from '../../../src/kafka/records/read-batches.js'
import { recordsOf } from '../../../src/kafka/records/read-records.js'
import type { ProduceChoice } from '../../../src/salvage/produce/produce-plan.js'
import { madeSalvage, marker, record, TIME } from '../made-salvage.js'
import { LIMITS, PlayedTopics } from './played-topic.js'
import { produce } from './producing.js'

const NAME = 'ledger-0'

/** "a=1" writes a key, "a" deletes it. */
const textOf = ({ key, value }: KafkaRecord) => (value === null ? `${key}` : `${key}=${value}`)

export function tableOf(writes: readonly string[]): Record<string, string> {
  const last = new Map(writes.map((write) => write.split('=') as [string, string]))
  return Object.fromEntries([...last].filter(([, value]) => value !== undefined))
}

/** One partition with its applications, elections and log cleaner. It knows the truth without the code under test. */
export class Incident {
  readonly topics = new PlayedTopics([NAME, 'copy-0'])
  /** Folders that the operator's machine knows. */
  readonly known: string[] = []
  /** Whether the cleaner has removed committed records that the leader took for aborted. No salvage holds them. */
  cleanedCommitted = false
  private readonly written: { text: string; openBy: number | null; isCommitted: boolean }[] = []
  private readonly producers = new Map<number, { epoch: number; sequence: number }>()
  private readonly bumpsEpoch: boolean

  /** @param bumpsEpoch every marker bumps the producer's epoch (KIP-890) */
  constructor({ isCompacted = false, bumpsEpoch = true } = {}) {
    this.topics.limits = { ...LIMITS, isCompacted }
    this.topics.now = TIME
    this.bumpsEpoch = bumpsEpoch
  }

  get log(): RecordBatch[] {
    return [...batchesIn(Buffer.concat(this.topics.logs.get(NAME)!))]
  }

  /** What the applications have committed, in order. */
  get truth(): string[] {
    return this.written.filter(({ isCommitted }) => isCommitted).map(({ text }) => text)
  }

  /** What a read_committed consumer gets once no transaction is open. */
  get consumed(): string[] {
    return this.visible().map(textOf)
  }

  /** One batch. Producer 0 is idempotent, the others are transactional. */
  write(texts: string, id = 0): this {
    const state = this.producer(id)
    const records = texts.split(' ').map((text, offset) => {
      const [key, value] = text.split('=')
      this.written.push({ text, openBy: id === 0 ? null : id, isCommitted: id === 0 })
      return record(offset, {
        timestamp: TIME + this.written.length - 1,
        key: Buffer.from(key!),
        value: value === undefined ? null : Buffer.from(value),
      })
    })
    const producer = { id: BigInt(id), epoch: state.epoch, baseSequence: state.sequence }
    state.sequence += records.length
    this.topics.append(NAME, encodeBatch({ records, producer, isTransactional: id !== 0 }))
    return this
  }

  end(id: number, commits: boolean, bumpsEpoch = this.bumpsEpoch): this {
    for (const write of this.written) {
      if (write.openBy === id) Object.assign(write, { openBy: null, isCommitted: commits })
    }
    if (bumpsEpoch) this.producers.set(id, { epoch: this.producer(id).epoch + 1, sequence: 0 })
    this.topics.append(NAME, marker(0, BigInt(id), commits, { epoch: this.producer(id).epoch }))
    return this
  }

  /** Aborts whatever is open, as a restart of the transactional producers does. */
  abortAll(): void {
    for (const id of [...this.producers.keys()]) if (id !== 0) this.end(id, false, true)
  }

  /** Elects a replica that has only the first batches. @returns the others */
  elect(kept: number): Buffer[] {
    this.topics.epoch += 1
    return this.topics.logs.get(NAME)!.splice(kept)
  }

  async save(batches: readonly Buffer[]): Promise<string> {
    return (await madeSalvage([{ batches }])).folder
  }

  produce(folders: string | readonly string[], choice: Partial<ProduceChoice> = {}) {
    this.known.push(...[folders].flat())
    return produce(this.topics, folders, choice, { folders: this.known })
  }

  /** Removes superseded records. As in Kafka, a batch keeps its offsets and gets a new base timestamp. */
  compact({ tombstones = false } = {}): void {
    const visible = this.visible()
    const newest = new Map(visible.map((stored) => [String(stored.key), stored]))
    const removed = this.log.flatMap((batch) => {
      const records = [...recordsOf(batch)]
      const obsolete = records.filter(({ key, offset }) => {
        const last = newest.get(String(key))
        return last !== undefined && (offset < last.offset || (offset === last.offset && tombstones && !last.value))
      })
      // An aborted batch goes whole.
      return obsolete.length > 0 && !visible.some(({ offset }) => offset === records[0]!.offset) ? records : obsolete
    })
    this.cleanedCommitted ||= removed.some(
      (gone) =>
        !visible.some(({ offset }) => offset === gone.offset) && this.written[gone.timestamp! - TIME]!.isCommitted,
    )
    if (tombstones) this.topics.now += 2 * LIMITS.deleteRetentionMs!
    this.remove(removed.map(({ offset }) => offset))
  }

  /**
   * One pass of Kafka's cleaner over segments of one batch each. It stops at the active segment and at an open
   * transaction, and drops an empty batch unless that is its producer's last.
   * @param expires also removes tombstones, and the markers of transactions without records
   */
  clean({ expires = false } = {}): void {
    const { log, topics } = this
    const later = (batch: RecordBatch) =>
      log.filter(({ baseOffset, producer }) => baseOffset >= batch.baseOffset && producer?.id === batch.producer?.id)
    const markerOf = (batch: RecordBatch) => later(batch).find(({ isControl }) => isControl)
    const end = (log.find((batch) => batch.isTransactional && markerOf(batch) === undefined) ?? log.at(-1)!).baseOffset
    const newest = new Map(this.visible().flatMap((one) => (one.offset < end ? [[String(one.key), one.offset]] : [])))
    const needed = new Set<RecordBatch | undefined>()
    const cleaned = log.flatMap((batch) => {
      if (!topics.epochStarts.has(batch.leaderEpoch)) topics.epochStarts.set(batch.leaderEpoch, batch.baseOffset)
      if (batch.baseOffset >= end) return batch.bytes
      if (batch.isControl) return expires && !needed.has(batch) ? [] : batch.bytes
      const records = [...recordsOf(batch)].filter(
        ({ key, value, offset }) => newest.get(String(key)) === offset && !(expires && value === null),
      )
      if (records.length === 0 && (expires || later(batch).length > 1)) return []
      needed.add(markerOf(batch))
      return encodeBatch({ ...batch, records })
    })
    topics.logs.set(NAME, cleaned)
  }

  remove(offsets: readonly number[]): void {
    const cleaned = this.log.map((batch) =>
      encodeBatch({ ...batch, records: [...recordsOf(batch)].filter(({ offset }) => !offsets.includes(offset)) }),
    )
    this.topics.logs.set(NAME, cleaned)
  }

  private visible(): KafkaRecord[] {
    const { log } = this
    return log.flatMap((batch, index) => {
      const end = log.slice(index).find(({ isControl, producer }) => isControl && producer?.id === batch.producer?.id)
      const isCommitted = end !== undefined && [...recordsOf(end)][0]!.key![3] === 1
      if (batch.isControl || (batch.isTransactional && !isCommitted)) return []
      return [...recordsOf(batch)].filter(({ offset }) => offset >= this.topics.logStartOffset)
    })
  }

  private producer(id: number) {
    if (!this.producers.has(id)) this.producers.set(id, { epoch: 0, sequence: 0 })
    return this.producers.get(id)!
  }
}
