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
  /** Checkpointed high watermark; it may lie below the log start, and is then answered as the log start is not: as it is. */
  readonly highWatermark: number
  /** Ascending. The last may start at the log end: a leader that wrote nothing. */
  readonly epochs: readonly EpochEntry[]
  /** Bytes on disk. */
  readonly sizeBytes: number
  /** What DeleteRecords took away at `at` (ms), while only the shortened epochs are on disk, not the log start. */
  readonly notCheckpointed?: {
    readonly logStartOffset: number
    readonly epochs: readonly EpochEntry[]
    readonly at: number
  }
  /** Epochs of the records below the first entry, which the broker does not know any more; copies of the records carry them. */
  readonly forgottenEpochs?: readonly EpochEntry[]
}

/** What an offset takes on disk where a scenario does not say. */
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
 * Where `epoch` ends in this log: the largest epoch <= `epoch` that the log has, and the start of the next one (the log end for
 * the newest). Null for an epoch above the newest one, and for a log without epochs. For an epoch below the first entry the
 * answer is that epoch itself, ending where the first entry starts: epochs that never were (measured on 4.4.0, docs/contributing/kafka.md;
 * Kafka's LeaderEpochFileCache).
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

/** The epoch of the record at the log start, where the history reaches back to it; else null. */
export function epochOfLogStart(log: ReplicaLog): number | null {
  const first = log.epochs[0]
  return first !== undefined && first[1] <= log.logStartOffset ? first[0] : null
}

/** A new leader notes its epoch at its log end; an entry that would start there too, or has no lower epoch, goes. */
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

/** The log start is checkpointed once a minute (log.flush.start.offset.checkpoint.interval.ms). ms */
const START_CHECKPOINT_MS = 60_000

/** DeleteRecords: the shortened epochs are on disk at once, the log start with the next checkpoint (measured on 4.4.0). */
export function withRecordsDeleted(log: ReplicaLog, offset: number, at: number): ReplicaLog {
  const deleted = withLogStart(log, Math.min(offset, log.logEndOffset))
  if (deleted === log) return log
  const { logStartOffset } = log
  return { ...deleted, notCheckpointed: log.notCheckpointed ?? { logStartOffset, epochs: epochsOfRecords(log), at } }
}

/** What is on disk when its broker ends, at `at`: killed before the checkpoint it has its old records back, not their epochs. */
export function afterStop(log: ReplicaLog, killed: boolean, at: number): ReplicaLog {
  const { notCheckpointed: before, ...rest } = log
  if (before === undefined) return log
  if (!killed || at - before.at >= START_CHECKPOINT_MS) return rest
  return resized(log, { ...rest, logStartOffset: before.logStartOffset, forgottenEpochs: before.epochs })
}

/** The epochs of the records, whether the broker knows them or not: each batch carries its own. */
export function epochsOfRecords({ epochs, forgottenEpochs = [] }: ReplicaLog): readonly EpochEntry[] {
  const [first] = epochs
  if (first === undefined || forgottenEpochs.length === 0) return epochs
  const older = forgottenEpochs.filter(([, start]) => start < first[1])
  return older.at(-1)?.[0] === first[0] ? [...older, ...epochs.slice(1)] : [...older, ...epochs]
}

/** Records of one epoch that follow each other. */
export interface EpochSpan {
  readonly epoch: number
  readonly start: number
  /** Exclusive. */
  readonly end: number
}

/** All records of a log by the epochs that their batches carry. Where the history does not reach back to the log start, the epoch before it. */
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

/** Bytes follow the number of offsets left. */
function resized(before: ReplicaLog, after: ReplicaLog): ReplicaLog {
  const had = before.logEndOffset - before.logStartOffset
  const has = after.logEndOffset - after.logStartOffset
  if (has <= 0) return { ...after, sizeBytes: 0 }
  return { ...after, sizeBytes: had <= 0 ? has * BYTES_PER_OFFSET : Math.round((before.sizeBytes * has) / had) }
}

/** Records at the end, all of the newest epoch. */
export function withAppended(log: ReplicaLog, records: number, bytes = records * BYTES_PER_OFFSET): ReplicaLog {
  return {
    ...log,
    logEndOffset: log.logEndOffset + records,
    sizeBytes: log.sizeBytes + bytes,
  }
}
