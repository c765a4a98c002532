import { HostError } from '../../hosts/files.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import type { RecordBatch } from '../../kafka/records/batch.js'
import type { Clock } from '../../lib/clock.js'
import { Pace } from '../../lib/pace.js'
import { delayBeforeRetry, type RetryPolicy } from '../../lib/retry.js'
import { errorText } from '../../lib/text/error-text.js'
import type { LogAnswer, LogRequest, LogSource } from './log-source.js'
import type { LogBounds, ReadingLog } from './reading-log.js'

/** Logs in one request: many small ones need few requests, and an answer still has room for something of most. */
const LOGS_PER_REQUEST = 64
/** Asked for at least, bytes. After a failure it is less: a slow broker may need longer than the deadline for more. */
const LEAST_BYTES = 64 * 1024

export interface BrokerReadOptions {
  readonly clock: Clock
  readonly retry: RetryPolicy
  /** Of one answer, bytes. Two are in memory: one comes while the other is written. */
  readonly maxBytes: number
  /** ms */
  readonly timeoutMs: number
  /** Null: no limit. */
  readonly maxBytesPerSecond: number | null
  /** One line: why nothing more is read; null: go on. */
  readonly stopReason: () => string | null
  /** The answer, or null as soon as the take is stopped. */
  readonly unlessStopped: <T>(answer: Promise<T>) => Promise<T | null>
  /** Where a log begins and ends now; null: not reported. Never rejects. */
  readonly boundsOf: (log: ReadingLog) => Promise<LogBounds | null>
  /** So many bytes more are in files. Rejects where no more may be written. */
  readonly onSaved: (bytes: number) => Promise<void>
  /** Read to its end or given up, and all of it in files. */
  readonly onFinished: (log: ReadingLog) => void
}

/** Reads logs of one broker, several in each request, and saves them. */
export class BrokerReader {
  private active: ReadingLog[] = []
  /** The next one is last. */
  private readonly waiting: ReadingLog[]
  /** Logs of a request that failed. Each is asked for alone, so that one whose read hangs does not hold up the others. */
  private readonly suspects = new Set<ReadingLog>()
  private readonly mostBytes: number
  private maxBytes: number
  /** Answers in a row that brought nothing. */
  private failures = 0
  private readonly pace: Pace
  private readonly unfinished: Set<ReadingLog>

  constructor(
    private readonly records: LogSource,
    private readonly broker: number,
    private readonly logs: readonly ReadingLog[],
    private readonly options: BrokerReadOptions,
  ) {
    // Below a low rate smaller answers, so that the load stays even.
    const quarterSecond = (options.maxBytesPerSecond ?? Number.POSITIVE_INFINITY) / 4
    this.mostBytes = Math.max(LEAST_BYTES, Math.min(options.maxBytes, quarterSecond))
    this.maxBytes = this.mostBytes
    this.waiting = logs.toReversed()
    this.unfinished = new Set(logs)
    this.pace = new Pace(options.clock, options.maxBytesPerSecond, () => options.stopReason() !== null)
  }

  /** Resolves when each log was read to its end or given up, and what came of it is in files. @throws the system's error about a file */
  async run(): Promise<void> {
    let saving: Promise<void> = Promise.resolve()
    try {
      while (this.hasMore()) {
        // The next answer comes while the last one is written.
        const answer = await this.ask()
        await saving
        saving = this.save(await this.take(answer))
        // Awaited in the next round.
        saving.catch(() => {})
      }
      await saving
      // Those that a failed request or a stop has ended.
      for (const log of this.unfinished) await this.finish(log)
    } catch (error) {
      await saving.catch(() => {})
      for (const log of this.unfinished) await log.abandon()
      throw error
    }
  }

  private hasMore(): boolean {
    const stop = this.options.stopReason()
    if (stop !== null) {
      for (const log of this.logs) if (log.request !== null) log.giveUp(stop)
    }
    this.active = this.active.filter((log) => log.request !== null)
    while (this.active.length < (this.records.logsPerRequest ?? LOGS_PER_REQUEST)) {
      const [first, log] = [this.active[0], this.waiting.at(-1)]
      if (log === undefined || (first !== undefined && this.suspects.has(log))) break
      this.waiting.pop()
      if (log.request !== null) this.active.push(log)
    }
    return this.active.length > 0
  }

  /** One request for all active logs; null: it failed, or the take was stopped. */
  private async ask(): Promise<readonly LogAnswer[] | null> {
    await this.pace.ready()
    const { timeoutMs, retry, unlessStopped } = this.options
    const wanted = this.active.flatMap((log): LogRequest[] => (log.request === null ? [] : [log.request]))
    try {
      return await unlessStopped(this.records.fetch(this.broker, wanted, { maxBytes: this.maxBytes, timeoutMs }))
    } catch (error) {
      this.failures += 1
      this.askForLess()
      for (const log of this.active) this.suspects.add(log)
      this.waiting.unshift(...this.active.splice(0).reverse())
      // A disk has made its own attempts to reach its host.
      if (this.failures <= retry.retries && !(error instanceof HostError))
        await this.pace.pause(delayBeforeRetry(retry, this.failures))
      // Those behind the active ones would wait as long, each for nothing.
      else
        for (const log of this.logs) if (log.request !== null) log.giveUp(`broker ${this.broker}: ${errorText(error)}`)
      return null
    }
  }

  private async take(answers: readonly LogAnswer[] | null): Promise<ReadonlyMap<ReadingLog, readonly RecordBatch[]>> {
    const taken = new Map<ReadingLog, readonly RecordBatch[]>()
    if (answers === null) return taken
    const byName = new Map(answers.map((answer) => [partitionName(answer), answer]))
    const served: ReadingLog[] = []
    const unserved: ReadingLog[] = []
    let moved = false
    for (const [index, log] of this.active.entries()) {
      const before = log.request?.offset
      const answer = byName.get(partitionName(log.partition))
      const { batches, search } = log.take(answer, index === 0)
      if (search) log.found(await this.options.boundsOf(log))
      if (batches.length > 0 || log.request === null) taken.set(log, batches)
      const isServed = log.request?.offset !== before
      moved ||= isServed
      ;(isServed ? served : unserved).push(log)
      if (answer?.kind === 'records') this.pace.received(answer.bytes.length)
    }
    // Where there was no room for a log it comes first in the next request.
    this.active = [...unserved, ...served]
    await this.pauseAfter(answers, moved)
    return taken
  }

  private async pauseAfter(answers: readonly LogAnswer[], moved: boolean): Promise<void> {
    const throttled = Math.max(0, ...answers.map((answer) => (answer.kind === 'throttled' ? answer.pauseMs : 0)))
    if (moved) {
      this.failures = 0
      this.maxBytes = Math.min(this.mostBytes, this.maxBytes * 2)
    } else if (throttled > 0) {
      // A quota may count what the answer would have held: then no pause is ever long enough for a large one.
      this.askForLess()
      await this.pace.pause(throttled)
    } else {
      this.failures += 1
      await this.pace.pause(delayBeforeRetry(this.options.retry, this.failures))
    }
  }

  private askForLess(): void {
    this.maxBytes = Math.max(LEAST_BYTES, Math.floor(this.maxBytes / 4))
  }

  private async save(taken: ReadonlyMap<ReadingLog, readonly RecordBatch[]>): Promise<void> {
    // After a failure no write may still be under way, or the manifest would not match the files.
    const results = await Promise.allSettled(
      [...taken].map(async ([log, batches]) => {
        await log.save(batches)
        if (log.request === null) await this.finish(log)
      }),
    )
    for (const result of results) if (result.status === 'rejected') throw result.reason
    const batches = [...taken.values()].flat()
    await this.options.onSaved(batches.reduce((sum, { bytes }) => sum + bytes.length, 0))
  }

  private async finish(log: ReadingLog): Promise<void> {
    await log.finish()
    this.unfinished.delete(log)
    this.options.onFinished(log)
  }
}
