import { affectedGroupsOf, type ConsumerReport, doubtsAboutGroupsOf } from '../../incident/consumers/consumer-report.js'
import { truncationsUnder } from '../../incident/consumers/new-leader.js'
import { concernsGroups, withCommits } from '../../incident/consumers/observe-groups.js'
import type { Progress, WatchedPartition } from '../../incident/state/progress.js'
import { OFFSETS_TOPIC } from '../../kafka/cluster/consumers.js'
import { findPartition, PartitionMap } from '../../kafka/cluster/partition-map.js'
import { partitionName, someNames } from '../../kafka/cluster/snapshot.js'
import { unmatchedIn } from '../../kafka/replication/log-ranges.js'
import { emptyLog } from '../../kafka/replication/return-effect.js'
import { mayYieldRecords } from '../../kafka/replication/unknown-losses.js'
import type { DryRun, PartitionEffect } from '../dry-run.js'

/** The effects in which a partition gets a leader that lacks records, or may lack some. */
function electionsThatMayLoseRecords({ steps }: DryRun): PartitionEffect[] {
  return steps
    .flatMap(({ effects }) => effects)
    .filter(
      ({ topic, recovers, truncated, unknownOn, isLostEntirely }) =>
        recovers && concernsGroups(topic) && (truncated + unknownOn.length > 0 || isLostEntirely),
    )
}

/**
 * Reports what the truncations so far and those of the dry run mean for consumer groups. `progress` has the groups'
 * latest commits. `ifKilled` is the other dry run, for the case that the stopped brokers were killed.
 *
 * For each election, it finds the first offset at which the new leader's log differs from the one that was consumed,
 * and compares each commit with that offset. Example: the log is truncated to 100, and a group has committed 120. New
 * records then get the offsets 100-119, and the group may skip them. If that offset cannot be known yet, or only
 * `ifKilled` truncates the partition, the report says that the effect is unknown.
 */
export function forecastConsumers(dryRun: DryRun, ifKilled: DryRun | null, progress: Progress): ConsumerReport {
  const replayed = new PartitionMap<number>()
  for (const replay of dryRun.steps.flatMap(({ replays }) => replays)) replayed.set(replay, replay.offsets)
  const elections = electionsThatMayLoseRecords(dryRun)
  const unread: PartitionEffect[] = []
  const elected = new PartitionMap<WatchedPartition>()
  for (const effect of elections) {
    const watched = findPartition(progress.partitions, effect)
    const after = watched && afterElection(watched, effect)
    if (after == null) {
      // If the partition still has a leader and goes offline only in a later step, its groups' offsets can still change.
      if (watched?.commits !== undefined || watched?.state?.leader !== null) unread.push(effect)
      continue
    }
    elected.set(effect, after)
    // A log that is read later can add any number of records to the replay.
    if (effect.unknownOn.some(mayYieldRecords)) replayed.set(effect, Number.POSITIVE_INFINITY)
  }
  const { missingFolders } = dryRun.assessment.reading
  const past = doubtsAboutGroupsOf(progress)
  const partitions = progress.partitions.map((watched) => elected.get(watched) ?? watched)
  const groups = affectedGroupsOf({ ...progress, partitions }, missingFolders, replayed)
  const afterKill = ifKilled === null ? [] : electionsThatMayLoseRecords(ifKilled)
  const listed = new Set(elections.map(partitionName))
  for (const effect of afterKill)
    if (!listed.has(partitionName(effect)) && findPartition(progress.partitions, effect)?.commits) unread.push(effect)
  const hasGroups = dryRun.assessment.reading.snapshot.partitions.some(({ topic }) => topic === OFFSETS_TOPIC)
  const notRead = [
    ...past.notRead,
    ...(elections.length + afterKill.length === 0 ? [] : (progress.groupsNotRead ?? [])),
    ...(hasGroups && unread.length > 0 ? [`it is not known yet where the new logs of ${someNames(unread)} end`] : []),
  ]
  const lostCommits = elections.flatMap(({ topic, partition }) =>
    topic === OFFSETS_TOPIC ? { partition, groups: [] } : [],
  )
  return {
    groups,
    lostCommits: [...past.lostCommits, ...lostCommits],
    notRead: [...new Set(notRead)],
  }
}

/**
 * An offline partition as the readings after its election will leave it, if its groups stay where they are. Null if it
 * has a leader, or the new log is unread.
 */
function afterElection(watched: WatchedPartition, effect: PartitionEffect): WatchedPartition | null {
  const { state, held, commits = [], truncations: known = [] } = watched
  const log = effect.step.kind === 'recreate' && effect.leader !== null ? emptyLog(effect.leader) : effect.leaderLog
  if (state?.leader !== null || log === null) return null
  const election = { leaderEpoch: state.leaderEpoch, offset: null, isUnclean: true, isChecked: false, groups: [] }
  const led = { ...state, leader: log.broker, leaderEpoch: state.leaderEpoch + 1 }
  const lacked = unmatchedIn(log, held)
  // The leader's log comes first, because a step may have changed it since it was read.
  const logsBefore = [log, ...watched.logs.map((seen) => seen.log)]
  const leader = { log, leaderEpoch: led.leaderEpoch, logsBefore, lacked, commits }
  const after = { ...watched, cut: lacked, truncations: truncationsUnder(leader, [...known, election]) }
  const read = { state: led, log, commits }
  return { ...after, truncations: after.truncations.map((one) => withCommits(one, after, read, false, new Set())) }
}
