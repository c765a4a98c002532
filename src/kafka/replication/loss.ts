import { NONE } from '../../lib/shared-lists.js'
import {
  diskLog,
  knownLog,
  type LogOnDisk,
  mayHoldUnseen,
  type PartitionEvidence,
  type ReplicaLog,
  reportedLogsOf,
  type UnknownLoss,
} from '../cluster/replica-log.js'
import { isUnreachedEpoch } from '../cluster/snapshot.js'
import { type OffsetRange, within } from './ranges.js'
import { SharedParts } from './shared-parts.js'
import { agreement, type EpochHistory, epochAt, epochsKnownFrom, hasUnknownEpochs } from './truncation.js'

/**
 * What `follower` loses under `leader`: its records after the point where the logs diverge, except those that the
 * leader has deleted.
 *
 * `offsets` is null if either log has records without epochs. Kafka compares only epochs and end offsets, so the
 * records that it keeps may then differ without any error (measured on 4.4.0). The ranges are a lower bound in that
 * case.
 */
export function lossOf(leader: EpochHistory, follower: EpochHistory & { readonly broker: number }): ReplicaLoss {
  const { broker, logStartOffset, logEndOffset } = follower
  if (logEndOffset <= logStartOffset) return lossWithoutRanges(broker, 0)
  if (hasUnknownEpochs(leader) || hasUnknownEpochs(follower)) return lossWithoutRanges(broker, null)
  const [from, to] = [Math.max(logStartOffset, leader.logStartOffset), agreement(leader, follower)]
  // The copy drops the spare capacity of a grown array, since many of these lists stay in memory.
  const ranges = byEpoch(follower, to > from ? to : deletedUpTo(leader, follower), logEndOffset).slice()
  const isUnknown = to > from ? !isSameBetween(leader, follower, from, to) : mayHaveDiverged(leader, follower)
  if (ranges.length === 0) return lossWithoutRanges(broker, isUnknown ? null : 0)
  if (isUnknown) return { broker, offsets: null, ranges }
  return { broker, offsets: ranges.reduce((sum, { from, to }) => sum + to - from + 1, 0), ranges }
}

/**
 * Whether both logs are known to hold the same records in [from, to), which Kafka does not truncate.
 *
 * Logs that have a record of the same epoch at the same offset are equal below it (KIP-101), so one such record also
 * answers for older ones whose epochs are missing. Example: two followers were killed while retention raised their log
 * start from 100 to 500. Both return with offsets from 100 on, and with epoch 7 from 500 on. They are equal.
 *
 * That proof is not trusted if either log shows a change of leader among those older records. Kafka truncates nothing
 * below an epoch history, so a replica may have rejoined with different records there.
 */
export function isSameBetween(leader: EpochHistory, follower: EpochHistory, from: number, to: number): boolean {
  const knownFrom = Math.max(epochsKnownFrom(leader), epochsKnownFrom(follower))
  const oldestEpoch = ({ epochs }: EpochHistory): number | undefined => epochAt(epochs, from) ?? epochs[0]?.epoch
  return knownFrom <= from || (knownFrom < to && oldestEpoch(leader) === oldestEpoch(follower))
}

/**
 * The offset below which the follower's records count as deleted by retention or DeleteRecords, and so not as lost. It
 * is the leader's log start, except for records that cannot have been in the leader's log.
 */
function deletedUpTo({ logStartOffset, epochs: [first] }: EpochHistory, follower: EpochHistory): number {
  // If the follower reaches beyond an empty leader, the leader's log was reset, and never held the offsets below.
  if (first === undefined) return follower.logEndOffset > logStartOffset ? 0 : logStartOffset
  // Epochs ascend, so no record that the leader has deleted had a later epoch than its first remaining one.
  const diverged = follower.epochs.find(({ epoch }) => epoch > first.epoch)
  return Math.min(logStartOffset, diverged?.startOffset ?? logStartOffset)
}

/**
 * Whether the follower has records without epochs below the leader's log start that may be newer than everything the
 * leader has deleted.
 */
function mayHaveDiverged({ logStartOffset, epochs: [first] }: EpochHistory, follower: EpochHistory): boolean {
  const isBelow = follower.logStartOffset < Math.min(logStartOffset, epochsKnownFrom(follower))
  return isBelow && first !== undefined && (follower.epochs[0]?.epoch ?? 0) > first.epoch
}

/**
 * The parts of `lacked` below the start of one of these logs' epoch histories. Kafka detects no divergence there, so a
 * follower may keep those records although its leader lacks them.
 */
export function rangesBelowHistories(lacked: readonly OffsetRange[], logs: readonly ReplicaLog[]): OffsetRange[] {
  return within(lacked, 0, Math.max(0, ...logs.map(({ historyStart }) => historyStart ?? 0)))
}

/** What a stopped broker's disk loses when `leader` leads. */
export function lossOnDisk(leader: EpochHistory, { log, isWhole }: LogOnDisk): ReplicaLoss {
  const loss = lossOf(leader, log)
  return isWhole ? loss : { ...loss, offsets: null }
}

/** The logs that were read from the disks of unavailable replicas. */
export function diskLogsOf({ replicas }: Pick<PartitionEvidence, 'replicas'>): LogOnDisk[] {
  return replicas.map(diskLog).filter((disk) => disk !== undefined)
}

/** The log on this broker's disk. Undefined if the broker reported its log itself, or its disk was not read. */
export function diskLogOn(broker: number, { replicas }: Pick<PartitionEvidence, 'replicas'>): LogOnDisk | undefined {
  return diskLog(replicas.find((replica) => replica.broker === broker))
}

/** "broker 3", or "disk of broker 3" if its log was read from the disk. */
export function holderText(broker: number, evidence: Pick<PartitionEvidence, 'replicas'>): string {
  return `${diskLogOn(broker, evidence) === undefined ? '' : 'disk of '}broker ${broker}`
}

const losses = new SharedParts<ReplicaLoss>()

function lossWithoutRanges(broker: number, offsets: 0 | null): ReplicaLoss {
  return losses.of(`${broker} ${offsets}`, () => ({ broker, offsets, ranges: [] }))
}

/** [from, end) of a log, split where its epoch changes. */
export function byEpoch(log: EpochHistory, from: number, end: number): OffsetRange[] {
  const ranges: OffsetRange[] = []
  const { epochs, logStartOffset, logEndOffset } = log
  // Index -1 stands for the records before the first epoch.
  for (let index = -1; index < epochs.length; index += 1) {
    const entry = index < 0 ? undefined : epochs[index]
    const first = Math.max(entry?.startOffset ?? logStartOffset, logStartOffset, from)
    const last = Math.min(epochs[index + 1]?.startOffset ?? logEndOffset, end) - 1
    if (last >= first) ranges.push({ from: first, to: last, epoch: entry?.epoch ?? null })
  }
  return ranges
}

/** All offsets of a log, with or without a leader epoch. */
export function allRangesOf(log: ReplicaLog): OffsetRange[] {
  return byEpoch(log, log.logStartOffset, log.logEndOffset)
}

/** The offsets of a log whose leader epochs are known. */
export function rangesOf(log: ReplicaLog): OffsetRange[] {
  return byEpoch(log, log.epochs[0]?.startOffset ?? log.logEndOffset, log.logEndOffset)
}

/**
 * The offsets that a new leader has kept, but reports under an older epoch than their batches have. A leader drops from
 * its history every epoch that is not below its own. It has such epochs only if the controllers were restored from a
 * backup.
 *
 * Example: broker 1 has offsets 1-2 in epoch 4, and is elected in epoch 3. It then reports epoch 0 for them. Had it
 * lost them, its log would be shorter, or would have epoch 3 there.
 * @param before the leader's log while the partition was offline in `outageEpoch`
 */
export function rangesOfDroppedEpochs(
  before: ReplicaLog,
  after: ReplicaLog,
  outageEpoch: number,
): readonly OffsetRange[] {
  if (!isUnreachedEpoch(before.epochs.at(-1)?.epoch ?? 0, { leaderEpoch: outageEpoch })) return NONE
  const reached = before.epochs.findLast(({ epoch }) => epoch <= outageEpoch)?.epoch
  const reported = rangesOf(after).find(({ epoch }) => epoch === reached)
  const ahead = rangesOf(before).filter(({ epoch }) => epoch !== null && epoch > outageEpoch)
  return reported === undefined ? NONE : within(ahead, 0, reported.to + 1)
}

/** The number of distinct pairs of epoch and offset in these ranges, which may overlap. */
export function distinctOffsets(ranges: readonly OffsetRange[]): number {
  if (ranges.length === 0) return 0
  let count = 0
  for (const same of Map.groupBy(ranges, ({ epoch }) => epoch).values()) {
    same.sort((a, b) => a.from - b.from)
    let covered = Number.NEGATIVE_INFINITY
    for (const { from, to } of same) {
      count += Math.max(0, to - Math.max(from - 1, covered))
      covered = Math.max(covered, to)
    }
  }
  return count
}

/** What all replicas together lose if `leader` is elected. `eligible` are the logs of the candidates. */
export function lossIfElected(leader: ReplicaLog, eligible: readonly ReplicaLog[], evidence: PartitionEvidence): Loss {
  const perReplica = answeredLogs(eligible, evidence)
    .filter(({ broker }) => broker !== leader.broker)
    .map((log) => lossOf(leader, log))
    .concat(diskLogsOf(evidence).map((disk) => lossOnDisk(leader, disk)))
  const atLeast =
    distinctOffsets(perReplica.flatMap(({ ranges }) => ranges)) + distinctOffsets(lackedElsewhere(leader, evidence))
  const known = unknownLossesOf({ evidence, designatedLeader: leader.broker }).length === 0 ? atLeast : null
  return markTotalLoss({ known, atLeast, perReplica }, leader, evidence)
}

/** The offsets that a leader lacks, and that only saved records, an earlier reading or a group's commit show. */
export function lackedElsewhere(leader: EpochHistory, { elsewhere }: PartitionEvidence): readonly OffsetRange[] {
  return elsewhere === undefined ? NONE : within(elsewhere, epochsKnownFrom(leader), Number.POSITIVE_INFINITY)
}

/** Marks the loss as total if the leader's log is empty, unless nothing is lost or the partition seems unwritten. */
export function markTotalLoss(loss: Loss, leader: ReplicaLog, { seemsUnwritten }: PartitionEvidence): Loss {
  return leader.logEndOffset <= leader.logStartOffset && loss.known !== 0 && !seemsUnwritten
    ? { ...loss, all: true }
    : loss
}

/** The logs that an election may truncate: those of the candidates, and those of other brokers, such as fenced ones. */
export function answeredLogs(
  eligible: readonly ReplicaLog[],
  evidence: Pick<PartitionEvidence, 'replicas'>,
): ReplicaLog[] {
  const others = reportedLogsOf(evidence).filter(({ broker }) => !eligible.some((log) => log.broker === broker))
  return [...eligible, ...others]
}

/** An offline partition, and the replica that is to lead it. */
export interface Election {
  readonly evidence: PartitionEvidence
  readonly designatedLeader: number
}

/** The replicas that may hold, or have held, records which an election's loss does not count. */
export function unknownLossesOf({ evidence, designatedLeader }: Election): readonly UnknownLoss[] {
  const assessed = evidence.unknownOn?.find(({ leader }) => leader === designatedLeader)
  if (assessed !== undefined) return assessed.replicas
  const leaderLog = knownLog(evidence.replicas.find(({ broker }) => broker === designatedLeader)) ?? null
  return evidence.replicas.flatMap((replica): UnknownLoss | readonly never[] => {
    const { broker } = replica
    if (mayHoldUnseen(replica)) return { broker, cause: diskLog(replica) === undefined ? 'unread' : 'damaged' }
    return lacksEpochs(leaderLog, knownLog(replica) ?? null) ? { broker, cause: 'uncompared' } : NONE
  })
}

/** Whether two known logs cannot be compared, because records have no leader epochs. */
export function lacksEpochs(leaderLog: ReplicaLog | null, log: ReplicaLog | null): boolean {
  if (leaderLog === null || log === null || log === leaderLog) return false
  const hasAllEpochs = (one: ReplicaLog): boolean => epochsKnownFrom(one) === one.logStartOffset
  return !(hasAllEpochs(leaderLog) && hasAllEpochs(log)) && lossOf(leaderLog, log).offsets === null
}

export interface ReplicaLoss {
  readonly broker: number
  /**
   * The number of offsets that this replica would lose, an upper bound of the records. Null if it or the leader has
   * records with unknown epochs, or if its log on a disk is incomplete.
   */
  readonly offsets: number | null
  /** The lost offsets. If `offsets` is null, more may be lost. */
  readonly ranges: readonly OffsetRange[]
}

export interface Loss {
  /** The distinct pairs of epoch and offset lost by all replicas. Null if any may hold, or have held, more. */
  readonly known: number | null
  readonly atLeast: number
  /** Set if the partition keeps no record, although it had or may have had some. */
  readonly all?: true
  readonly perReplica: readonly ReplicaLoss[]
}
