import type { RecordBatch } from '../../kafka/records/batch.js'
import { MalformedBatchError } from '../../kafka/records/malformed-batch-error.js'
import { recordCursor } from '../../kafka/records/read-records.js'
import type { StoredRecord } from '../../kafka/records/stored-record.js'
import type { OffsetRange } from '../../kafka/replication/ranges.js'
import type { SalvagedFile } from '../manifest.js'
import type { OpenedSalvage } from '../reading/open-salvage.js'
import { byPlace, placeOf, spanOf } from '../reading/places.js'
import type { SavedPartition } from '../reading/saved-partition.js'
import { savedBatches } from '../reading/saved-partition.js'

/** What one folder holds of a partition. */
export interface SavedSource {
  readonly salvage: OpenedSalvage
  readonly saved: SavedPartition
  /** Whether the operator named the folder. Other folders only complete the history. */
  readonly isNamed: boolean
  /** Whether an earlier run has produced the folder to the same target. */
  readonly wasProduced: boolean
}

/** A log that holds a batch, and the offsets that count in that log. */
export interface Holder {
  /** The folder, or null for the leader's log. */
  readonly source: SavedSource | null
  readonly ranges: readonly OffsetRange[]
}

/** One batch, however many logs hold it. */
export interface HistoryBatch {
  /** The version with the most records, since compaction may have gone further on one replica than on another. */
  readonly batch: RecordBatch
  readonly holders: readonly Holder[]
}

type Batches = AsyncGenerator<HistoryBatch, void, undefined>

/**
 * Yields a partition's history: the batches of all folders and replicas in the order of writing, by leader epoch and
 * then offset.
 * @param fromLeader batches of the leader to merge in, ascending
 * @throws InputFileError
 */
export async function* savedHistory(sources: readonly SavedSource[], fromLeader?: AsyncIterable<RecordBatch>): Batches {
  const logs = sources.flatMap((source) => source.saved.files.map((file) => batchesOf(source, file)))
  if (fromLeader !== undefined) logs.push(leaderBatches(fromLeader))
  const heads = new Map<Batches, HistoryBatch>()
  const advance = async (log: Batches): Promise<void> => {
    const next = await log.next()
    if (next.done === true) heads.delete(log)
    else heads.set(log, next.value)
  }
  try {
    for (const log of logs) await advance(log)
    while (heads.size > 0) {
      const { batch } = [...heads.values()].reduce((a, b) =>
        (byPlace(placeOf(a.batch), placeOf(b.batch)) || b.batch.records - a.batch.records) <= 0 ? a : b,
      )
      const same = [...heads].filter(([, head]) => byPlace(placeOf(head.batch), placeOf(batch)) === 0)
      yield { batch, holders: same.flatMap(([, { holders }]) => holders) }
      for (const [log] of same) await advance(log)
    }
  } finally {
    // Close the files that are still open if the reader stops early.
    await Promise.all(logs.map((log) => log.return()))
  }
}

/** The logs that hold the record at this offset. The first and last batch of a file can reach beyond its ranges. */
export function holdersOf({ holders }: HistoryBatch, offset: number): Holder[] {
  return holders.filter(({ ranges }) => ranges.some(({ from, to }) => from <= offset && offset <= to))
}

/** Whether every holder has all offsets of the batch, so that `holdersOf` gives the same for each. */
export function isHeldWhole({ batch: { baseOffset, lastOffset }, holders }: HistoryBatch): boolean {
  return holders.every(({ ranges }) => ranges.some(({ from, to }) => from <= baseOffset && lastOffset <= to))
}

/** The records of a batch, up to the first one that does not decode. */
export function decodable(batch: RecordBatch): StoredRecord[] {
  const records: StoredRecord[] = []
  try {
    for (const next = recordCursor(batch); records.length < batch.records;) records.push(next())
  } catch (error) {
    if (!(error instanceof MalformedBatchError)) throw error
  }
  return records
}

async function* batchesOf(source: SavedSource, file: SalvagedFile): Batches {
  const holders = [{ source, ranges: file.ranges }]
  for await (const batches of savedBatches(source.salvage.folder, file)) {
    for (const batch of batches) yield { batch, holders }
  }
}

async function* leaderBatches(batches: AsyncIterable<RecordBatch>): Batches {
  for await (const batch of batches) yield { batch, holders: [{ source: null, ranges: [spanOf(batch)] }] }
}
