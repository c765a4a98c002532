import { setImmediate as nextTurn } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import type { ProduceAnswer } from '../../kafka/cluster/records.js'
import { sealBatch } from '../../kafka/records/encode-batch.js'
import type { Clock } from '../../lib/clock.js'
import { untilStopped } from '../../lib/deadline.js'
import { delayBeforeRetry, type RetryPolicy } from '../../lib/retry.js'
import { errorText } from '../../lib/text/error-text.js'
import { count, counted } from '../../lib/text/wording.js'
import { packSpans } from '../reading/packed-places.js'
import { sizeOf } from '../reading/places.js'
import { Copies, CopyScan, firstOffsetOf } from './copies.js'
import type { LogFollower } from './log-follower.js'
import { endOf, isTruncated, lastPlaceIn } from './log-places.js'
import { PartlyCutError, type RoutedHistory } from './missing-records.js'
import type { PlannedRoute } from './plan-route.js'
import type { Entry, SendingEntry } from './produce-journal.js'
import type { Comparison } from './race-facts.js'
import type { TargetState } from './read-target.js'
import type { ReadyBatch } from './ready-batches.js'
import { isMinIsrOutOfReach, refusalText, TOO_FEW_REPLICAS, tooFewReplicasText } from './refusals.js'
import { type ProducerId, type SentBatch, sentKey } from './sent-batch.js'
import { type LeaderLog, NeedsChangeError, ProduceError, type Target, TruncatedError } from './target.js'

export interface SenderOptions {
  readonly clock: Clock
  /** The producer with which every partition of this run begins. */
  readonly sharedProducer: () => Promise<ProducerId>
  readonly newProducer: () => Promise<ProducerId>
  /** Resolves when the entry is on the disk. */
  readonly journal: (entry: Entry) => Promise<void>
  readonly stop: AbortSignal
}

/** Sequences of a producer are int32, and go on at 0. */
const SEQUENCES = 2 ** 31
/** Some half a minute without a leader, or with too few replicas in sync. */
export const RETRY: RetryPolicy = { retries: 10, firstDelayMs: 250, maxDelayMs: 5000 }

type Numbering = Pick<SentBatch, 'producer' | 'sequence'>
/** Work for the time in which the broker stores a batch. It never rejects. */
type Meanwhile = () => Promise<void>

/** Journals the batches of one partition, and stores each of them once. */
export class BatchSender {
  /** The batches that this run has stored. */
  readonly sent: SentBatch[] = []
  /** Journalled batches that the topic does not hold, by sentKey. */
  readonly missing = new Set<string>()
  /** The number of records that an election has cut during this run. */
  cutRecords = 0

  constructor(
    private readonly target: Target,
    private readonly planned: PlannedRoute,
    private readonly options: SenderOptions,
  ) {}

  async deliver(batch: ReadyBatch, history: RoutedHistory, state: TargetState, meanwhile?: Meanwhile): Promise<void> {
    // A full disk is to stop the replay here, and not while this batch covers a newer value.
    state.scratch.makeRoom()
    const compared = state.follower?.watch(batch.records)
    const send = (numbering: Numbering): Promise<boolean> =>
      this.send(batch, numbering, state.follower, compared, meanwhile)
    if (await send(await this.numberingOf(batch, history))) return
    // The leader has forgotten the producer, or has lost its batches: only the first case allows going on.
    await this.journalCheck('checked', await this.unlessStopped(this.verify(history, state)))
    if (!(await send({ producer: await this.unlessStopped(this.options.newProducer()), sequence: 0 }))) {
      throw new ProduceError('the broker expects another batch')
    }
  }

  refuseStopped(): void {
    if (this.options.stop.aborted) throw new ProduceError('stopped')
  }

  /** For work that sends nothing. The next run repeats it, as it would after a kill. */
  unlessStopped<T>(work: Promise<T>): Promise<T> {
    return untilStopped(work, this.options.stop).catch((error: unknown) => {
      this.refuseStopped()
      throw error
    })
  }

  journalCheck(type: 'checked' | 'done', log: LeaderLog | null): Promise<void> {
    const last = log === null ? null : lastPlaceIn(log)
    return this.options.journal({ type, route: this.planned.route, missing: [...this.missing], last })
  }

  /** Checks that no election has cut the copies, or the log on which the choice of records rests. */
  async verify(history: RoutedHistory, before: TargetState): Promise<LeaderLog> {
    const log = await this.target.refresh()
    const { follower, survey } = before
    const isCut = isTruncated(log, follower?.last ?? lastPlaceIn(before.log))
    if (follower !== null && !isCut && this.sent.every((batch) => follower.hasSeen(batch))) return log
    const from =
      this.sent.length === 0 ? log.logEndOffset : firstOffsetOf([...this.sent, { since: endOf(before.log) }], log)
    const scan = new CopyScan(new Copies(this.sent), log, from)
    for await (const batches of this.target.batches(log, from)) {
      for (const batch of batches) {
        scan.add(batch)
        survey.retries.addLate(batch)
      }
    }
    scan.finish()
    // Within one leader epoch nothing is cut, so a gap is the cleaner's work.
    const witness = log.state.leaderEpoch === before.log.state.leaderEpoch ? lastPlaceIn(log) : null
    const cut = this.sent.filter((batch) => !scan.isPresent({ ...batch, witness }))
    this.cutRecords = recordsIn(cut)
    if (cut.length > 0) {
      if (cut[0] !== this.sent.at(-cut.length) && history.limits?.isCompacted !== true) throw new PartlyCutError()
      throw new ProduceError(
        `${count(this.cutRecords)} of ${counted(recordsIn(this.sent), 'record')} that were stored are gone: another election has truncated them meanwhile`,
      )
    }
    if (isCut) throw new TruncatedError()
    return log
  }

  /** The size of an earlier run's batch that the topic lacks, if this run has yet to send its first one. */
  recordsToRepeat(history: RoutedHistory): number | undefined {
    const unanswered = lastBatches(history).find((batch) => !batch.isStored && this.missing.has(sentKey(batch)))
    return unanswered === undefined || this.sent.length > 0 ? undefined : sizeOf(unanswered.origins)
  }

  /** The last batch of a killed run may still reach the broker. Sent under the same number, it is stored only once. */
  private async numberingOf({ origins }: ReadyBatch, history: RoutedHistory): Promise<Numbering> {
    const earlier = lastBatches(history)
    const previous = this.sent.at(-1)
    if (previous === undefined) {
      const unanswered = earlier.find((batch) => !batch.isStored && isDeepStrictEqual([...batch.origins], origins))
      if (unanswered !== undefined) return unanswered
    } else if (earlier.every(({ producer }) => producer !== previous.producer)) {
      return { producer: previous.producer, sequence: (previous.sequence + sizeOf(previous.origins)) % SEQUENCES }
    }
    // An earlier run's producer gets no new batch: a copy of its folder may have used the next sequence already.
    if (previous !== undefined) await this.journalCheck('checked', null)
    return { producer: await this.unlessStopped(this.options.sharedProducer()), sequence: 0 }
  }

  /** Journals the batch, then stores it. @returns false if the broker rejects its sequence */
  private async send(
    batch: ReadyBatch,
    { producer, sequence }: Numbering,
    follower: LogFollower | null,
    compared: Comparison | undefined,
    meanwhile: Meanwhile | undefined,
  ): Promise<boolean> {
    const { route, saved } = this.planned
    const { origins } = batch
    const since = this.target.nextPlace
    const bytes = sealBatch(batch.draft(), { ...producer, baseSequence: sequence })
    const entry: SendingEntry = {
      type: 'sending',
      route,
      topicId: saved.topicId,
      producerId: String(producer.id),
      sequence,
      origins: origins.map(({ epoch, from, to }) => [epoch, from, to]),
      since,
      ...(compared && { compared }),
    }
    await this.options.journal(entry)
    const sending = { producer, sequence, origins: packSpans(origins), since, isStored: false, witness: null }
    this.missing.add(sentKey(sending))
    follower?.expect({ ...entry, origins }, sending)
    if (!(await this.store(bytes, batch, sending, follower, meanwhile))) return false
    this.missing.delete(sentKey(sending))
    this.sent.push({ ...sending, isStored: true })
    return true
  }

  /** Sends until the batch is stored. False: the broker has not the one before it, or has forgotten its producer. */
  private async store(
    bytes: Buffer,
    { records }: ReadyBatch,
    { producer, sequence }: Numbering,
    follower: LogFollower | null,
    meanwhile: Meanwhile | undefined,
  ): Promise<boolean> {
    const { target } = this
    const { limits } = this.planned
    let hopeless = 0
    const send = async (isAgain: boolean): Promise<ProduceAnswer> =>
      isAgain && (await target.holds(producer, sequence)) ? { kind: 'duplicate' } : target.append(bytes, records.length)
    for (let attempt = 1; ; attempt += 1) {
      // No leader at the moment, a lost connection, a deadline: it may be stored by now.
      const answering = send(attempt > 1).catch(
        (error: unknown) => ({ kind: 'failed', text: errorText(error) }) as const,
      )
      // The request leaves in the next turn of the event loop, together with those of other partitions.
      if (meanwhile !== undefined) await nextTurn().then(nextTurn).then(meanwhile)
      const answer = await answering
      if (answer.kind === 'stored' || answer.kind === 'duplicate') return true
      if (answer.kind === 'refused' && LOST_PRODUCER.has(answer.name)) return false
      if (answer.kind === 'refused' && !answer.retriable) {
        throw new NeedsChangeError(refusalText(answer, target.partition.topic))
      }
      if (answer.kind === 'refused' && TOO_FEW_REPLICAS.has(answer.name)) {
        const state = (await target.log().catch(() => null))?.state ?? null
        // A follower may have joined just after the refusal, so it takes a second one to be sure.
        if (state !== null && isMinIsrOutOfReach(limits, state)) hopeless += 1
        if (hopeless > 1 || attempt > RETRY.retries) throw new NeedsChangeError(tooFewReplicasText(limits, state))
      }
      if (attempt > RETRY.retries || this.options.stop.aborted) throw new ProduceError(answer.text)
      // The batch may be stored, and the cleaner does not wait. A read that fails here is repeated after the next attempt.
      await follower?.follow().catch(() => null)
      await this.unlessStopped(this.options.clock.sleep(delayBeforeRetry(RETRY, attempt)))
    }
  }
}

function lastBatches({ journals, route }: RoutedHistory): SentBatch[] {
  return journals.flatMap((journal) => journal.batches(route, null).slice(-1))
}

function recordsIn(batches: readonly SentBatch[]): number {
  return batches.reduce((sum, { origins }) => sum + sizeOf(origins), 0)
}

/** The broker has not the producer's last batch: it was cut. Before Kafka 2.5 also where the producer was forgotten. */
const LOST_PRODUCER: ReadonlySet<string> = new Set([
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'UNKNOWN_PRODUCER_ID',
  'INVALID_PRODUCER_EPOCH',
])
