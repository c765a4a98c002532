import type { Cluster } from '../../kafka/cluster/cluster.js'
import type { ClusterRecords, ProduceAnswer } from '../../kafka/cluster/records.js'
import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { knownLeader, type PartitionState, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { RecordBatch } from '../../kafka/records/batch.js'
import { delayBeforeRetry, LOOK_AGAIN } from '../../lib/retry.js'
import { byPlace, type Place, placeOf } from '../reading/places.js'
import { type ReplicaReadOptions, replicaBatches } from '../reading/replica-batches.js'
import { endOf, writtenSince } from './log-places.js'
import type { ProducerId } from './sent-batch.js'

/** The cluster operations that a replay needs. */
export type ClusterToProduce = Pick<Cluster, 'readPartitions' | 'readReplicaLogs'> & {
  readonly records: ClusterRecords
}

/** The cluster operations that the replay of one partition needs. */
export interface TargetReads extends Pick<ClusterToProduce, 'records'> {
  /** Returns the partition's state, or one line that says why it is missing. */
  stateOf(partition: TopicPartition): Promise<PartitionState | string | undefined>
  /**
   * Reads the leader's offsets and epoch history. An `earlier` reading lets it confirm all epochs in one round of
   * requests, instead of searching for each.
   */
  logOf(leader: number, partition: LogToRead): Promise<PartitionEvidence | undefined>
}

export interface LogToRead {
  readonly state: PartitionState
  readonly earlier: PartitionEvidence | undefined
}

/** A partition was not replayed, or not completely. The message is one line. */
export class ProduceError extends Error {
  override readonly name = 'ProduceError'
}

/** The same command would fail again until something is changed. The message says what to change. */
export class NeedsChangeError extends ProduceError {}

/** The log from which the records were chosen is no longer the leader's log. */
export class TruncatedError extends ProduceError {
  constructor(message = 'another election has truncated the log during this run') {
    super(message)
  }
}

/** Another replay is writing to the partition. Both would send the records that the topic still lacks. */
export class ConcurrentReplayError extends ProduceError {
  /** @param hasOverlapped whether this run has stored a batch after the other one's, without having seen that */
  constructor(hasOverlapped: boolean) {
    super(
      `another replay is writing to this partition${hasOverlapped ? ', and the last batches of the two may hold the same records' : ''}: wait until it ends`,
    )
  }
}

/**
 * Added to the leader epochs of a --to topic, whose epochs and offsets are unrelated to the saved ones. This makes
 * whatever its applications write newer than every saved record.
 */
export const OTHER_TOPIC_EPOCHS = 2 ** 30

/** The leader's log, and the partition's state when the log was read. */
export interface LeaderLog extends ReplicaLog {
  readonly state: PartitionState
  /** Every record beyond the log's end was written after this time, in milliseconds since 1970. */
  readonly askedAtMs: number
}

/** The partition that a replay produces to, as its leader has it. */
export class Target {
  private leader: number | null = null
  /** The last known end of the log. The next batch is stored there or later. */
  private end: Place = { epoch: -1, offset: 0 }

  readonly partition: TopicPartition
  private readonly firstEpoch: number
  /** The last reading of the log, which the run takes over from the preview. It only shortens the next one. */
  lastRead: PartitionEvidence | undefined

  constructor(
    private readonly cluster: TargetReads,
    {
      to,
      isOwnTopic,
      lastRead,
    }: { readonly to: TopicPartition; readonly isOwnTopic: boolean; readonly lastRead?: PartitionEvidence | undefined },
    private readonly options: ReplicaReadOptions,
  ) {
    this.partition = to
    this.lastRead = lastRead
    this.firstEpoch = isOwnTopic ? 0 : OTHER_TOPIC_EPOCHS
  }

  /**
   * Appends a batch. After any answer but `stored` or `duplicate`, the leader is looked up again.
   * @throws ProduceError, RequestFailedError, TransportError
   */
  async append(batch: Buffer, records: number): Promise<ProduceAnswer> {
    const leader = this.leader ?? (await this.log()).broker
    this.leader = null
    const answer = await this.cluster.records.produce(leader, this.partition, batch, this.options.timeoutMs)
    if (answer.kind !== 'refused') this.leader = leader
    if (answer.kind === 'stored') this.end = { epoch: this.end.epoch, offset: answer.baseOffset + records }
    return answer
  }

  /** The next batch is stored at this leader epoch and offset or later, even if an election replaces the log. */
  get nextPlace(): Place {
    return this.end
  }

  /** Reads the leader's log, and moves `nextPlace` to its end. @throws ProduceError, TransportError */
  async refresh(): Promise<LeaderLog> {
    const log = await this.log()
    this.end = endOf(log)
    return log
  }

  get monotonicMs(): number {
    return this.options.clock.monotonicMs()
  }

  get nowMs(): number {
    return this.options.clock.now().getTime()
  }

  /**
   * Looks up the leader, and reads its offsets and epoch history, but no records.
   * @throws ProduceError, TransportError
   */
  async log(): Promise<LeaderLog> {
    const askedAtMs = this.nowMs
    const name = partitionName(this.partition)
    const state = (await this.cluster.stateOf(this.partition)) ?? `${name} has no leader`
    if (typeof state === 'string') throw new ProduceError(state)
    const leader = knownLeader(state.leader)
    if (leader === null) throw new ProduceError(`${name} has no leader`)
    this.lastRead = await this.cluster.logOf(leader, { state, earlier: this.lastRead })
    const log = this.lastRead?.replicas[0]
    if (log?.kind !== 'read')
      throw new ProduceError(log?.reason ?? `broker ${leader} did not report the log of ${name}`)
    this.leader = leader
    const epochs = log.epochs.map((start) => ({ ...start, epoch: this.firstEpoch + start.epoch }))
    return { ...log, epochs, state: this.withShiftedEpoch(state), askedAtMs }
  }

  /**
   * Whether the log holds the batch that was sent last. If it does, this waits until all in-sync replicas have it. A
   * retry cannot rely on deduplication, because brokers forget a producer, and do so sooner if its records' timestamps
   * are old.
   * @throws ProduceError, ReplicaReadError, TransportError
   */
  async holds(producer: ProducerId, sequence: number): Promise<boolean> {
    const log = await this.log()
    for await (const batches of this.batches(log, writtenSince(log, this.end))) {
      for (const batch of batches) {
        const { producer: own, lastOffset } = batch
        if (own?.id !== producer.id || own.epoch !== producer.epoch || own.baseSequence !== sequence) continue
        await this.replicated(lastOffset)
        this.end = { epoch: batch.leaderEpoch, offset: lastOffset + 1 }
        return true
      }
    }
    this.end = endOf(log)
    return false
  }

  /** Resolves once all in-sync replicas have the record at this offset. @throws ProduceError, TransportError */
  async replicated(offset: number): Promise<void> {
    const { clock, timeoutMs } = this.options
    const deadline = clock.monotonicMs() + timeoutMs
    for (let look = 1; ; look += 1) {
      const { highWatermark } = await this.log()
      if (highWatermark === null || highWatermark > offset) return
      if (clock.monotonicMs() >= deadline) {
        throw new ProduceError('the last batch is stored by its leader alone: too few replicas are in sync')
      }
      await clock.sleep(delayBeforeRetry(LOOK_AGAIN, look))
    }
  }

  /**
   * Streams the leader's batches from offset `from` up to, but excluding, `end`. A busy log would never end by itself.
   * @throws ReplicaReadError
   */
  async *batches(
    { broker, logEndOffset }: ReplicaLog,
    from: number,
    end: number = logEndOffset,
    isStoppable = true,
  ): AsyncGenerator<readonly RecordBatch[], void, undefined> {
    if (from >= end) return
    const { signal: _, ...unstoppable } = this.options
    const options = isStoppable ? this.options : unstoppable
    for await (const batches of replicaBatches(this.cluster.records, broker, this.partition, from, options)) {
      yield batches.filter(({ baseOffset }) => baseOffset < end).map((batch) => this.withShiftedEpoch(batch))
      if (batches.some(({ lastOffset }) => lastOffset + 1 >= end)) return
    }
  }

  /** Whether the last known leader has nothing from this offset on. It takes one request, where `log` takes several. */
  async endsAt(offset: number): Promise<boolean> {
    if (this.leader === null) return false
    const limits = { maxBytes: 1, timeoutMs: this.options.timeoutMs }
    const [answer] = await this.cluster.records
      .fetch(this.leader, [{ ...this.partition, offset }], limits)
      .catch(() => [])
    return answer?.kind === 'records' && answer.bytes.length === 0
  }

  /** Reads the batch at this place. Returns undefined if the log no longer has it. @throws ReplicaReadError */
  async batchAt(log: ReplicaLog, place: Place): Promise<RecordBatch | undefined> {
    for await (const batches of this.batches(log, place.offset, place.offset + 1)) {
      return batches.find((batch) => byPlace(placeOf(batch), place) === 0)
    }
    return undefined
  }

  private withShiftedEpoch<T extends { readonly leaderEpoch: number }>(read: T): T {
    return this.firstEpoch === 0 ? read : { ...read, leaderEpoch: this.firstEpoch + read.leaderEpoch }
  }
}
