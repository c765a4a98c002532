import type { RecordBatch } from '../../kafka/records/batch.js'
import { MalformedBatchError } from '../../kafka/records/malformed-batch-error.js'
import { recordsOf } from '../../kafka/records/read-records.js'
import type { OffsetRange } from '../../kafka/replication/ranges.js'

/** The number of records that an election truncates, and their time span. */
export interface CountedRecords {
  readonly records: number
  /** In milliseconds since 1970. Null if no record has a timestamp. */
  readonly firstTimestamp: number | null
  readonly lastTimestamp: number | null
}

export const NO_RECORDS: CountedRecords = { records: 0, firstTimestamp: null, lastTimestamp: null }

export function sumOf(a: CountedRecords, b: CountedRecords): CountedRecords {
  return {
    records: a.records + b.records,
    firstTimestamp: pickKnown(Math.min, a.firstTimestamp, b.firstTimestamp),
    lastTimestamp: pickKnown(Math.max, a.lastTimestamp, b.lastTimestamp),
  }
}

/** Counts a batch's data records within these ranges. It decompresses the batch only if the header is not enough. */
export function countedIn(batch: RecordBatch, ranges: readonly OffsetRange[]): CountedRecords {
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
    // The checksum is right, so a producer wrote the batch this way. It is saved unchanged, and counted by its header.
    if (error instanceof MalformedBatchError) return whole
    throw error
  }
  return counted
}

function pickKnown(which: (a: number, b: number) => number, a: number | null, b: number | null): number | null {
  if (a === null) return b
  return b === null ? a : which(a, b)
}
