/** How the records of a batch are compressed (attributes, bits 0 to 2). */
export type Compression = 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd'

/**
 * One record batch as it lies in a log and comes from a broker (magic 2, KIP-98; DefaultRecordBatch). Its records are still compressed.
 */
export interface RecordBatch {
  /** The whole batch, byte for byte, from its base offset on. */
  readonly bytes: Buffer
  readonly baseOffset: number
  /** Inclusive. Compaction keeps it, also where the last records are gone. */
  readonly lastOffset: number
  /** The leader epoch in which it was written: part of what tells two records of the same offset apart. */
  readonly leaderEpoch: number
  readonly compression: Compression
  /** CreateTime: each record's own. LogAppendTime: `maxTimestamp` is that of all. */
  readonly timestampType: 'create' | 'append'
  /** Of the first record at CreateTime, ms since 1970; null: it has none, or compaction has replaced it (KIP-534). */
  readonly baseTimestamp: number | null
  readonly maxTimestamp: number | null
  /** Null: not idempotent. */
  readonly producer: { readonly id: bigint; readonly epoch: number; readonly baseSequence: number } | null
  readonly isTransactional: boolean
  /** Holds a marker of a transaction, no data. */
  readonly isControl: boolean
  /** Records that it holds; fewer than its offsets after compaction. */
  readonly records: number
}

/** One record, decompressed. */
export interface KafkaRecord {
  readonly offset: number
  /** ms since 1970; null: it has none. */
  readonly timestamp: number | null
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: readonly RecordHeader[]
}

export interface RecordHeader {
  readonly key: string
  readonly value: Buffer | null
}
