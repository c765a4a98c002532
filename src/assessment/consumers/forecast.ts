import { affectedGroup, type ConsumerReport, consumerReportOf } from '../../incident/consumers/consumer-report.js'
import { concernsGroups } from '../../incident/consumers/observe-groups.js'
import { earlierTruncationsIn, truncationOffset } from '../../incident/consumers/observe-truncations.js'
import type { Progress } from '../../incident/state/progress.js'
import { groupInOldLog, refersToOldLog } from '../../incident/state/truncation.js'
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
  const past = consumerReportOf(progress, dryRun.assessment.reading.missingFolders, replayed)
  const elections = electionsThatMayLoseRecords(dryRun)
  const unread: PartitionEffect[] = []
  const groups = elections.flatMap((effect) => {
    const { state, held = [], commits = [], truncations = [] } = findPartition(progress.partitions, effect) ?? {}
    const { leaderLog, step, unknownOn } = effect
    const offset =
      step.kind === 'recreate'
        ? 0
        : leaderLog && state && truncationOffset(leaderLog, state.leaderEpoch, unmatchedIn(leaderLog, held))
    // If the partition still has a leader and goes offline only in a later step, its groups' offsets can still change.
    if (offset == null || state?.leader !== null) {
      if (commits.length > 0 || state?.leader !== null) unread.push(effect)
      return []
    }
    // A log that is read later can add any number of records to the replay.
    const most = unknownOn.some(mayYieldRecords) ? Number.POSITIVE_INFINITY : (replayed.get(effect) ?? 0)
    const known = [{ leaderEpoch: state.leaderEpoch, offset }, ...truncations]
    const earlier = leaderLog === null ? [] : earlierTruncationsIn(leaderLog, unmatchedIn(leaderLog, held), known)
    return commits.flatMap((commit) => {
      const offsets = earlier.flatMap((one) => (refersToOldLog(commit, one.leaderEpoch, leaderLog) ? one.offset : []))
      const lowest = Math.min(offset, ...offsets)
      return affectedGroup(effect, groupInOldLog(commit, lowest), lowest, most)
    })
  })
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
