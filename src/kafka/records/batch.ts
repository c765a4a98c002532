/** How the records of a batch are compressed (attributes, bits 0 to 2). */
export type Compression = 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd'

/**
 * A record batch as it is stored and fetched (magic 2, KIP-98; DefaultRecordBatch), with its records still compressed.
 */
export interface RecordBatch {
  /** The whole batch, byte for byte, from its base offset on. */
  readonly bytes: Buffer
  readonly baseOffset: number
  /** Inclusive. Compaction preserves it even if it removes the last records. */
  readonly lastOffset: number
  /** The leader epoch in which the batch was written. It distinguishes two records that have the same offset. */
  readonly leaderEpoch: number
  readonly compression: Compression
  /** With CreateTime each record has its own timestamp. With LogAppendTime all have `maxTimestamp`. */
  readonly timestampType: 'create' | 'append'
  /** The first record's CreateTime in ms since 1970. Null if it has none, or compaction has replaced it (KIP-534). */
  readonly baseTimestamp: number | null
  readonly maxTimestamp: number | null
  /** Null if the producer was not idempotent. */
  readonly producer: { readonly id: bigint; readonly epoch: number; readonly baseSequence: number } | null
  readonly isTransactional: boolean
  /** Whether the batch holds a transaction marker instead of data. */
  readonly isControl: boolean
  /** The number of records. After compaction it can be less than the number of offsets. */
  readonly records: number
}

/** One record, decompressed. */
export interface KafkaRecord {
  readonly offset: number
  /** Milliseconds since 1970, or null if the record has no timestamp. */
  readonly timestamp: number | null
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: readonly RecordHeader[]
}

export interface RecordHeader {
  readonly key: string
  readonly value: Buffer | null
}
