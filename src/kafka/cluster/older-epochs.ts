import { type EpochStretch, RecordEpochSearch } from './record-epoch-search.js'
import type { EpochStart, ReplicaLog } from './replica-log.js'

// DeleteRecords shortens a log's leader epoch history at once, but the new log start is written to disk only later.
// After a kill, the deleted records are back, and the history does not cover them. Example: the history begins with
// epoch 3 at offset 500, and the log starts at 0 again. This file reads the epochs of offsets 0-499 from their batches,
// and notes that records below 500 had been deleted.

/** A log that starts below its epoch history, and the first entry of that history. */
export interface ShortLog {
  readonly log: ReplicaLog
  readonly first: EpochStart
}

/** What the batches below a log's history show. */
export interface OlderEpochs {
  /** Empty if no record with an epoch lies there. */
  readonly epochs: readonly EpochStart[]
  /** Whether the first batch lies above the log start, as after compaction. */
  readonly beginsWithGap: boolean
}

export const NO_OLDER_EPOCHS: OlderEpochs = { epochs: [], beginsWithGap: false }

/**
 * Finds the epochs of the records below a log's epoch history, from their batches. The first fetch is at the log start,
 * since it may show that there are none: on a compacted log's follower, the first batch is where the history begins.
 */
export class OlderEpochSearch {
  #search: RecordEpochSearch | null = null
  #beginsWithGap = false
  /** The latest epoch of which a batch was seen below the history. */
  #latestEpoch = -1

  constructor(private readonly short: ShortLog) {}

  /**
   * Returns the next offset to fetch, or the epochs. Null: the batches could not be read, or have changed meanwhile.
   */
  accept(stretches: readonly EpochStretch[]): number | OlderEpochs | null {
    const { log, first } = this.short
    const [oldest] = stretches
    if (oldest === undefined) return null
    for (const { epoch, from } of stretches)
      if (from < first.startOffset) this.#latestEpoch = Math.max(this.#latestEpoch, epoch)
    if (this.#search === null) {
      const beginsWithGap = oldest.from > log.logStartOffset
      if (oldest.epoch === 0 && first.epoch === 0) return { epochs: [first], beginsWithGap }
      if (oldest.from >= first.startOffset || oldest.epoch < 0) return NO_OLDER_EPOCHS
      this.#beginsWithGap = beginsWithGap
      this.#search = new RecordEpochSearch(log.logStartOffset, first.startOffset)
    } else this.#search.accept(stretches)
    if (this.#search.moved) return null
    const probe = this.#search.probe()
    if (probe !== null) return probe
    // A compacted gap gets the epoch of the next batch. If that batch lies within the history, its epoch is dropped.
    const epochs = this.#search.result().epochs.filter(({ epoch }) => epoch <= Math.min(first.epoch, this.#latestEpoch))
    return { epochs, beginsWithGap: this.#beginsWithGap }
  }
}

/**
 * Adds the older epochs to a log, and sets `historyStart`, the offset below which records were deleted. It is null if
 * that offset lies somewhere in epoch 0, and absent if nothing shows a deletion.
 *
 * A history that starts within epoch 0 shows no deletion if the log begins with a gap. The follower of a compacted log
 * starts epoch 0 at its first batch, which may lie above its log start.
 */
export function withOlderEpochs({ log, first }: ShortLog, { epochs: older, beginsWithGap }: OlderEpochs): ReplicaLog {
  const last = older.at(-1)
  if (last === undefined) return log
  const epochs = older.concat(log.epochs.filter(({ epoch }) => epoch > last.epoch))
  const whole = { ...log, epochs, epochCoverage: 'whole' } as const
  if (!isStartHidden(last, first)) return { ...whole, historyStart: first.startOffset }
  return beginsWithGap ? whole : { ...whole, historyStart: null }
}

/**
 * Whether the broker's history may start anywhere in epoch 0. A broker reports only the end of an epoch, so nothing
 * says where epoch 0 starts. Below epoch 1, its answer is the same whether or not the history has epoch 0.
 */
function isStartHidden(older: { readonly epoch: number }, first: EpochStart): boolean {
  return older.epoch === 0 && first.epoch <= 1
}
