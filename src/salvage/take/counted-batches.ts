import type { RecordBatch } from '../../kafka/records/batch.js'
import { MalformedBatchError } from '../../kafka/records/malformed-batch-error.js'
import { recordsOf } from '../../kafka/records/read-records.js'
import type { LostRange } from '../../kafka/replication/ranges.js'

/** Records that an election cuts: how many, and from when to when. */
export interface CountedRecords {
  readonly records: number
  /** ms since 1970; null: none, or they have no time. */
  readonly firstTimestamp: number | null
  readonly lastTimestamp: number | null
}

export const NO_RECORDS: CountedRecords = { records: 0, firstTimestamp: null, lastTimestamp: null }

/** Both together. */
export function sumOf(a: CountedRecords, b: CountedRecords): CountedRecords {
  return {
    records: a.records + b.records,
    firstTimestamp: nearest(Math.min, a.firstTimestamp, b.firstTimestamp),
    lastTimestamp: nearest(Math.max, a.lastTimestamp, b.lastTimestamp),
  }
}

/** The data records of a batch that lie in these ranges. It is decompressed only where its header is not enough. */
export function countedIn(batch: RecordBatch, ranges: readonly LostRange[]): CountedRecords {
  if (batch.isControl || batch.records === 0) return NO_RECORDS
  const whole = {
    records: batch.records,
    firstTimestamp: batch.timestampType === 'append' ? batch.maxTimestamp : batch.baseTimestamp,
    lastTimestamp: batch.maxTimestamp,
  }
  const isInside = ranges.some(({ from, to }) => from <= batch.baseOffset && batch.lastOffset <= to)
  if (isInside && whole.firstTimestamp !== null) return whole
  let counted = NO_RECORDS
  try {
    for (const { offset, timestamp } of recordsOf(batch)) {
      if (!ranges.some(({ from, to }) => from <= offset && offset <= to)) continue
      counted = sumOf(counted, { records: 1, firstTimestamp: timestamp, lastTimestamp: timestamp })
    }
  } catch (error) {
    // Its checksum is right: a producer wrote it so. It is saved as it is.
    if (error instanceof MalformedBatchError) return whole
    throw error
  }
  return counted
}

function nearest(which: (a: number, b: number) => number, a: number | null, b: number | null): number | null {
  if (a === null) return b
  return b === null ? a : which(a, b)
}
