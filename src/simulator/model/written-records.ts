import type { RecordBatch } from '../../kafka/records/batch.js'
import { countBefore } from '../../lib/groups.js'
import { epochSpans, type ReplicaLog } from './replica-log.js'

/** Where nothing says when records were written: so far are two of one epoch apart. ms */
const RECORD_AGE_MS = 250
/** The same for the last records of two epochs. ms */
const EPOCH_AGE_MS = 600_000

/** Records of one epoch that were written together: no batch reaches across its end. */
export interface Run {
  /** Exclusive. */
  readonly end: number
  /** Of its last record, ms. */
  readonly time: number
  /** What a producer sent, as the leader stored it; null: records that are worked out when someone fetches them. */
  readonly produced: RecordBatch | null
}

export interface GivenLog {
  readonly broker: number
  readonly log: ReplicaLog
  /** ms; undefined: a plausible one */
  readonly lastTimestamp?: number | undefined
}

/**
 * What was ever written to a partition, by epoch and offset: that names one record, whichever replicas have it, since a leader writes with an epoch of its
 * own. Nothing is taken away here when a log is cut; a log's epochs say what it holds.
 */
export class WrittenRecords {
  /** By epoch; ascending. */
  readonly #runs = new Map<number, Run[]>()

  /** Works out when the records of these logs were written. @param now ms */
  constructor(logs: readonly Omit<GivenLog, 'broker'>[], now: number) {
    /** By epoch: ends of logs, with the time of the last record where it is given. */
    const ends = new Map<number, Map<number, number | undefined>>()
    let newest = 0
    for (const { log, lastTimestamp } of logs) {
      newest = Math.max(newest, log.epochs.at(-1)?.[0] ?? 0)
      for (const { epoch, end } of epochSpans(log)) {
        const known = ends.get(epoch) ?? new Map<number, number | undefined>()
        ends.set(epoch, known)
        if (end === log.logEndOffset && lastTimestamp !== undefined) known.set(end, lastTimestamp)
        else if (!known.has(end)) known.set(end, undefined)
      }
    }
    let later = { epoch: newest, time: now }
    for (const [epoch, known] of [...ends].sort(([a], [b]) => b - a)) {
      let above = { end: 0, time: later.time - (later.epoch - epoch) * EPOCH_AGE_MS }
      const runs = [...known]
        .sort(([a], [b]) => b - a)
        .map(([end, given], index): Run => {
          const time = given ?? Math.max(0, index === 0 ? above.time : above.time - (above.end - end) * RECORD_AGE_MS)
          above = { end, time }
          return { end, time, produced: null }
        })
      this.#runs.set(epoch, runs.reverse())
      later = { epoch, time: above.time }
    }
  }

  /** The run that holds this record, and where it begins at the earliest. */
  runAt(epoch: number, offset: number): { readonly run: Run; readonly after: number } | null {
    const runs = this.#runs.get(epoch) ?? []
    const index = countBefore(runs, ({ end }) => end <= offset)
    const run = runs[index]
    return run === undefined ? null : { run, after: runs[index - 1]?.end ?? 0 }
  }

  /** Whether this log's record at the offset was sent by a client, and so is not one that the scenario describes. */
  isProduced(log: ReplicaLog, offset: number): boolean {
    const span = epochSpans(log).find(({ start, end }) => start <= offset && offset < end)
    return span !== undefined && this.runAt(span.epoch, offset)?.run.produced != null
  }

  /** When a record was written, ms: not before those in front of it. */
  timeOf(epoch: number, offset: number): number {
    const found = this.runAt(epoch, offset)
    if (found === null) return 0
    const { run, after } = found
    const before = after > 0 ? (this.runAt(epoch, after - 1)?.run.time ?? 0) : this.#lastTimeBefore(epoch)
    const time = run.time - (run.end - 1 - offset) * RECORD_AGE_MS
    return Math.max(0, time, Math.min(before, run.time))
  }

  #lastTimeBefore(epoch: number): number {
    let time = 0
    for (const [other, runs] of this.#runs) if (other < epoch) time = Math.max(time, runs.at(-1)?.time ?? 0)
    return time
  }

  /** Records that are worked out, at the end of the leader's log as it is. @param now ms */
  append(leader: ReplicaLog, records: number, now: number): void {
    this.#add(leader, { end: leader.logEndOffset + records, time: now, produced: null })
  }

  /** One batch, with its offsets and epoch, at the end of the leader's log as it is. */
  produce(leader: ReplicaLog, batch: RecordBatch, now: number): void {
    this.#add(leader, { end: batch.lastOffset + 1, time: batch.maxTimestamp ?? now, produced: batch })
  }

  #add(leader: ReplicaLog, run: Run): void {
    const epoch = leader.epochs.at(-1)?.[0] ?? 0
    const runs = this.#runs.get(epoch)
    if (runs === undefined) this.#runs.set(epoch, [run])
    else runs.push(run)
  }

  /** The producer of each batch that was sent to the simulator, and that this log holds. */
  producersIn(log: ReplicaLog): NonNullable<RecordBatch['producer']>[] {
    return epochSpans(log).flatMap(({ epoch, start, end }) =>
      (this.#runs.get(epoch) ?? []).flatMap(
        (run) => (start < run.end && run.end <= end && run.produced?.producer) || [],
      ),
    )
  }

  /** The last batches of a producer that this log holds, newest first, at most `count`. */
  lastOf(producer: bigint, log: ReplicaLog, count: number): RecordBatch[] {
    const found: RecordBatch[] = []
    for (const { epoch, start, end } of epochSpans(log).reverse()) {
      const runs = this.#runs.get(epoch) ?? []
      for (let index = runs.length - 1; index >= 0; index--) {
        const run = runs[index]
        if (run === undefined || run.end <= start) break
        if (run.end > end || run.produced?.producer?.id !== producer) continue
        found.push(run.produced)
        if (found.length === count) return found
      }
    }
    return found
  }
}
