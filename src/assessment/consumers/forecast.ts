import { affectedGroup, type ConsumerReport, consumerReportOf } from '../../incident/consumers/consumer-report.js'
import { concernsGroups } from '../../incident/consumers/observe-groups.js'
import { raisedByLeader, withElection } from '../../incident/consumers/takeover.js'
import { earlierTruncationsIn } from '../../incident/consumers/truncation-offset.js'
import type { Progress, WatchedPartition } from '../../incident/state/progress.js'
import { type FollowedGroup, groupInOldLog, refersToOldLog, type Truncation } from '../../incident/state/truncation.js'
import { OFFSETS_TOPIC } from '../../kafka/cluster/consumers.js'
import { findPartition, PartitionMap } from '../../kafka/cluster/partition-map.js'
import { partitionName, someNames } from '../../kafka/cluster/snapshot.js'
import { unmatchedIn } from '../../kafka/replication/log-ranges.js'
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
  const restored = new PartitionMap<readonly Truncation[]>()
  const groups = elections.flatMap((effect) => {
    const watched = findPartition(progress.partitions, effect)
    const foreseen = watched && foreseeElection(watched, effect)
    if (foreseen == null) {
      // If the partition still has a leader and goes offline only in a later step, its groups' offsets can still change.
      if (watched?.commits !== undefined || watched?.state?.leader !== null) unread.push(effect)
      return []
    }
    restored.set(effect, foreseen.earlier)
    // A log that is read later can add any number of records to the replay.
    const most = effect.unknownOn.some(mayYieldRecords) ? Number.POSITIVE_INFINITY : (replayed.get(effect) ?? 0)
    return foreseen.groups.flatMap(({ group, offset }) => affectedGroup(effect, group, offset, most))
  })
  const partitions = progress.partitions.map((watched) =>
    watched.truncations === undefined
      ? watched
      : { ...watched, truncations: restored.get(watched) ?? watched.truncations },
  )
  const past = consumerReportOf({ ...progress, partitions }, dryRun.assessment.reading.missingFolders, replayed)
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
    groups: [...past.groups, ...groups],
    lostCommits: [...past.lostCommits, ...lostCommits],
    notRead: [...new Set(notRead)],
  }
}

interface ForeseenElection {
  /** The partition's truncations so far, without the records that the new leader brings back. */
  readonly earlier: readonly Truncation[]
  /** Each group, with the offset from which the new log differs from the one that it has read. */
  readonly groups: readonly { readonly group: FollowedGroup; readonly offset: number }[]
}

/** What an election means for the groups of an offline partition. Null if it has a leader, or the new log is unread. */
function foreseeElection(
  { state, held, commits = [], truncations = [] }: WatchedPartition,
  { leaderLog: log, step }: PartitionEffect,
): ForeseenElection | null {
  if (state?.leader !== null) return null
  if (step.kind === 'recreate')
    return { earlier: truncations, groups: commits.map((commit) => ({ group: groupInOldLog(commit, 0), offset: 0 })) }
  if (log === null) return null
  const lacked = unmatchedIn(log, held)
  const election = { leaderEpoch: state.leaderEpoch, isUnclean: true, isChecked: false, groups: [] }
  const takeover = { log, servedUntil: log.highWatermark ?? 0, lacked, commits }
  const earlier = truncations.map((one) => raisedByLeader(one, takeover))
  const all = withElection(earlier, election, takeover)
  const unseen = earlierTruncationsIn(log, lacked, all)
  const groups = all.slice(earlier.length).flatMap(({ offset, groups: own }) =>
    own.map((group) => {
      const lower = unseen.flatMap((one) => (refersToOldLog(group, one, log) ? one.offset : []))
      const lowest = Math.min(offset ?? 0, ...lower)
      return { group: lowest === offset ? group : groupInOldLog(group, lowest), offset: lowest }
    }),
  )
  return { earlier, groups }
}
