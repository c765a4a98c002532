import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { hasRole, knownLeader, lastLeader, type PartitionState } from '../../kafka/cluster/snapshot.js'
import { lossOf } from '../../kafka/replication/loss.js'
import type { OffsetRange } from '../../kafka/replication/ranges.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import { mayBeAheadOfLeader, type RoleHolder } from '../../kafka/replication/role-trust.js'
import { NONE } from '../../lib/shared-lists.js'
import { logReadFromBroker } from '../detectors/held-logs.js'
import type { Knowledge } from '../origin/disk-knowledge.js'
import { hasLostItsLog } from '../origin/log-origin.js'
import { isAheadOfMetadata, logsSeenIn, type SeenLog, type WatchedPartition } from '../state/progress.js'
import { groupInOldLog, groupsFirstAffectedBy, isProvenByCommit, type Truncation } from '../state/truncation.js'
import { brokersUnknownIn } from '../state/unknown-loss-list.js'

/**
 * The replicas that may hold more than a partition's new leader, if it has got one since it was last seen offline. It
 * does not matter whether an operator, a broker's start or Kafka's timer caused the election.
 *
 * A replica counts if the ISR and ELR leave open that it was ahead, and its final log was not read. Example: broker 2
 * is elected from the ELR while the last leader, broker 1, is down. The loss on broker 1 is unknown, unless its log was
 * read during the outage. `isSuspect` means that a log was lost, so that a place in the ISR or ELR proves nothing about
 * it.
 */
export function passedOver(
  watched: WatchedPartition,
  now: PartitionState,
  evidence: PartitionEvidence | undefined,
  { disks, origins }: Knowledge,
): readonly number[] {
  const { state: before, logs } = watched
  const leader = now.leader === null ? lastLeader(now) : knownLeader(now.leader)
  if (before === null || before.leader !== null || leader === null) return []
  const last = lastLeader(before)
  const hasBeenLed = now.leader !== null || leader !== last || now.leaderEpoch >= before.leaderEpoch + 2
  if (!hasBeenLed) return []
  const leaderLog = logReadFromBroker(leader, evidence)
  const holderOf = (broker: number, log: ReplicaLog | null): RoleHolder => ({
    broker,
    isSuspect: hasLostItsLog(origins.of(broker, log, now, watched)),
  })
  const elected = holderOf(leader, leaderLog)
  const copied = logs
    .filter((seen) => wasHandedOn(seen, before, now, leaderLog))
    .map(({ log }) => holderOf(log.broker, log))
  const electedLog = logs.find(({ log }) => log.broker === leader)?.log
  return before.replicas.filter((id) => {
    const seen = logs.find(({ log }) => log.broker === id)
    if (seen !== undefined && isAheadOfMetadata(seen, before))
      return electedLog === undefined || lossOf(electedLog, seen.log).offsets !== 0
    if (!mayBeAheadOfLeader(id, before, elected, copied)) return false
    // A log that was read while it took writes may have taken more before its broker stopped.
    const isLedThen =
      seen?.source === 'broker' &&
      seen.leaderEpoch < before.leaderEpoch &&
      hasRole(id, before) &&
      seen.log.logEndOffset > 0
    return id !== leader && (seen === undefined || disks(id).fateOf(before, seen) === 'unsure' || isLedThen)
  })
}

/**
 * Whether a log that was read whole during the outage has reached the present leader. The leader that a reading shows
 * need not be the one that ended the outage. For example, broker 3 returns with 6 records and leads, broker 1 copies
 * the 2 that it lacks, and Kafka hands the partition to broker 1, its preferred replica. That takes two leader epochs.
 */
function wasHandedOn(
  { log, leaderEpoch, hasShrunk, isDamaged }: SeenLog,
  outage: PartitionState,
  now: PartitionState,
  leaderLog: ReplicaLog | null,
): boolean {
  if (leaderLog === null || now.leaderEpoch < outage.leaderEpoch + 2 || !now.isr.includes(log.broker)) return false
  // Every leader holds all of an empty log, and a log that was read before the outage may have grown.
  if (isEmptyLog(log) || leaderEpoch < outage.leaderEpoch || hasShrunk || isDamaged) return false
  return lossOf(leaderLog, log).offsets === 0
}

/**
 * Returns the leader if a group's commit newly shows that consumers have read records which were never seen in a log.
 * `before` and `after` are the partition without and with a reading.
 *
 * Example: the only replica loses offsets 10-30 in a power loss, and starts without its disk being read. Nothing in
 * Kafka shows that, except for a group that had committed offset 31 while the old log now ends at 10.
 */
export function leaderShortenedByCommits(before: WatchedPartition, after: WatchedPartition): readonly number[] {
  const { state, truncations, lost } = after
  const leader = knownLeader(state?.leader ?? null)
  if (truncations === undefined || leader === null || brokersUnknownIn(after).length > 0 || lost !== undefined)
    return NONE
  const known = new Set(before.truncations?.filter(isProvenByCommit).map(({ leaderEpoch }) => leaderEpoch))
  return truncations.some((one) => !known.has(one.leaderEpoch) && unseenOffsetsOf(one, after) > 0) ? [leader] : NONE
}

/**
 * The number of truncated offsets that only groups' commits show, and no log. With several truncations, the largest.
 */
export function offsetsShownOnlyByCommits(watched: WatchedPartition): number {
  const { truncations = NONE, unknownLosses, lost, shownByCommits = 0 } = watched
  if (unknownLosses.length === 0 && lost === undefined) return 0
  return Math.max(
    shownByCommits,
    ...truncations.map((one) => (one.isOfEarlierIncident ? 0 : unseenOffsetsOf(one, watched))),
  )
}

/**
 * The offsets of an offline partition that a group has consumed, but that were never seen in a log or a salvage. Any
 * leader chosen from those logs lacks them, and their leader epochs are unknown.
 *
 * Example: the longest log that was read ends at 180, and a group has committed offset 241. So 180-240 were committed.
 */
export function rangesShownOnlyByCommits(watched: WatchedPartition | undefined): readonly OffsetRange[] {
  if (watched?.commits === undefined || watched.state?.leader !== null || watched.logs.length === 0) return NONE
  const { state, commits, held, cut, saved } = watched
  const offset = Math.max(
    ...logsSeenIn(watched).map(({ logEndOffset }) => logEndOffset),
    ...[...held, ...cut, ...saved.flatMap(({ ranges }) => ranges)].map(({ to }) => to + 1),
  )
  const groups = commits.map((commit) => groupInOldLog(commit, offset))
  const offsets = unseenOffsetsOf(
    { leaderEpoch: state.leaderEpoch, offset, groups, isUnclean: true, isChecked: false },
    watched,
  )
  return offsets === 0 ? NONE : [{ from: offset, to: offset + offsets - 1, epoch: null }]
}

/**
 * How many offsets the furthest group had committed beyond the truncation and all offsets known to be lost by it. While
 * the partition is offline, the next leader can still bring back whatever a replica was seen with.
 */
function unseenOffsetsOf(truncation: Truncation, { state, truncations = NONE, held, cut }: WatchedPartition): number {
  const seen = state?.leader === null ? cut.concat(held) : cut
  const seenEnd = seen.reduce((end, { to }) => Math.max(end, to + 1), truncation.offset ?? Number.POSITIVE_INFINITY)
  return groupsFirstAffectedBy(truncation, truncations).reduce(
    (most, { outcome, committed }) => (outcome === 'unaffected' ? most : Math.max(most, (committed ?? 0) - seenEnd)),
    0,
  )
}
