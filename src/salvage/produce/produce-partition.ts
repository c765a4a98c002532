import { RequestFailedError } from '../../cluster/cluster.js'
import type { ProduceAnswer } from '../../cluster/records.js'
import type { TopicPartition } from '../../cluster/snapshot.js'
import type { Clock } from '../../lib/clock.js'
import { delayBeforeRetry, type RetryPolicy } from '../../recovery/apply/retry.js'
import { errorText } from '../../text/error-text.js'
import { count, counted } from '../../text/wording.js'
import type { OpenedSalvage } from '../reading/open-salvage.js'
import { byPlace, type Place, placeOf } from '../reading/transactions.js'
import { type LeftOut, nothingLeftOut } from './left-out.js'
import { keysIn, lastPlaceIn, NOTHING_PRESENT, type Present, sentAs } from './present.js'
import { type Produced, type ProduceJournal, recordsIn } from './produce-journal.js'
import type { PlannedRoute } from './produce-plan.js'
import { RaisedEpochs } from './raised-epochs.js'
import { encodeReady, type ReadyBatch, readyBatches } from './ready-batches.js'
import { savedHistory } from './saved-history.js'
import { PartlyCutError, stillThere } from './still-there.js'
import { type ClusterToProduce, NeedsChangeError, ProduceError, Target } from './target.js'

export type ProducerId = Produced['producer']

export interface PartitionOptions {
  readonly clock: Clock
  /** Of each request, ms. */
  readonly timeoutMs: number
  /** For partitions that are begun: one for all of this run. */
  readonly newProducer: () => Promise<ProducerId>
  readonly stop: AbortSignal
  /** So many records more are stored. */
  readonly onStored: (records: number) => void
}

/** What came of one partition. */
export interface ProducedPartition {
  readonly from: TopicPartition
  readonly to: TopicPartition
  /** Stored, by this run and earlier ones. */
  readonly records: number
  /** Of `records`. */
  readonly byEarlierRuns: number
  readonly leftOut: LeftOut
  /** One line; null: all was produced. */
  readonly failure: string | null
  /** Another run would go on with it. */
  readonly canGoOn: boolean
}

/** Sequences of a producer are int32, and go on at 0. */
const SEQUENCES = 2 ** 31
/** Some half a minute without a leader, or with too few replicas in sync. */
const RETRY: RetryPolicy = { retries: 10, firstDelayMs: 250, maxDelayMs: 5000 }

/** Produces one saved partition to its end, from where an earlier run stopped. */
export class PartitionProducer {
  private readonly target: Target
  private readonly leftOut = nothingLeftOut()
  private byEarlierRuns = 0
  private records = 0
  /** Batches that are stored, of all that were announced. */
  private kept = 0

  constructor(
    cluster: ClusterToProduce,
    private readonly salvage: OpenedSalvage,
    private readonly planned: PlannedRoute,
    private readonly journal: ProduceJournal,
    private readonly options: PartitionOptions,
  ) {
    this.target = new Target(cluster, planned.to, options)
  }

  /** Never rejects: what went wrong is in the answer. */
  async run(): Promise<ProducedPartition> {
    let canGoOn = true
    const failure = await this.produce().then(
      () => null,
      (error: unknown) => {
        if (error instanceof PartlyCutError) this.records = error.records
        const isRefused = error instanceof RequestFailedError && !error.retriable
        canGoOn = !isRefused && !(error instanceof NeedsChangeError)
        return isRefused ? `${errorText(error)}${ONCE_FIXED}` : errorText(error)
      },
    )
    const { saved, to } = this.planned
    const from = { topic: saved.topic, partition: saved.partition }
    const { leftOut, records } = this
    const byEarlierRuns = Math.min(this.byEarlierRuns, records)
    return { from, to, records, byEarlierRuns, leftOut, failure, canGoOn }
  }

  private async produce(): Promise<void> {
    this.refuseStopped()
    const { saved, transactions, limits, route } = this.planned
    const before = this.journal.of(route)
    if (before === null) await this.begin()
    const after = before === null ? null : await this.resume(before)
    const options = {
      choice: route.choice,
      maxMessageBytes: limits?.maxMessageBytes ?? null,
      needsKeys: limits?.isCompacted === true,
      present: await this.present(this.produced.producer.id),
      after,
    }
    for await (const batch of readyBatches(this.salvage, saved, transactions, options, this.leftOut)) {
      this.refuseStopped()
      await this.send(batch, options.maxMessageBytes)
    }
    const { log } = options.present
    // Where nothing had to be sent, the topic may have had it all: that holds only until an election cuts its log.
    const last = (await this.verified()) ?? (this.kept === 0 && log !== null ? lastPlaceIn(log) : null)
    await this.journal.append({ type: 'done', route, kept: this.kept, ...(last === null ? {} : { last }) })
  }

  /** What was announced until now. */
  private get produced(): Produced {
    const produced = this.journal.of(this.planned.route)
    if (produced === null) throw new Error('nothing was begun')
    return produced
  }

  private refuseStopped(): void {
    if (this.options.stop.aborted) throw new ProduceError('stopped')
  }

  private async begin(): Promise<void> {
    const { route, contents } = this.planned
    const { id, epoch } = await this.options.newProducer()
    const since = await this.target.logEnd()
    await this.journal.append({ type: 'begun', route, contents, producer: { id: String(id), epoch }, since })
  }

  /** Looks for what was produced before: elections may have cut it since. @returns up to where all was produced */
  private async resume(produced: Produced): Promise<Place | null> {
    const { kept, last } = await stillThere(this.target, produced, this.planned.limits)
    if (last !== null) await this.target.replicated(last.offset)
    const there = produced.batches.slice(0, kept)
    const after = there.at(-1)?.last ?? null
    this.kept = kept
    this.records = recordsIn(there)
    this.byEarlierRuns = this.records
    if (kept < produced.acknowledged) await this.renew()
    return after
  }

  /** The broker expects what it has lost, or nothing: the next epoch of a producer begins at 0 anywhere. */
  private renew(): Promise<void> {
    return this.journal.append({ type: 'renewed', route: this.planned.route, kept: this.kept })
  }

  /**
   * Whether all that was acknowledged is there: an unclean election in between cuts it, and what is sent later may be stored anyway.
   * @returns where the last record stands; null: not known
   */
  private async verified(): Promise<Place | null> {
    const { producer, since, batches: announced } = this.produced
    const batches = announced.slice(0, this.kept)
    const sent = { producer, since, batches, acknowledged: this.kept }
    const { kept, last } = await stillThere(this.target, sent, this.planned.limits)
    if (kept === this.kept) return last
    const cut = recordsIn(batches.slice(kept))
    this.records -= cut
    throw new ProduceError(
      `${count(cut)} of ${counted(this.records + cut, 'record')} that were stored are gone: another election has cut them meanwhile`,
    )
  }

  /** What of the saved records the topic has already. */
  private async present(own: bigint): Promise<Present> {
    const { saved, limits, isOwnTopic } = this.planned
    if (!isOwnTopic) return NOTHING_PRESENT
    // Not known: it matters where a key was written again.
    const keys = limits?.isCompacted === false ? null : new Map<string, Place>()
    const batches = new Map<string, Place>()
    let first: Place | null = null
    const raised = new RaisedEpochs()
    for await (const { batch } of savedHistory(this.salvage, saved)) {
      first ??= placeOf(batch)
      if (batch.isControl) continue
      const sent = sentAs(batch)
      if (sent !== null) {
        batches.set(sent, placeOf(batch))
        raised.add(batch, sent)
      }
      if (keys !== null) for (const key of keysIn(batch)) keys.set(key, placeOf(batch))
    }
    if (first === null) return NOTHING_PRESENT
    const present = await this.target.present(first, { keys, batches, raised }, own)
    if (limits !== null || keys === null) return present
    const newer = [...(present.keys ?? [])].filter(([key, place]) => byPlace(place, keys.get(key) ?? place) > 0).length
    if (newer === 0) return { ...present, keys: null }
    throw new NeedsChangeError(
      `${counted(newer, 'saved key')} ${newer === 1 ? 'has' : 'have'} newer values in the topic, and whether it is compacted is not known: a saved value could replace them. Allow this user DescribeConfigs on it and run the same command again, or produce to another topic with --to`,
    )
  }

  /** @param isRenewed its producer begins again with it */
  private async send(batch: ReadyBatch, maxMessageBytes: number | null, isRenewed = false): Promise<void> {
    const { producer, batches } = this.produced
    const { records, last } = batch
    const before = batches[this.kept - 1]
    const sequence = before?.epoch === producer.epoch ? (before.sequence + before.records) % SEQUENCES : 0
    const bytes = encodeReady(batch, { ...producer, baseSequence: sequence }, maxMessageBytes)
    const { route } = this.planned
    await this.journal.append({ type: 'sending', route, sequence, records: records.length, last })
    if (!(await this.store(bytes, batch, producer, sequence))) {
      if (isRenewed) throw new ProduceError('the broker expects another batch')
      await this.renew()
      await this.verified()
      return this.send(batch, maxMessageBytes, true)
    }
    this.kept += 1
    this.records += records.length
    this.options.onStored(records.length)
  }

  /** Sends until the batch is stored. False: the broker has not the one before it, or has forgotten its producer. */
  private async store(
    bytes: Buffer,
    { records }: ReadyBatch,
    producer: ProducerId,
    sequence: number,
  ): Promise<boolean> {
    const { target } = this
    const send = async (isAgain: boolean): Promise<ProduceAnswer> =>
      isAgain && (await target.holds(producer, sequence)) ? { kind: 'duplicate' } : target.append(bytes, records.length)
    for (let attempt = 1; ; attempt += 1) {
      // No leader at the moment, a lost connection, a deadline: it may be stored by now.
      const answer = await send(attempt > 1).catch(
        (error: unknown) => ({ kind: 'failed', text: errorText(error) }) as const,
      )
      if (answer.kind === 'stored' || answer.kind === 'duplicate') return true
      if (answer.kind === 'refused' && LOST_PRODUCER.has(answer.name)) return false
      if (answer.kind === 'refused' && !answer.retriable) {
        throw new NeedsChangeError(`broker refused the records: ${answer.text}${ONCE_FIXED}`)
      }
      if (attempt > RETRY.retries || this.options.stop.aborted) throw new ProduceError(answer.text)
      await this.options.clock.sleep(delayBeforeRetry(RETRY, attempt))
    }
  }
}

const ONCE_FIXED = '; fix that and run the same command again, or produce to another topic with --to'

/** The broker has not the producer's last batch: it was cut. Before Kafka 2.5 also where the producer was forgotten. */
const LOST_PRODUCER: ReadonlySet<string> = new Set([
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'UNKNOWN_PRODUCER_ID',
  'INVALID_PRODUCER_EPOCH',
])
