import type { RecordBatch } from '../../kafka/records/batch.js'
import { countBefore } from '../../lib/groups.js'
import { epochSpans, type ReplicaLog } from './replica-log.js'

/** The time between two records of one epoch, unless the scenario gives timestamps. */
const RECORD_AGE_MS = 250
/** The time between the last records of two consecutive epochs, unless the scenario gives timestamps. */
const EPOCH_AGE_MS = 600_000

/** Records of one epoch that were written together: no batch reaches across its end. */
export interface Run {
  /** Exclusive. */
  readonly end: number
  /** The timestamp of the run's last record. */
  readonly time: number
  /** The batch that a producer sent, as the leader stored it. Null if the records are generated when fetched. */
  readonly produced: RecordBatch | null
}

export interface GivenLog {
  readonly broker: number
  readonly log: ReplicaLog
  /** The timestamp of the log's last record. A plausible one is chosen if it is absent. */
  readonly lastTimestamp?: number | undefined
}

/**
 * Everything ever written to a partition, by leader epoch and offset. That pair identifies a record on every replica,
 * because each leader writes with its own epoch. Truncation removes nothing here: a log's epochs say which of these
 * records it holds.
 */
export class WrittenRecords {
  /** The runs of each epoch, in offset order. */
  readonly #runs = new Map<number, Run[]>()

  /** Assigns timestamps to the records of these logs, counting back from `now`. */
  constructor(logs: readonly Omit<GivenLog, 'broker'>[], now: number) {
    /** For each epoch, the offsets at which it ends in some log, with the last record's timestamp if it is given. */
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

  /** The run that holds this record. `after` is the end of the epoch's previous run, or 0. */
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

  /** The record's timestamp, which is never earlier than those of the records before it. */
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

  /** Adds generated records. `leader` is the leader's log before the append. */
  append(leader: ReplicaLog, records: number, now: number): void {
    this.#add(leader, { end: leader.logEndOffset + records, time: now, produced: null })
  }

  /** Adds a produced batch that already has its offsets and epoch. `leader` is the leader's log before the append. */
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
