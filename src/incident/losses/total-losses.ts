import { type PartitionEvidence, type ReplicaLog, reportedLogsOf } from '../../kafka/cluster/replica-log.js'
import { hasRole, knownLeader, type PartitionState } from '../../kafka/cluster/snapshot.js'
import { olderThan } from '../../kafka/replication/log-ranges.js'
import { rangesOf } from '../../kafka/replication/loss.js'
import { withoutRanges } from '../../kafka/replication/ranges.js'
import { hasRecordsBeforeEpoch } from '../detectors/held-logs.js'
import { partitionAtEpoch, type WipedPartition } from '../detectors/seen-partition.js'
import { ledgerOf, preservedIn, savedRangesOf, securedRangesOf } from '../ledger/ledger.js'
import type { Knowledge } from '../origin/disk-knowledge.js'
import { beginsAgain } from '../origin/log-origin.js'
import type { WatchedPartition } from '../state/progress.js'

type Lost = NonNullable<WatchedPartition['lost']>

/**
 * Detects that a partition has lost its whole log. That needs two things. No replica has a record from before the
 * outage, or will bring one back. And either such records were seen, or every replica has lost its disk. An empty log
 * on an original disk is not enough, since the partition may never have been written to.
 *
 * Example: orders-0 was seen with offsets 0-99 of epoch 0 (`held`), and went offline in epoch 3. Both its replicas
 * return on new disks, and one leads. No log has a record from before the outage, so the result names the epoch from
 * which the partition began again, and both brokers. If one were still down with its disk, nothing would be lost yet.
 */
export function totalLossOf(
  watched: WatchedPartition,
  state: PartitionState,
  evidence: PartitionEvidence | undefined,
  { disks, origins, lossKnownIn, heldElsewhere }: Knowledge,
  at: Date,
): Lost | undefined {
  const { state: before, lost, held, logs } = watched
  const read = reportedLogsOf(evidence)
  // The loss is final once a replica has led, unless old records reappear. Until then a new declaration can revoke it.
  if (lost !== undefined && hasHadLeaderSince(lost, state)) {
    return read.some((log) => hasRecordsBeforeEpoch(lost.leaderEpoch, log)) ? undefined : lost
  }
  if (heldElsewhere.has(state) || watched.replacedLogs !== undefined) return undefined
  const outage = state.leader === null || before === null ? state : before
  // The earliest epoch in which the log can have begun again. Only records from before it count as the old log.
  const leaderEpoch = Math.min(
    lost?.leaderEpoch ?? outage.leaderEpoch + (outage.leader === null || outage === state ? 0 : 1),
    ...state.replicas.map((broker) => origins.emptiedIn(broker, state) ?? Number.POSITIVE_INFINITY),
    // Truncated records stay in `held`, and the logs that replaced them may be several epochs old by now.
    ...(watched.cut.length > 0 && state.leader !== null
      ? [Math.max(...watched.cut.map(({ epoch }) => epoch ?? 0)) + 1]
      : []),
  )
  if (!read.every((log) => beginsAgain(log, leaderEpoch))) return undefined
  const seenOf = (broker: number) => logs.find(({ log }) => log.broker === broker)
  const isRead = (broker: number | null): boolean => read.some((log) => log.broker === broker)
  const logOf = (broker: number): ReplicaLog | undefined =>
    read.find((log) => log.broker === broker) ?? (disks(broker).isAsLastRead ? seenOf(broker)?.log : undefined)
  const isDestroyed = (broker: number): boolean => {
    if (!isRead(broker) && disks(broker).fateOf(state, seenOf(broker)) === 'lost') return true
    const log = logOf(broker)
    return log !== undefined && origins.isOnNewDisk(log, state)
  }
  const hasNothing = (broker: number): boolean => {
    if (isRead(broker) || disks(broker).fateOf(state, seenOf(broker)) === 'lost') return true
    if (state.isr.includes(broker) && isRead(knownLeader(state.leader))) return true
    const log = logOf(broker)
    return log !== undefined && beginsAgain(log, leaderEpoch)
  }
  // A wipe that was reported or chosen will also truncate the replicas that are still unavailable.
  const isKnown = state.leader !== null && lossKnownIn(state)
  if (!isKnown && !state.replicas.every(hasNothing)) return undefined
  const brokers = outage.replicas.filter(isDestroyed)
  // Before anything has led, an empty log that no one has declared may be a disk that is not mounted.
  const isDecided = state.leader !== null || state.replicas.every((id) => !hasRole(id, state) || brokers.includes(id))
  const isLost =
    olderThan(leaderEpoch, held).length > 0
      ? isDecided
      : brokers.length === outage.replicas.length && !watched.isUnwritten
  return isLost ? { at: lost?.at ?? at, leaderEpoch, brokers } : undefined
}

/** Whether the partition has lost its whole log in this incident, and has had a leader since. */
export function hasBegunAgain(watched: WatchedPartition | undefined): boolean {
  return watched?.lost !== undefined && watched.state !== null && hasHadLeaderSince(watched.lost, watched.state)
}

/** Whether the partition has a leader after the loss of its whole log, or has had one. */
function hasHadLeaderSince(lost: Lost, { leader, leaderEpoch }: PartitionState): boolean {
  return leader !== null || leaderEpoch > lost.leaderEpoch
}

/** Whether the partition has lost its whole log, and the salvages do not make up for all that was seen of it. */
export function isLostEntirely(watched: WatchedPartition, missingFolders: ReadonlySet<string>): boolean {
  const { lost, held, cut } = watched
  if (lost === undefined) return false
  const seen = olderThan(lost.leaderEpoch, [...held, ...cut])
  const savedRanges = savedRangesOf(watched, missingFolders).concat(preservedIn(ledgerOf(watched, missingFolders)))
  return seen.length === 0 || withoutRanges(seen, savedRanges).length > 0
}

/**
 * Detects a wipe that only the incident state can show: a log that was never seen empty became leader, and the others
 * truncated records that were neither saved nor given up. Null if there is none, or it was already reported or chosen.
 */
export function unseenWipe(
  before: WatchedPartition,
  after: WatchedPartition,
  { disks, lossKnownIn, missingFolders }: Knowledge,
): WipedPartition | null {
  const { lost, state } = after
  const leader = knownLeader(state?.leader ?? null)
  if (lost === undefined || before.lost !== undefined || before.state === null || state === null || leader === null)
    return null
  const wasSeenEmpty = before.logs.some(
    ({ log, source }) => log.broker === leader && source === 'broker' && log.logEndOffset === 0,
  )
  if (lossKnownIn(state) || (wasSeenEmpty && before.state.leader === null)) return null
  const victims = before.state.replicas.filter((id) => state.replicas.includes(id) && !lost.brokers.includes(id))
  // A replica that is no longer assigned follows no leader, so its disk keeps its records.
  const former = after.logs.filter(({ log }) => !state.replicas.includes(log.broker))
  const secured = [...securedRangesOf(after, missingFolders), ...former.flatMap(({ log }) => rangesOf(log))]
  const unsaved = withoutRanges(olderThan(lost.leaderEpoch, after.cut), secured)
  if (unsaved.length === 0 || victims.every((id) => disks(id).isGivenUp(state))) return null
  const held = before.logs
    .filter(({ log }) => hasRecordsBeforeEpoch(lost.leaderEpoch, log))
    .map(({ log: { broker, logEndOffset } }) => ({ broker, logEndOffset }))
  return { ...partitionAtEpoch(state), broker: leader, held, seenAt: lost.at, noticedAt: lost.at }
}
