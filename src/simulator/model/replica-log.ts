/** One entry of a log's leader epoch cache: the epoch and the offset of its first record. */
export type EpochEntry = readonly [epoch: number, startOffset: number]

/**
 * One replica's log on one broker's disk, as far as requests can see it. Offsets are numbers (at most 2^53-1).
 * An object is never changed: each change makes a new one, so that answers in progress keep what they saw.
 */
export interface ReplicaLog {
  readonly logDir: string
  readonly logStartOffset: number
  readonly logEndOffset: number
  /** The checkpointed high watermark. It may be below the log start offset, and is then reported unchanged. */
  readonly highWatermark: number
  /** The leader epoch cache, ascending. The last entry starts at the log end if that leader wrote nothing. */
  readonly epochs: readonly EpochEntry[]
  readonly sizeBytes: number
  /**
   * The log start and epochs from before a DeleteRecords at time `at` (ms). They are kept until the new log start is
   * checkpointed, because a kill before then brings the records back.
   */
  readonly notCheckpointed?: {
    readonly logStartOffset: number
    readonly epochs: readonly EpochEntry[]
    readonly at: number
  }
  /** The epochs of records before the first entry of `epochs`. The cache has lost them, but the batches carry them. */
  readonly forgottenEpochs?: readonly EpochEntry[]
}

/** The size of one record, unless the scenario gives the log's size. */
export const BYTES_PER_OFFSET = 100

export function emptyLog(logDir: string): ReplicaLog {
  return {
    logDir,
    logStartOffset: 0,
    logEndOffset: 0,
    highWatermark: 0,
    epochs: [],
    sizeBytes: 0,
  }
}

export function lastEpoch(log: ReplicaLog): number | null {
  const last = log.epochs.at(-1)
  return last === undefined ? null : last[0]
}

export interface EpochEnd {
  readonly epoch: number
  readonly endOffset: number
}

/**
 * Finds where `epoch` ends in this log, as Kafka's LeaderEpochFileCache does. The result is the log's largest epoch up
 * to `epoch`, with the start of the next epoch, or the log end for the newest. It is null if `epoch` is above the
 * newest epoch or the log has none.
 *
 * An epoch below the first entry is returned as it is, even if it never existed. For example, if the cache starts
 * with epoch 5 at offset 100, epoch 3 ends at offset 100 (measured on 4.4.0, docs/contributing/kafka.md).
 */
export function endOfEpoch(log: ReplicaLog, epoch: number): EpochEnd | null {
  let floor: EpochEntry | null = null
  for (const entry of log.epochs) {
    if (entry[0] > epoch) return { epoch: floor === null ? epoch : floor[0], endOffset: entry[1] }
    floor = entry
  }
  if (floor === null || floor[0] !== epoch) return null
  return { epoch, endOffset: log.logEndOffset }
}

/** The epoch of the record at the log start, or null if the epoch cache does not reach back that far. */
export function epochOfLogStart(log: ReplicaLog): number | null {
  const first = log.epochs[0]
  return first !== undefined && first[1] <= log.logStartOffset ? first[0] : null
}

/** Starts a new leader's epoch at its log end. Entries that also start there, or have a higher epoch, are dropped. */
export function withLeaderEpoch(log: ReplicaLog, epoch: number): ReplicaLog {
  if (lastEpoch(log) === epoch) return log
  const kept = log.epochs.filter(([known, start]) => known < epoch && start < log.logEndOffset)
  return { ...log, epochs: [...kept, [epoch, log.logEndOffset]] }
}

/** Drops everything from `offset` on. An entry that starts there goes too. */
export function truncatedTo(log: ReplicaLog, offset: number): ReplicaLog {
  if (offset >= log.logEndOffset) return log
  const logEndOffset = Math.max(offset, log.logStartOffset)
  return resized(log, {
    ...log,
    logEndOffset,
    highWatermark: Math.min(log.highWatermark, logEndOffset),
    epochs: log.epochs.filter(([, start]) => start < logEndOffset),
  })
}

/** Raises the log start, as DeleteRecords or a follower's leader does: the first entry then begins at the new start. */
export function withLogStart(log: ReplicaLog, logStartOffset: number): ReplicaLog {
  if (logStartOffset <= log.logStartOffset) return log
  if (logStartOffset > log.logEndOffset) {
    return { ...emptyLog(log.logDir), logStartOffset, logEndOffset: logStartOffset, highWatermark: logStartOffset }
  }
  let floor: EpochEntry | null = null
  for (const entry of log.epochs) if (entry[1] <= logStartOffset) floor = entry
  const later = log.epochs.filter(([, start]) => start > logStartOffset)
  const epochs: EpochEntry[] = floor === null ? later : [[floor[0], logStartOffset], ...later]
  return resized(log, { ...log, logStartOffset, highWatermark: Math.max(log.highWatermark, logStartOffset), epochs })
}

/** The log start is checkpointed once a minute (log.flush.start.offset.checkpoint.interval.ms). */
const START_CHECKPOINT_MS = 60_000

/**
 * Applies DeleteRecords. Kafka writes the shortened epoch cache at once, but the new log start only with the next
 * checkpoint (measured on 4.4.0).
 */
export function withRecordsDeleted(log: ReplicaLog, offset: number, at: number): ReplicaLog {
  const deleted = withLogStart(log, Math.min(offset, log.logEndOffset))
  if (deleted === log) return log
  const { logStartOffset } = log
  return { ...deleted, notCheckpointed: log.notCheckpointed ?? { logStartOffset, epochs: epochsOfRecords(log), at } }
}

/**
 * The log that remains on disk when its broker stops at time `at`. A kill before the next checkpoint brings deleted
 * records back, but not their entries in the epoch cache.
 */
export function afterStop(log: ReplicaLog, killed: boolean, at: number): ReplicaLog {
  const { notCheckpointed: before, ...rest } = log
  if (before === undefined) return log
  if (!killed || at - before.at >= START_CHECKPOINT_MS) return rest
  return resized(log, { ...rest, logStartOffset: before.logStartOffset, forgottenEpochs: before.epochs })
}

/** The epochs that the record batches carry, including those that the epoch cache has lost. */
export function epochsOfRecords({ epochs, forgottenEpochs = [] }: ReplicaLog): readonly EpochEntry[] {
  const [first] = epochs
  if (first === undefined || forgottenEpochs.length === 0) return epochs
  const older = forgottenEpochs.filter(([, start]) => start < first[1])
  return older.at(-1)?.[0] === first[0] ? [...older, ...epochs.slice(1)] : [...older, ...epochs]
}

/** A range of consecutive records with the same leader epoch. */
export interface EpochSpan {
  readonly epoch: number
  readonly start: number
  /** Exclusive. */
  readonly end: number
}

/** Splits a log into ranges by batch epoch. Records before the first known epoch get the epoch just below it. */
export function epochSpans(log: ReplicaLog): EpochSpan[] {
  const known = epochsOfRecords(log)
  const [first] = known
  const reachesBack = first !== undefined && first[1] <= log.logStartOffset
  const entries: readonly EpochEntry[] = reachesBack
    ? known
    : [[Math.max(0, (first?.[0] ?? 0) - 1), log.logStartOffset], ...known]
  return entries
    .map(([epoch, start], index) => ({ epoch, start, end: entries[index + 1]?.[1] ?? log.logEndOffset }))
    .filter(({ start, end }) => end > start)
}

/** Scales the log's size to its new number of offsets. */
function resized(before: ReplicaLog, after: ReplicaLog): ReplicaLog {
  const had = before.logEndOffset - before.logStartOffset
  const has = after.logEndOffset - after.logStartOffset
  if (has <= 0) return { ...after, sizeBytes: 0 }
  return { ...after, sizeBytes: had <= 0 ? has * BYTES_PER_OFFSET : Math.round((before.sizeBytes * has) / had) }
}

/** Appends records in the log's newest epoch. */
export function withAppended(log: ReplicaLog, records: number, bytes = records * BYTES_PER_OFFSET): ReplicaLog {
  return {
    ...log,
    logEndOffset: log.logEndOffset + records,
    sizeBytes: log.sizeBytes + bytes,
  }
}
