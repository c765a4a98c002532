import type { ClusterRecords, FetchedRecords, WantedRecords } from '../../kafka/cluster/records.js'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { TransportError } from '../../kafka/protocol/transport/transport-error.js'
import type { RecordBatch } from '../../kafka/records/batch.js'
import { MalformedBatchError } from '../../kafka/records/malformed-batch-error.js'
import { batchesIn, isIntact } from '../../kafka/records/read-batches.js'
import { mergeRanges, type OffsetRange, within } from '../../kafka/replication/ranges.js'
import type { Clock } from '../../lib/clock.js'
import { spanOf } from '../reading/places.js'
import type { LogSource } from './log-source.js'

/** Maximum size of the copy in memory. Later records exist only on the broker's disk. */
const MAX_COPY_BYTES = 64 * 1024 * 1024
const ANSWER_BYTES = 4 * 1024 * 1024
/** How long the broker holds a fetch until a record arrives. */
const FETCH_WAIT_MS = 200
/** The shortest time between two fetches without a record, in case the broker does not hold them. */
const IDLE_MS = 20

interface Tail {
  readonly start: WantedRecords
  readonly batches: RecordBatch[]
  /** The next offset to fetch. Null once the broker has refused this log, or has sent a damaged batch. */
  next: number | null
}

/**
 * Copies what producers append to some logs of one broker, as a follower does. The copy is in memory, so that nothing
 * delays the next fetch, and a save later reads it as if it were the broker. This keeps what a leader accepts while it
 * is being stopped.
 */
export class GrowingLogs implements LogSource {
  readonly #tails: ReadonlyMap<string, Tail>
  #bytes = 0

  constructor(
    private readonly records: Pick<ClusterRecords, 'fetch'>,
    readonly broker: number,
    starts: readonly WantedRecords[],
    private readonly timeoutMs: number,
  ) {
    this.#tails = new Map(starts.map((start) => [partitionName(start), { start, batches: [], next: start.offset }]))
  }

  /** Fetches once. Returns false if the broker no longer serves these logs, or the copy has reached its size limit. */
  async catchUp(waitMs = 0): Promise<boolean> {
    const wanted = [...this.#tails.values()].flatMap(({ start, next }) =>
      next === null ? [] : { ...start, offset: next },
    )
    if (wanted.length === 0 || this.#bytes >= MAX_COPY_BYTES) return false
    const limits = { maxBytes: ANSWER_BYTES, timeoutMs: this.timeoutMs, waitMs }
    const fetch = () => this.records.fetch(this.broker, wanted, limits)
    // A connection can break while its broker runs, so only a failure on the next one shows that the broker has gone.
    const answers = await fetch()
      .catch((error: unknown) => (error instanceof TransportError && error.failure === 'connection' ? fetch() : null))
      .catch(() => null)
    for (const answer of answers ?? []) this.#keep(answer)
    return answers !== null
  }

  /** Fetches for as long as that is possible, and a last time after `end` is aborted. */
  async follow(clock: Clock, end: AbortSignal): Promise<void> {
    while (!end.aborted) {
      const [bytesBefore, beganMs] = [this.#bytes, clock.monotonicMs()]
      if (!(await this.catchUp(FETCH_WAIT_MS))) return
      if (this.#bytes === bytesBefore && clock.monotonicMs() - beganMs < IDLE_MS) await clock.sleep(IDLE_MS)
    }
    await this.catchUp()
  }

  /** The offsets of a partition that were copied. */
  rangesOf(partition: TopicPartition): OffsetRange[] {
    const tail = this.#tails.get(partitionName(partition))
    if (tail === undefined) return []
    return within(mergeRanges(tail.batches.map(spanOf)), tail.start.offset, Number.POSITIVE_INFINITY)
  }

  async fetch(_broker: number, wanted: readonly WantedRecords[]): Promise<FetchedRecords[]> {
    return wanted.map(({ topic, partition, offset }) => {
      const batches = this.#tails.get(partitionName({ topic, partition }))?.batches ?? []
      const bytes = Buffer.concat(batches.filter(({ lastOffset }) => lastOffset >= offset).map(({ bytes }) => bytes))
      return { topic, partition, kind: 'records', bytes }
    })
  }

  #keep(answer: FetchedRecords): void {
    const tail = this.#tails.get(partitionName(answer))
    if (tail === undefined || answer.kind === 'throttled' || (answer.kind === 'error' && answer.retriable)) return
    if (answer.kind !== 'records' || !this.#append(tail, answer.bytes)) tail.next = null
  }

  /** Returns false at a damaged batch, which the broker would send again and again. */
  #append(tail: Tail, bytes: Buffer): boolean {
    try {
      for (const batch of batchesIn(bytes)) {
        if (!isIntact(batch)) return false
        if (batch.lastOffset < (tail.next ?? 0)) continue
        tail.batches.push(batch)
        tail.next = batch.lastOffset + 1
        this.#bytes += batch.bytes.length
      }
      return true
    } catch (error) {
      if (error instanceof MalformedBatchError) return false
      throw error
    }
  }
}
