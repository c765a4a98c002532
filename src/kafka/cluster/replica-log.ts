/** A leader epoch and the offset of its first record in this log. */
export interface EpochStart {
  readonly epoch: number
  readonly startOffset: number
}

/**
 * The epoch of a log's last record. It is `none` if the log is empty, and `unknown` if the log has records but no
 * epochs, because of an old message format or a lost checkpoint.
 */
export type LastWrittenEpoch =
  { readonly kind: 'epoch'; readonly epoch: number } | { readonly kind: 'none' } | { readonly kind: 'unknown' }

const SHARED_EPOCHS = 4096
const writtenEpochs: LastWrittenEpoch[] = []

/** Wraps an epoch as a `LastWrittenEpoch`. The objects are shared, since most logs end in one of a few epochs. */
export function writtenEpoch(epoch: number): LastWrittenEpoch {
  if (epoch < 0 || epoch >= SHARED_EPOCHS) return { kind: 'epoch', epoch }
  writtenEpochs[epoch] ??= { kind: 'epoch', epoch }
  return writtenEpochs[epoch]
}

/**
 * Which of a log's records have a known leader epoch.
 * - whole: all of them. An empty log counts as whole.
 * - partial: not the oldest ones, because the log starts below its epoch history. This occurs if those batches could
 *   not be read, and in copies of compacted logs whose oldest records are lost.
 * - none: no record.
 */
export type EpochCoverage = 'whole' | 'partial' | 'none'

/**
 * One replica's log as its broker reported it. The end offset is exclusive, and equals the start if the log is empty.
 */
export interface ReplicaLog {
  readonly kind: 'read'
  readonly broker: number
  readonly logStartOffset: number
  readonly logEndOffset: number
  readonly lastWrittenEpoch: LastWrittenEpoch
  /**
   * The leader epoch history, ascending. The first entry starts at the log start, or above it if `epochCoverage` is
   * partial. Epochs without records, from a leader that never wrote, are left out. The list is empty if the log is
   * empty or has no epochs.
   */
  readonly epochs: readonly EpochStart[]
  /** Valid even if only the end of the epoch history was read. */
  readonly epochCoverage: EpochCoverage
  /**
   * Where the broker's own epoch history starts, if the log has records below that. Their epochs were read from the
   * batches. DeleteRecords and retention leave such a log if the broker is killed before it has checkpointed the new
   * log start. Null if the history starts somewhere in epoch 0, which no request shows. Absent if no such records were
   * seen.
   */
  readonly historyStart?: number | null
  /**
   * Set if the broker's epoch history begins below the log start. DeleteRecords and retention shorten both together, so
   * something other than Kafka has removed the oldest segments, such as an operator who had to free a full disk.
   */
  readonly hasMissingSegments?: true
  /** Null if it was not reported. After a crash it comes from the last checkpoint. */
  readonly highWatermark: number | null
  /** Null if it was not reported. */
  readonly sizeBytes: number | null
  readonly logDir: string | null
}

/** Whether DeleteRecords or retention has passed the log's first records, even if a kill has brought them back. */
export function showsDeletion({ logStartOffset, historyStart }: ReplicaLog): boolean {
  return logStartOffset > 0 || historyStart !== undefined
}

/**
 * Why a replica's log was not read.
 * - down, fenced, offlineLogDir: the cluster itself reports that the replica cannot serve.
 * - late: the broker did not answer within the recovery duration.
 * - moving: the log kept changing while it was read.
 * - the others: the read failed, although the cluster lists the replica as alive and online.
 */
export type NotReadCause =
  'down' | 'fenced' | 'offlineLogDir' | 'late' | 'moving' | 'permission' | 'wrongBroker' | 'connection' | 'error'

/** Whether the cluster itself reports that the replica cannot serve now. */
export function isAway(cause: NotReadCause): boolean {
  return cause === 'down' || cause === 'fenced' || cause === 'offlineLogDir'
}

/** Whether the broker answered that this user may not read the log. */
export function isReadDenied(replica: ReplicaLog | ReplicaNotRead): boolean {
  return replica.kind === 'notRead' && replica.cause === 'permission'
}

/** A replica's log as it lies on the disk of a stopped broker. No broker serves its records. */
export interface LogOnDisk {
  readonly log: ReplicaLog
  /** False if the log is damaged or may have been emptied, so that the replica may have held more. */
  readonly isWhole: boolean
  /** How many offsets after the end of `log` are left out, because an earlier incident saved them or gave them up. */
  readonly settledOffsets?: number
}

export interface ReplicaNotRead {
  readonly kind: 'notRead'
  readonly broker: number
  readonly cause: NotReadCause
  /** One line for the operator. */
  readonly reason: string
  /**
   * The log that a fenced broker reported anyway. It cannot be elected, but an election truncates it like any other.
   */
  readonly shown?: ReplicaLog
  /** The log as read earlier from the broker's disk (assessment/comparison/disk-logs.ts). Never set with `shown`. */
  readonly onDisk?: LogOnDisk
}

export type ReplicaRead = ReplicaLog | ReplicaNotRead

/** The log that a broker reported of its replica, fenced or not. */
export function reportedLog(replica: ReplicaRead | undefined): ReplicaLog | undefined {
  return replica?.kind === 'notRead' ? replica.shown : replica
}

/** The log that was read from the disk of an unavailable replica. */
export function diskLog(replica: ReplicaRead | undefined): LogOnDisk | undefined {
  return replica?.kind === 'notRead' ? replica.onDisk : undefined
}

/** A replica's log from either source. For comparing and showing: only `reportedLog` can be fetched. */
export function knownLog(replica: ReplicaRead | undefined): ReplicaLog | undefined {
  return reportedLog(replica) ?? diskLog(replica)?.log
}

/** The logs that the brokers have reported of a partition. None if its logs were not read. */
export function reportedLogsOf(evidence: Pick<PartitionEvidence, 'replicas'> | undefined): ReplicaLog[] {
  return evidence?.replicas.map(reportedLog).filter((log) => log !== undefined) ?? []
}

/** The logs of a partition that were reported, or read from a disk. */
export function knownLogsOf({ replicas }: Pick<PartitionEvidence, 'replicas'>): ReplicaLog[] {
  return replicas.map(knownLog).filter((log) => log !== undefined)
}

/** Whether a replica may hold records that no one has seen. */
export function mayHoldUnseen(replica: ReplicaRead): boolean {
  return reportedLog(replica) === undefined && diskLog(replica)?.isWhole !== true
}

/**
 * Where a log begins. `epoch` is that of its first record, or of the leader that found it empty, or null if unknown.
 */
export interface LogStart {
  readonly offset: number
  readonly epoch: number | null
}

/**
 * Why a replica may hold, or have held, more records than are known. The gravest cause comes first.
 * - diskLost: its old log went with its disk.
 * - maybeShortened: its broker has returned without the end of a log, and no other replica shows what this one held.
 * - maybeEmptied: it has no record from before the outage, as on a new disk.
 * - damaged: its disk was read, and the log there is not whole.
 * - uncompared: its log cannot be compared with the leader's, because leader epochs are missing.
 * - unread: its log was not read, or may have grown since.
 */
export const UNKNOWN_LOSS_CAUSES = [
  'diskLost',
  'maybeShortened',
  'maybeEmptied',
  'damaged',
  'uncompared',
  'unread',
] as const
export type UnknownLossCause = (typeof UNKNOWN_LOSS_CAUSES)[number]

export interface UnknownLoss {
  readonly broker: number
  readonly cause: UnknownLossCause
}

/** A partition's state, and what is known of each replica's log, in assignment order. */
export interface PartitionEvidence {
  readonly state: import('./snapshot.js').PartitionState
  readonly replicas: readonly ReplicaRead[]
  readonly readAt: Date
  /** Added by the assessment (assessment/steps/assessed-evidence.ts). Without it, the logs alone decide the ranking. */
  readonly standing?: ReplicaStanding
  /**
   * Added by the assessment: the offsets that none of these logs has, but that are known to have existed. They were
   * saved to a file, or seen on a replica that has since stopped, or a consumer group has committed past them.
   */
  readonly elsewhere?: readonly { readonly from: number; readonly to: number; readonly epoch: number | null }[]
  /**
   * Added by the assessment: the offsets that only an earlier reading of a stopped replica, or a group, shows to be
   * committed.
   */
  readonly committedEarlier?: NonNullable<PartitionEvidence['elsewhere']>
  /**
   * Added by the assessment: for a candidate leader, the replicas whose loss under it is unknown. A candidate has an
   * entry only if its list differs from what the logs alone suggest. For example, a last leader that has returned with
   * an empty log is listed although it was read. Read this through `unknownLossesOf`, which covers the other
   * candidates.
   */
  readonly unknownOn?: readonly { readonly leader: number; readonly replicas: readonly UnknownLoss[] }[]
  /**
   * Added by the assessment: nothing suggests that the partition ever had a record, and no unread replica will return.
   */
  readonly seemsUnwritten?: true
}

/** What the incident shows about the running replicas, beyond their epochs and end offsets. */
export interface ReplicaStanding {
  /** The brokers whose logs began again at offset 0. They have the newest epoch, and lack the older records. */
  readonly emptied: readonly number[]
  /** The brokers whose election endangers fewer records of the other replicas than that of the best log does. */
  readonly leastHarmful: readonly number[]
}

/** The log without its records from offset `end` on. */
export function logTruncatedTo(log: ReplicaLog, end: number): ReplicaLog {
  if (end >= log.logEndOffset) return log
  const logEndOffset = Math.max(end, log.logStartOffset)
  const epochs = log.epochs.filter(({ startOffset }) => startOffset < logEndOffset)
  const highWatermark = log.highWatermark === null ? null : Math.min(log.highWatermark, logEndOffset)
  return replicaLogOf(log.broker, log.logDir, { ...log, logEndOffset, epochs, highWatermark })
}

type LogOffsets = Pick<
  ReplicaLog,
  'logStartOffset' | 'logEndOffset' | 'epochs' | 'historyStart' | 'hasMissingSegments' | 'highWatermark' | 'sizeBytes'
>

/** Describes a log by its offsets and epochs, in the form in which a running broker reports one. */
export function replicaLogOf(broker: number, folder: string | null, offsets: LogOffsets): ReplicaLog {
  const { logStartOffset, logEndOffset, epochs, historyStart, highWatermark, sizeBytes } = offsets
  const [first, last] = [epochs[0], epochs.at(-1)]
  const isEmpty = logEndOffset <= logStartOffset
  return {
    kind: 'read',
    broker,
    logStartOffset,
    logEndOffset,
    lastWrittenEpoch: last === undefined ? { kind: isEmpty ? 'none' : 'unknown' } : writtenEpoch(last.epoch),
    epochs,
    epochCoverage: epochCoverageOf(isEmpty, first, logStartOffset),
    ...(historyStart !== undefined && { historyStart }),
    ...(offsets.hasMissingSegments && { hasMissingSegments: true }),
    highWatermark,
    sizeBytes,
    logDir: folder,
  }
}

function epochCoverageOf(
  isEmpty: boolean,
  first: EpochStart | undefined,
  logStart: number,
): ReplicaLog['epochCoverage'] {
  if (isEmpty) return 'whole'
  if (first === undefined) return 'none'
  return first.startOffset === logStart ? 'whole' : 'partial'
}
