import { HostError } from '../../hosts/files.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import type { RecordBatch } from '../../kafka/records/batch.js'
import type { Clock } from '../../lib/clock.js'
import { Pace } from '../../lib/pace.js'
import { delayBeforeRetry, type RetryPolicy } from '../../lib/retry.js'
import { errorText } from '../../lib/text/error-text.js'
import type { LogAnswer, LogRequest, LogSource } from './log-source.js'
import type { LogBounds, ReadingLog } from './reading-log.js'

/** Maximum logs per fetch. Many small logs need few requests, and a response still has room for most of them. */
const LOGS_PER_REQUEST = 64
/** The lower limit of a fetch's size. The size shrinks after a failure, since a slow broker may time out on more. */
const MIN_FETCH_BYTES = 64 * 1024

export interface BrokerReadOptions {
  readonly clock: Clock
  readonly retry: RetryPolicy
  /** Maximum size of a response. Two responses are in memory: one arrives while the other is written. */
  readonly maxBytes: number
  readonly timeoutMs: number
  /** Null means no limit. */
  readonly maxBytesPerSecond: number | null
  /** Returns why reading must stop, in one line, or null to continue. */
  readonly stopReason: () => string | null
  /** Resolves to the answer, or to null as soon as the take is stopped. */
  readonly unlessStopped: <T>(answer: Promise<T>) => Promise<T | null>
  /** Asks for a log's current start and end offsets. Resolves to null if they are unknown, and never rejects. */
  readonly boundsOf: (log: ReadingLog) => Promise<LogBounds | null>
  /** Called with the number of bytes just written. Rejects if no more may be written. */
  readonly onSaved: (bytes: number) => Promise<void>
  /** Called when a log has been read to its end or given up, and all that was read is written. */
  readonly onFinished: (log: ReadingLog) => void
}

/**
 * Fetches logs of one broker, several in each request, and saves them. One such run over all brokers is called a take.
 */
export class BrokerReader {
  private active: ReadingLog[] = []
  /** The logs that are not active yet, with the next one at the end. */
  private readonly waiting: ReadingLog[]
  /** The logs of failed requests. Each is fetched alone, so that one whose read hangs does not hold up the others. */
  private readonly suspects = new Set<ReadingLog>()
  private readonly maxBytesCeiling: number
  private maxBytes: number
  /** The number of consecutive requests that made no progress. */
  private failures = 0
  private readonly pace: Pace
  private readonly unfinished: Set<ReadingLog>

  constructor(
    private readonly records: LogSource,
    private readonly broker: number,
    private readonly logs: readonly ReadingLog[],
    private readonly options: BrokerReadOptions,
  ) {
    // Under a low rate limit, smaller responses keep the load even.
    const quarterSecond = (options.maxBytesPerSecond ?? Number.POSITIVE_INFINITY) / 4
    this.maxBytesCeiling = Math.max(MIN_FETCH_BYTES, Math.min(options.maxBytes, quarterSecond))
    this.maxBytes = this.maxBytesCeiling
    this.waiting = logs.toReversed()
    this.unfinished = new Set(logs)
    this.pace = new Pace(options.clock, options.maxBytesPerSecond, () => options.stopReason() !== null)
  }

  /**
   * Resolves when every log has been read to its end or given up, and all that was read is written.
   * @throws the system's error if a file cannot be written
   */
  async run(): Promise<void> {
    let saving: Promise<void> = Promise.resolve()
    try {
      while (this.hasMore()) {
        // The next response is fetched while the previous one is written.
        const answer = await this.ask()
        await saving
        saving = this.save(await this.take(answer))
        // A failure surfaces when the next round awaits this promise.
        saving.catch(() => {})
      }
      await saving
      // Finish the logs that were given up after a failed request or a stop.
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

  /** Fetches all active logs in one request. Returns null if it failed, or the take was stopped. */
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
      // A HostError is not retried here, because the disk's reader has already tried to reconnect.
      if (this.failures <= retry.retries && !(error instanceof HostError))
        await this.pace.pause(delayBeforeRetry(retry, this.failures))
      // Give up the waiting logs too, since each would fail only after the same delays.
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
    let hasProgressed = false
    for (const [index, log] of this.active.entries()) {
      const before = log.request?.offset
      const answer = byName.get(partitionName(log.partition))
      const { batches, search } = log.take(answer, index === 0)
      if (search) log.found(await this.options.boundsOf(log))
      if (batches.length > 0 || log.request === null) taken.set(log, batches)
      const isServed = log.request?.offset !== before
      hasProgressed ||= isServed
      ;(isServed ? served : unserved).push(log)
      if (answer?.kind === 'records') this.pace.received(answer.bytes.length)
    }
    // Logs that found no room in this response come first in the next request.
    this.active = [...unserved, ...served]
    await this.pauseAfter(answers, hasProgressed)
    return taken
  }

  private async pauseAfter(answers: readonly LogAnswer[], hasProgressed: boolean): Promise<void> {
    const throttled = Math.max(0, ...answers.map((answer) => (answer.kind === 'throttled' ? answer.pauseMs : 0)))
    if (hasProgressed) {
      this.failures = 0
      this.maxBytes = Math.min(this.maxBytesCeiling, this.maxBytes * 2)
    } else if (throttled > 0) {
      // A quota may count the bytes that a throttled response would have held. No pause is then long enough for a large
      // fetch, so the fetch must shrink.
      this.askForLess()
      await this.pace.pause(throttled)
    } else {
      this.failures += 1
      await this.pace.pause(delayBeforeRetry(this.options.retry, this.failures))
    }
  }

  private askForLess(): void {
    this.maxBytes = Math.max(MIN_FETCH_BYTES, Math.floor(this.maxBytes / 4))
  }

  private async save(taken: ReadonlyMap<ReadingLog, readonly RecordBatch[]>): Promise<void> {
    // Wait for all writes even if one fails, or the manifest would not match the files.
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
