import type { SimulatedPartition } from '../model/partition.js'
import {
  endOfEpoch,
  epochsOfRecords,
  lastEpoch,
  type ReplicaLog,
  truncatedTo,
  withLogStart,
} from '../model/replica-log.js'

/**
 * Truncates a follower's log to the part that it shares with the leader's. Like a real follower, it goes by the
 * diverging epoch of Fetch responses (KIP-595). An empty leader shares nothing, so the whole log is truncated.
 */
export function cutToLeader(follower: ReplicaLog, leader: ReplicaLog): ReplicaLog {
  let log = follower
  for (;;) {
    const epoch = lastEpoch(log)
    if (epoch === null) break
    const theirs = endOfEpoch(leader, epoch)
    // If the leader's last epoch is older than the follower's, the leader's is used.
    const known = theirs ?? newestEpoch(leader)
    if (known === null) {
      log = truncatedTo(log, leader.logStartOffset)
      break
    }
    const ours = endOfEpoch(log, known.epoch)
    const end = Math.min(known.endOffset, ours?.endOffset ?? log.logEndOffset)
    const cut = cutAt(log, end)
    const settled = known.epoch === epoch || lastEpoch(cut) === epoch
    log = cut
    if (settled) break
  }
  if (log.logEndOffset > leader.logEndOffset) log = cutAt(log, leader.logEndOffset)
  // A follower that is out of the leader's range starts again at the leader's log start offset.
  return withLogStart(log, leader.logStartOffset)
}

function newestEpoch(log: ReplicaLog): { readonly epoch: number; readonly endOffset: number } | null {
  const epoch = lastEpoch(log)
  return epoch === null ? null : { epoch, endOffset: log.logEndOffset }
}

/**
 * Truncates a log. An epoch that starts at the new end is dropped too: a follower only has epochs that have records.
 */
function cutAt(log: ReplicaLog, offset: number): ReplicaLog {
  const cut = truncatedTo(log, offset)
  const epochs = cut.epochs.filter(([, start]) => start < cut.logEndOffset)
  return epochs.length === cut.epochs.length ? cut : { ...cut, epochs }
}

/** Copies at most `limit` offsets from the leader to a follower that has been through `cutToLeader`. */
export function copyFromLeader(follower: ReplicaLog, leader: ReplicaLog, limit: number): ReplicaLog {
  const wanted = leader.logEndOffset - follower.logEndOffset
  const copied = Math.max(0, Math.min(wanted, limit))
  const logEndOffset = follower.logEndOffset + copied
  const known = lastEpoch(follower)
  const epochs = [...follower.epochs]
  const carried = epochsOfRecords(leader)
  carried.forEach(([epoch, start], index) => {
    const end = carried[index + 1]?.[1] ?? leader.logEndOffset
    // Only epochs with a copied record are added. An epoch starts no earlier than the first copied offset.
    if (end <= follower.logEndOffset || Math.max(start, follower.logEndOffset) >= logEndOffset || end <= start) return
    if (known !== null && epoch <= known) return
    epochs.push([epoch, Math.max(start, follower.logEndOffset)])
  })
  const leaderSize = leader.logEndOffset - leader.logStartOffset
  const size = logEndOffset - follower.logStartOffset
  return {
    ...follower,
    logEndOffset,
    epochs,
    highWatermark: Math.max(follower.highWatermark, Math.min(leader.highWatermark, logEndOffset)),
    sizeBytes: copied === 0 ? follower.sizeBytes : Math.round((leader.sizeBytes * size) / Math.max(1, leaderSize)),
  }
}

/**
 * The leader's high watermark, which is the lowest end offset in the ISR. It never falls, and does not advance while
 * the ISR is smaller than min.insync.replicas. Records that are appended then stay uncommitted (measured on 4.4.0).
 */
export function advancedHighWatermark(partition: SimulatedPartition, leader: ReplicaLog, minIsr: number): number {
  const { isr } = partition.registration.current
  if (isr.length < minIsr) return Math.min(leader.highWatermark, leader.logEndOffset)
  let least = leader.logEndOffset
  for (const member of isr) least = Math.min(least, partition.log(member)?.logEndOffset ?? least)
  return Math.max(Math.min(leader.highWatermark, leader.logEndOffset), least)
}
