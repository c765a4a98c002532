import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { sameTopic } from '../../kafka/cluster/snapshot.js'
import { rangesOf } from '../../kafka/replication/loss.js'
import { commonRanges, type OffsetRange, within, withoutRanges } from '../../kafka/replication/ranges.js'
import { mayReplicasDiffer, type SavedRanges, type WatchedPartition } from '../state/progress.js'
import { ledgerOf } from './ledger.js'

/** Records of a partition that are kept on this machine, although its replicas may hold them too. */
export interface Precaution {
  readonly watched: WatchedPartition
  readonly save: SavedRanges
}

/**
 * The salvages (folders of saved records) of a partition of which no record is known to be truncated. They were saved
 * as a precaution, and can be deleted once `isHeldInSync` holds. Example: offsets 0-99 were saved before an unread
 * replica was started. It has become leader with all of them, so no replay needs the folder.
 */
export function precautionsOf(watched: WatchedPartition): SavedRanges[] {
  // Keep every salvage if the replicas may differ, because epochs then prove nothing. Also keep them while a replay is
  // outstanding, because it can need the neighbouring records.
  if (mayReplicasDiffer(watched) || watched.leftWrong !== undefined || ledgerOf(watched, new Set()).saved.length > 0)
    return []
  const truncated = watched.cut.concat(watched.earlier?.cut ?? [], watched.ofUnknownBranch ?? [])
  return watched.saved.filter(({ ranges }) => commonRanges(ranges, truncated).length === 0)
}

/**
 * Whether every in-sync replica was read, and has each saved offset in the same leader epoch, below the high watermark.
 * An ISR below min.insync.replicas does not count, since the topic's owner wants more copies than that.
 * A damaged log is not one of those copies.
 */
export function isHeldInSync(
  { ranges, leaderEpoch }: SavedRanges,
  watched: WatchedPartition,
  { state, replicas }: PartitionEvidence,
  minIsr: number,
): boolean {
  const logs = replicas.filter((log) => log.kind === 'read').filter(({ broker }) => state.isr.includes(broker))
  const highWatermark = logs.find(({ broker }) => broker === state.leader)?.highWatermark ?? 0
  return (
    watched.state !== null &&
    sameTopic(watched.state, state.topicId) &&
    logs.length === state.isr.length &&
    logs.filter((log) => !isDamagedBefore(ranges, log, watched)).length >= Math.min(minIsr, state.replicas.length) &&
    // An epoch that the partition had not reached at the save may have been used again since.
    ranges.every(({ epoch, to }) => epoch !== null && epoch <= leaderEpoch && to < highWatermark) &&
    logs.every((log) => holdsOrHasDeleted(log, ranges))
  )
}

/**
 * Whether a save has found a damaged batch in this log, among or before the saved records. Kafka loads such a log whole
 * after a clean stop, so its offsets look complete. But readers stop at the damage, and a log recovery truncates there.
 */
function isDamagedBefore(saved: readonly OffsetRange[], log: ReplicaLog, { damaged }: WatchedPartition): boolean {
  const found = damaged?.find(({ broker }) => broker === log.broker)?.ranges ?? []
  return found.some(({ from, to }) => to >= log.logStartOffset && saved.some((range) => range.to >= from))
}

/**
 * A precaution takes a whole log, so retention soon passes its first records. Those count as held if the log has later
 * ones of the save, since two logs that have one offset in the same epoch are equal below it.
 */
function holdsOrHasDeleted(log: ReplicaLog, saved: readonly OffsetRange[]): boolean {
  const kept = log.hasMissingSegments ? saved : within(saved, log.logStartOffset, Number.POSITIVE_INFINITY)
  return kept.length > 0 && withoutRanges(kept, rangesOf(log)).length === 0
}

export function withoutSalvage(watched: WatchedPartition, folder: string): WatchedPartition {
  return { ...watched, saved: watched.saved.filter((salvage) => salvage.folder !== folder) }
}
