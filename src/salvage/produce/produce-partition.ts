import { isDeepStrictEqual } from 'node:util'
import type { ProduceAnswer } from '../../kafka/cluster/records.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { Clock } from '../../lib/clock.js'
import { untilStopped } from '../../lib/deadline.js'
import { delayBeforeRetry, type RetryPolicy } from '../../lib/retry.js'
import { errorText } from '../../lib/text/error-text.js'
import { count, counted } from '../../lib/text/wording.js'
import { type Span, sizeOf } from '../reading/places.js'
import { Copies, CopyScan, firstOffsetOf } from './copies.js'
import type { LeftOut } from './findings.js'
import { type Finding, finding } from './findings.js'
import { LeaderTransactions } from './leader-transactions.js'
import { holds, lastPlaceIn } from './log-places.js'
import { missingRecords, PartlyCutError, type RoutedHistory } from './missing-records.js'
import { overwrittenValues, REWRITE_ROUNDS } from './overwritten-values.js'
import { failureOf, type PlannedRoute } from './plan-route.js'
import type { Entry } from './produce-journal.js'
import { keyWrites, readTarget, type TargetState } from './read-target.js'
import { encodeReady, type ReadyBatch, readyBatches } from './ready-batches.js'
import { RecordChoice } from './record-choice.js'
import { type ProducerId, type SentBatch, sentKey } from './sent-batch.js'
import { type LeaderLog, NeedsChangeError, ProduceError, Target, type TargetReads } from './target.js'
import { minIsrObstacle, OR_OTHER_TOPIC } from './topic-checks.js'

export interface PartitionOptions {
  readonly clock: Clock
  /** When the run began, on the monotonic clock. */
  readonly startedMs: number
  /** Of each request, ms. */
  readonly timeoutMs: number
  /** The producer with which every partition of this run begins. */
  readonly sharedProducer: () => Promise<ProducerId>
  readonly newProducer: () => Promise<ProducerId>
  /** Resolves when the entry is on the disk. */
  readonly journal: (entry: Entry) => Promise<void>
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
  readonly findings: readonly Finding[]
  /** One line; null: all was produced. */
  readonly failure: string | null
  /** Another run would go on with it. */
  readonly canGoOn: boolean
}

/** Sequences of a producer are int32, and go on at 0. */
const SEQUENCES = 2 ** 31
/** Some half a minute without a leader, or with too few replicas in sync. */
const RETRY: RetryPolicy = { retries: 10, firstDelayMs: 250, maxDelayMs: 5000 }

/** The time that producers get to retry once a partition takes writes. A Java client backs off for a second at most. */
const PRODUCER_RETRY_MS = 5000

/** Between two looks at a transaction that is still open. */
const TRANSACTION_POLL_MS = 1000

/** The leader's log after a run's writes, and the writes to its keys since the comparison. */
interface Verified {
  readonly log: LeaderLog
  readonly during: LeaderTransactions
}

type Numbering = Pick<SentBatch, 'producer' | 'sequence'>

/** Produces what one partition lacks. It compares again, since the topic may have changed, but never sends more than the preview counted. */
export class PartitionProducer {
  private readonly target: Target
  private choice: RecordChoice | null = null
  /** The batches that this run has stored. */
  private readonly sent: SentBatch[] = []
  /** Journalled batches that the topic does not hold, by sentKey. */
  private readonly missing = new Set<string>()
  /** The number of records that an election has cut during this run. */
  private cutRecords = 0
  /** The number of records in `sent` that are the application's own, written again. */
  private rewritten = 0
  /** The values that were overwritten at the last check. Null: none was made. */
  private overwritten: readonly Span[] | null = null

  constructor(
    cluster: TargetReads,
    private readonly planned: PlannedRoute,
    private readonly options: PartitionOptions,
  ) {
    this.target = new Target(cluster, planned.to, { ...options, signal: options.stop })
  }

  /** Never rejects: what went wrong is in the answer. */
  async run(): Promise<ProducedPartition> {
    const { saved, to, history, obstacle, canGoOn, stored } = this.planned
    const result =
      history === null
        ? { failure: obstacle, canGoOn }
        : await this.produce(history).then(() => ({ failure: null, canGoOn: true }), failureOf)
    const { leftOut, findings: before } = this.choice ?? this.planned
    const { overwritten } = this
    const findings =
      overwritten === null
        ? before
        : [...before.filter(({ code }) => code !== 'overwritten'), ...finding('overwritten', overwritten)]
    const earlier = this.choice?.restored ?? stored
    const records = Math.max(0, earlier + recordsIn(this.sent) - this.rewritten - this.cutRecords)
    const from = { topic: saved.topic, partition: saved.partition }
    return { from, to, records, byEarlierRuns: Math.min(earlier, records), leftOut, findings, ...result }
  }

  private async produce(history: RoutedHistory): Promise<void> {
    const { target } = this
    this.refuseStopped()
    const writableMs =
      this.planned.obstacle === null ? this.options.startedMs : await this.unlessStopped(this.awaitMinIsr())
    if (this.planned.mayBeRetried) await this.unlessStopped(this.awaitRetries(writableMs))
    const state = await this.unlessStopped(readTarget(target, history))
    if (state.scan.lastCopy !== null) await this.unlessStopped(target.replicated(state.scan.lastCopy))
    for (const batch of history.copies.batches) if (!state.scan.isPresent(batch)) this.missing.add(sentKey(batch))
    if (history.copies.batches.length > 0) await this.journalCheck('checked', state.log)

    const choice = new RecordChoice(history, state, this.options.clock.now().getTime())
    this.choice = choice
    await this.sendMissing(history, state, choice).catch(async (error: unknown) => {
      // The first failure is the one to report, and `overwritten` keeps what this attempt leaves wrong.
      if (this.mayHaveOverwritten(state)) await this.restoreNewest(history, state).catch(() => null)
      throw error
    })
    const waiting = choice.leftOut.keyInTransaction
    await this.journalCheck(waiting === 0 ? 'done' : 'checked', await this.restoreNewest(history, state))
    if (waiting > 0) {
      throw new ProduceError(
        `an open transaction has written the keys of ${counted(waiting, 'record')}: wait until it ends`,
      )
    }
  }

  private async sendMissing(history: RoutedHistory, state: TargetState, choice: RecordChoice): Promise<void> {
    const missing = missingRecords(this.target, history, state, choice)
    let records = 0
    for await (const batch of readyBatches(missing, history.limits?.maxMessageBytes ?? null)) {
      this.refuseStopped()
      records += batch.records.length
      if (records > this.planned.records) {
        throw new ProduceError(
          `the topic lacks more than the ${counted(this.planned.records, 'record')} of the preview`,
        )
      }
      await this.deliver(batch, history, state)
      this.options.onStored(batch.records.length)
    }
  }

  private mayHaveOverwritten({ survey }: TargetState): boolean {
    return survey.keys !== null && this.sent.length > 0
  }

  private async deliver(batch: ReadyBatch, history: RoutedHistory, state: TargetState): Promise<void> {
    if (await this.send(batch, await this.numberingOf(batch, history))) return
    // The leader has forgotten the producer, or has lost its batches: only the first case allows going on.
    await this.journalCheck('checked', (await this.unlessStopped(this.verify(history, state))).log)
    if (!(await this.send(batch, { producer: await this.unlessStopped(this.options.newProducer()), sequence: 0 }))) {
      throw new ProduceError('the broker expects another batch')
    }
  }

  /** Verifies the run, and leaves no key with an older value on top. A stop waits for that, as it does for a write. */
  private async restoreNewest(history: RoutedHistory, state: TargetState): Promise<LeaderLog> {
    for (let round = 1; ; round += 1) {
      const verified = this.verify(history, state)
      const { log, during } = await (this.mayHaveOverwritten(state) ? verified : this.unlessStopped(verified))
      this.overwritten = during.overwritten
      if (this.overwritten.length === 0 && !during.mayOverwrite) return log
      if (round > REWRITE_ROUNDS || (this.overwritten.length === 0 && this.options.stop.aborted)) {
        const [found] = finding('overwritten', this.overwritten)
        throw new ProduceError(found?.text ?? 'an open transaction has written replayed keys: wait until it ends')
      }
      if (this.overwritten.length === 0) await this.options.clock.sleep(TRANSACTION_POLL_MS)
      const values = overwrittenValues(this.target, log, this.overwritten)
      for await (const batch of readyBatches(values, history.limits?.maxMessageBytes ?? null)) {
        await this.deliver(batch, history, state)
        this.rewritten += batch.records.length
      }
    }
  }

  private refuseStopped(): void {
    if (this.options.stop.aborted) throw new ProduceError('stopped')
  }

  /** For work that neither journals nor sends. The next run repeats it, as it would after a kill. */
  private unlessStopped<T>(work: Promise<T>): Promise<T> {
    return untilStopped(work, this.options.stop).catch((error: unknown) => {
      this.refuseStopped()
      throw error
    })
  }

  /** A retry of an unacknowledged batch can be left out only if it reaches the leader before the replay does. */
  private async awaitRetries(writableMs: number): Promise<void> {
    const { clock } = this.options
    await clock.sleep(Math.max(0, writableMs + PRODUCER_RETRY_MS - clock.monotonicMs()))
  }

  /** Right after an election, followers need a moment to join the ISR. @returns since when the partition takes writes */
  private async awaitMinIsr(): Promise<number> {
    const { clock, startedMs } = this.options
    for (let attempt = 1; ; attempt += 1) {
      const obstacle = minIsrObstacle(this.planned.limits, (await this.target.refresh()).state)
      if (obstacle === null) return attempt === 1 ? startedMs : clock.monotonicMs()
      if (attempt > RETRY.retries) throw new NeedsChangeError(obstacle.text)
      await clock.sleep(delayBeforeRetry(RETRY, attempt))
      this.refuseStopped()
    }
  }

  private journalCheck(type: 'checked' | 'done', log: LeaderLog | null): Promise<void> {
    const last = log === null ? null : lastPlaceIn(log)
    return this.options.journal({ type, route: this.planned.route, missing: [...this.missing], last })
  }

  /** Checks that no election has cut the copies, or the log on which the choice of records rests. */
  private async verify(history: RoutedHistory, before: TargetState): Promise<Verified> {
    const log = await this.target.refresh()
    const copies = new Copies(this.sent)
    const keys = history.isOwnTopic && history.limits !== null ? before.survey.keys : null
    const from = Math.min(firstOffsetOf(this.sent, log), keys === null ? log.logEndOffset : before.log.logEndOffset)
    const during = new LeaderTransactions(before.survey, keys === null ? undefined : before.leader)
    const scan = new CopyScan(copies, log, from)
    for await (const batches of this.target.batches(log, from)) {
      for (const batch of batches) {
        scan.add(batch)
        if (keys !== null) during.add(batch, keyWrites(batch, copies, keys, false))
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
    const last = lastPlaceIn(before.log)
    if (last !== null && last.offset >= log.logStartOffset && !holds(log, last)) {
      throw new ProduceError('another election has truncated the log during this run')
    }
    return { log, during }
  }

  /** The last batch of a killed run may still reach the broker. Sent under the same number, it is stored only once. */
  private async numberingOf({ origins }: ReadyBatch, { journals, route }: RoutedHistory): Promise<Numbering> {
    const earlier = journals.flatMap((journal) => journal.batches(route, null).slice(-1))
    const previous = this.sent.at(-1)
    if (previous === undefined) {
      const unanswered = earlier.find((batch) => !batch.isStored && isDeepStrictEqual(batch.origins, origins))
      if (unanswered !== undefined) return unanswered
    } else if (earlier.every(({ producer }) => producer !== previous.producer)) {
      return { producer: previous.producer, sequence: (previous.sequence + sizeOf(previous.origins)) % SEQUENCES }
    }
    // An earlier run's producer gets no new batch: a copy of its folder may have used the next sequence already.
    if (previous !== undefined) await this.journalCheck('checked', null)
    return { producer: await this.unlessStopped(this.options.sharedProducer()), sequence: 0 }
  }

  /** Journals the batch, then stores it. @returns false if the broker rejects its sequence */
  private async send(batch: ReadyBatch, { producer, sequence }: Numbering): Promise<boolean> {
    const { route, saved, limits } = this.planned
    const { origins } = batch
    const since = this.target.nextPlace
    const bytes = encodeReady(batch, { ...producer, baseSequence: sequence }, limits?.maxMessageBytes ?? null)
    await this.options.journal({
      type: 'sending',
      route,
      topicId: saved.topicId,
      producerId: String(producer.id),
      sequence,
      origins: origins.map(({ epoch, from, to }) => [epoch, from, to]),
      since,
    })
    const key = sentKey({ producer, sequence })
    this.missing.add(key)
    if (!(await this.store(bytes, batch, producer, sequence))) return false
    this.missing.delete(key)
    this.sent.push({ producer, sequence, origins, since, isStored: true, witness: null })
    return true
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
        throw new NeedsChangeError(`broker refused the records: ${answer.text}; fix that and ${OR_OTHER_TOPIC}`)
      }
      if (attempt > RETRY.retries || this.options.stop.aborted) throw new ProduceError(answer.text)
      await this.unlessStopped(this.options.clock.sleep(delayBeforeRetry(RETRY, attempt)))
    }
  }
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
