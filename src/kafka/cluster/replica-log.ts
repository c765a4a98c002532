/** A leader epoch and the offset of its first record in this log. */
export interface EpochStart {
  readonly epoch: number
  readonly startOffset: number
}

/**
 * The epoch of a log's last record. `none`: the log is empty. `unknown`: it has records, but no epochs are kept for them (old
 * message format, or its checkpoint lost).
 */
export type LastWrittenEpoch =
  { readonly kind: 'epoch'; readonly epoch: number } | { readonly kind: 'none' } | { readonly kind: 'unknown' }

const SHARED_EPOCHS = 4096
const writtenEpochs: LastWrittenEpoch[] = []

/** An epoch as the last written one. One object for each: most logs of a cluster end in one of few. */
export function writtenEpoch(epoch: number): LastWrittenEpoch {
  if (epoch < 0 || epoch >= SHARED_EPOCHS) return { kind: 'epoch', epoch }
  writtenEpochs[epoch] ??= { kind: 'epoch', epoch }
  return writtenEpochs[epoch]
}

/**
 * For which of a log's records the leader epoch is known. `whole`: for all (also of an empty log). `partial`: the log starts below the first entry of its
 * history, so the epochs of the oldest records are unknown. Seen where those batches could not be read, and in copies of
 * compacted logs whose oldest records are lost. `none`: for no record.
 */
export type EpochCoverage = 'whole' | 'partial' | 'none'

/** One replica's log as its broker reported it. Offsets; end is exclusive. Start = end: empty. */
export interface ReplicaLog {
  readonly kind: 'read'
  readonly broker: number
  readonly logStartOffset: number
  readonly logEndOffset: number
  readonly lastWrittenEpoch: LastWrittenEpoch
  /**
   * The leader epoch history, ascending. The first entry starts at the log start, or above it (`epochCoverage` partial);
   * entries that start at or after the log end (a leader that never wrote) are left out. Empty: an empty log, or one without
   * epochs.
   */
  readonly epochs: readonly EpochStart[]
  /** Does not depend on whether the whole history was read. */
  readonly epochCoverage: EpochCoverage
  /**
   * Where the broker's own epoch history starts, if the log has records below it. Their epochs were read from the batches.
   * DeleteRecords and retention leave such a log if the broker is killed before it has checkpointed the new log start.
   * Null: it starts somewhere in epoch 0, which no request shows. Absent: no such records were seen.
   */
  readonly historyStart?: number | null
  /**
   * The broker's epoch history begins below the log start. DeleteRecords and retention shorten both together, so
   * something other than Kafka has removed the oldest segments, such as an operator who had to free a full disk.
   * Absent: nothing shows that.
   */
  readonly hasMissingSegments?: true
  /** Null: not reported. After a crash it is that of the last checkpoint. */
  readonly highWatermark: number | null
  /** Null: not reported. */
  readonly sizeBytes: number | null
  readonly logDir: string | null
}

/** Whether DeleteRecords or retention has passed the log's first records, even if a kill has brought them back. */
export function showsDeletion({ logStartOffset, historyStart }: ReplicaLog): boolean {
  return logStartOffset > 0 || historyStart !== undefined
}

/**
 * Why a replica's log was not read.
 * down, fenced, offlineLogDir: the cluster itself says that it cannot serve. late: no answer within the recovery duration.
 * moving: the log kept changing while it was read. The rest: refused although the cluster calls it alive and online.
 */
export type NotReadCause =
  'down' | 'fenced' | 'offlineLogDir' | 'late' | 'moving' | 'permission' | 'wrongBroker' | 'connection' | 'error'

/** The cluster itself says that the replica cannot serve now. */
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
  /** False: it is damaged, or may have been emptied, so the replica may have held more. */
  readonly isWhole: boolean
  /** The offsets behind the end of `log` that are left out, because an earlier incident has saved them or given them up. */
  readonly settledOffsets?: number
}

export interface ReplicaNotRead {
  readonly kind: 'notRead'
  readonly broker: number
  readonly cause: NotReadCause
  /** One line for the operator. */
  readonly reason: string
  /** What a fenced broker reported anyway: it cannot be elected, and an election cuts it as any other. */
  readonly shown?: ReplicaLog
  /** Added from the incident record (recovery/comparison/disk-logs.ts). Never beside `shown`. */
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

/** Whether a replica may hold records that no one has seen. */
export function mayHoldUnseen(replica: ReplicaRead): boolean {
  return reportedLog(replica) === undefined && diskLog(replica)?.isWhole !== true
}

/** Where a log begins. `epoch`: that of its first record, or of the leader that found it empty; null: none is kept. */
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

/** A partition with every replica of its assignment, in assignment order. */
export interface PartitionEvidence {
  readonly state: import('./snapshot.js').PartitionState
  readonly replicas: readonly ReplicaRead[]
  /** When it was read. */
  readonly readAt: Date
  /** Added by the assessment (assessment/steps/assessed-evidence.ts). Absent: the logs alone give the order. */
  readonly standing?: ReplicaStanding
  /** Added by the assessment: the offsets that none of these logs has, and that a salvage, a stopped replica or a commit shows. */
  readonly elsewhere?: readonly { readonly from: number; readonly to: number; readonly epoch: number | null }[]
  /** Added by the assessment: the offsets that only an earlier reading of a stopped replica, or a group, shows to be committed. */
  readonly committedEarlier?: NonNullable<PartitionEvidence['elsewhere']>
  /**
   * Added by the assessment: why the loss is unknown under a leader, where the logs alone suggest something else. An
   * emptied last leader is listed although it was read. Ask `unknownLossesOf`.
   */
  readonly unknownOn?: readonly { readonly leader: number; readonly replicas: readonly UnknownLoss[] }[]
  /** Added by the assessment: nothing suggests that the partition ever had a record, and no unread replica will return. */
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
