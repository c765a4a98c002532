import type { TopicPartition } from './snapshot.js'

/** Records of a cluster's replicas: the port through which salvage/ reads them and produces them again. */
export interface ClusterRecords {
  /**
   * One Fetch as replica -3 (Kafka's FUTURE_LOCAL_REPLICA_ID) to this broker: record batches as they lie in its own logs, up to each log's end, above the
   * high watermark, too; needs READ on the topic (docs/contributing/kafka.md). The broker reads its segments for it: on a failing disk that may take the log
   * directory offline; look at its directories first. A partition is missing from the answer where the broker had no room left for it: ask again. Over a
   * connection of its own for each broker.
   * @throws TransportError
   */
  fetch(broker: number, wanted: readonly WantedRecords[], limits: FetchLimits): Promise<FetchedRecords[]>
  /** What producing to these topics has to respect. Those whose configuration may not be read are missing. @throws TransportError */
  topicLimits(topics: readonly string[]): Promise<ReadonlyMap<string, TopicLimits>>
  /**
   * Appends one batch, acks=all, to a partition led by `leader`. Not retried here.
   * @throws RequestFailedError; with `sent` it may have been stored
   */
  produce(leader: number, partition: TopicPartition, batch: Buffer, timeoutMs: number): Promise<ProduceAnswer>
}

export interface TopicLimits {
  /** Of one batch, as it is stored; null: not reported. */
  readonly maxMessageBytes: number | null
  /** LogAppendTime: the broker replaces the records' own times. */
  readonly setsAppendTime: boolean
  /** Of each key the newest value stays. */
  readonly isCompacted: boolean
  /** Records older than `retentionMs` are deleted. */
  readonly deletesByTime: boolean
  /** Null: for ever, or not reported. */
  readonly retentionMs: number | null
  /** Of each replica. Null: no limit, or not reported. */
  readonly retentionBytes: number | null
  /** How long a tombstone stays at least; null: not reported. */
  readonly deleteRetentionMs: number | null
  /** Null: not reported. */
  readonly minInsyncReplicas: number | null
  /** How far a record's timestamp may lie before the broker's clock; null: no limit. */
  readonly maxAge: TimestampLimit | null
  /** How far it may lie after the broker's clock; null: no limit. */
  readonly maxLead: TimestampLimit | null
}

export interface TimestampLimit {
  /** The topic setting that imposes the limit. */
  readonly name: string
  readonly ms: number
}

export interface WantedRecords extends TopicPartition {
  /** The batch that holds this offset comes whole, although it may begin before it. */
  readonly offset: number
}

export interface FetchLimits {
  /** Of the whole answer; its first batch comes whole, whatever its size. Brokers have a limit of their own (fetch.max.bytes, 55 MiB). Bytes. */
  readonly maxBytes: number
  /** Of each partition but the first; left out: `maxBytes`. Bytes. */
  readonly maxBytesPerPartition?: number
  /** How long the broker holds the request while it has no record for it. Left out: it answers at once. */
  readonly waitMs?: number
  /** ms */
  readonly timeoutMs: number
}

export type FetchedRecords = TopicPartition &
  (
    | {
        readonly kind: 'records'
        /** Whole batches and possibly the beginning of one more. Empty at the log end. */
        readonly bytes: Buffer
      }
    /** Below the log start or above the log end. */
    | { readonly kind: 'outOfRange' }
    /** The offset is only in tiered storage, and the broker did not deliver it from there. */
    | { readonly kind: 'remote'; readonly localStartOffset: number }
    /** Over its quota the client gets no partitions; ask again after so long, ms. */
    | { readonly kind: 'throttled'; readonly pauseMs: number }
    | { readonly kind: 'error'; readonly code: number; readonly text: string; readonly retriable: boolean }
  )

/**
 * A batch that is sent again, among the last five of its producer, is `stored` at the offset of the first time, and not twice; an older one is refused with
 * OUT_OF_ORDER_SEQUENCE_NUMBER (measured on 4.4.0). duplicate: what Kafka's protocol also has for it, without an offset.
 */
export type ProduceAnswer =
  /** `isRepeated`: the leader had the batch already. It does not show that in a topic with LogAppendTime. */
  | { readonly kind: 'stored'; readonly baseOffset: number; readonly isRepeated?: true }
  | { readonly kind: 'duplicate' }
  | {
      readonly kind: 'refused'
      readonly code: number
      readonly name: string
      readonly text: string
      readonly retriable: boolean
    }
