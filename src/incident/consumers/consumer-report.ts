import { OFFSETS_TOPIC } from '../../kafka/cluster/consumers.js'
import { groupsText } from '../../kafka/cluster/coordinators.js'
import type { PartitionMap } from '../../kafka/cluster/partition-map.js'
import { someNames, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { offsetsIn } from '../../kafka/replication/ranges.js'
import { ledgerOf, preservedIn } from '../ledger/ledger.js'
import type { Progress, WatchedPartition } from '../state/progress.js'
import { isLeftOutOfReplay } from '../state/recovery-options.js'
import { type FollowedGroup, type GroupOutcome, groupsFirstAffectedBy } from '../state/truncation.js'
import { concernsGroups } from './observe-groups.js'

/** A group that had committed beyond a truncation of one partition, or may have. */
export interface AffectedGroup extends TopicPartition {
  readonly group: string
  readonly truncatedTo: number
  /** The group's committed offset in the log before the truncation. Null if it is unknown. */
  readonly committed: number | null
  /** The group's offset when it was last read or moved. */
  readonly offset: number
  readonly outcome: Exclude<GroupOutcome, 'unaffected'>
  /** An upper bound of the offsets of the new log that the group has skipped. */
  readonly skips: number
  /**
   * An upper bound of the offsets that the group reads twice, after a replay or a move. Null if that depends on an
   * unread log.
   */
  readonly repeats: number | null
  /** Whether the group had members when it was last read. */
  readonly active: boolean
  /** The group's offset before this program moved it. Null if it was not moved. */
  readonly movedFrom: number | null
  /** The offset to reset a share group to. It is set only for share groups, which this program does not move. */
  readonly resetTo?: number
}

/** What truncations mean for consumers. */
export interface ConsumerReport {
  readonly groups: readonly AffectedGroup[]
  /** The partitions of __consumer_offsets that may lose commits, with those of their groups that are known. */
  readonly lostCommits: readonly { readonly partition: number; readonly groups: readonly string[] }[]
  /** Why further groups may be affected, one line for each cause. */
  readonly notRead: readonly string[]
}

/**
 * Works out what a truncation means for a group. The result is empty if the group is unaffected.
 * @param replayed the number of the partition's offsets that a replay has sent, or can send
 */
function affectedGroup(
  { topic, partition }: TopicPartition,
  { group, committed, offset, outcome, isActive, movedFrom, shareStart }: FollowedGroup,
  truncatedTo: number,
  replayed: number,
): AffectedGroup[] {
  if (outcome === 'unaffected') return []
  const from = outcome === 'moved' ? (movedFrom?.offset ?? null) : null
  // A running consumer has read further than it has committed.
  const hasStayedIdle = !isActive && outcome !== 'maySkip' && (from ?? offset) === committed
  const readBefore = committed === null || !hasStayedIdle ? replayed : Math.min(replayed, committed - truncatedTo)
  // What the group may have read of the new log, it reads again after its move, whether that is done or due.
  const [reached, movedTo] = outcome === 'maySkip' ? [offset, truncatedTo] : [from, offset]
  const readSince = reached === null || reached === committed ? 0 : reached - movedTo
  return [
    {
      group,
      topic,
      partition,
      truncatedTo,
      committed,
      offset,
      outcome,
      // The old offset is no limit, because auto.offset.reset=latest may have put the group anywhere up to its present one.
      skips: outcome === 'skips' || outcome === 'maySkip' ? offset - truncatedTo : 0,
      repeats: Number.isFinite(readBefore) ? readBefore + readSince : null,
      active: isActive,
      movedFrom: from,
      ...(shareStart !== undefined && { resetTo: Math.min(shareStart, truncatedTo) }),
    },
  ]
}

function replayable(progress: Progress, watched: WatchedPartition, missingFolders: ReadonlySet<string>): number {
  if (isLeftOutOfReplay(progress, watched.topic)) return watched.producedRecords
  return offsetsIn(preservedIn(ledgerOf(watched, missingFolders)))
}

/**
 * The offsets of an inherited truncation that an earlier incident has replayed. A truncation is inherited while a group
 * is still beyond it.
 */
function replayedEarlier({ earlier }: WatchedPartition, offset: number, leaderEpoch: number): number {
  return offsetsIn(earlier?.replayed.filter(({ from, epoch }) => from >= offset && (epoch ?? 0) <= leaderEpoch) ?? [])
}

/** The groups that the incident's truncations affect. `toReplay` counts the offsets that later steps replay. */
export function affectedGroupsOf(
  progress: Progress,
  missingFolders: ReadonlySet<string>,
  toReplay?: PartitionMap<number>,
): AffectedGroup[] {
  return progress.partitions.flatMap((watched) =>
    (watched.truncations ?? []).flatMap((truncation, _, all) => {
      const { offset } = truncation
      if (offset === null || truncation.groups.length === 0) return []
      const replayed =
        Math.max(replayable(progress, watched, missingFolders), toReplay?.get(watched) ?? 0) +
        replayedEarlier(watched, offset, truncation.leaderEpoch)
      return groupsFirstAffectedBy(truncation, all).flatMap((group) => affectedGroup(watched, group, offset, replayed))
    }),
  )
}

/** Why more groups may be affected than `affectedGroupsOf` finds. */
export function doubtsAboutGroupsOf(progress: Progress): Omit<ConsumerReport, 'groups'> {
  const { partitions, ledAgain = [], groupsNotRead = [], undatedGroups = [] } = progress
  const unchecked = partitions.filter(
    ({ topic, cut, truncations }) =>
      concernsGroups(topic) && (truncations?.some(({ isChecked }) => !isChecked) ?? cut.length > 0),
  )
  // No other replica can show that such a log has returned shorter, so only a group's commit would.
  const isUnwitnessed = groupsNotRead.length > 0 && ledAgain.some(({ unwitnessedOn }) => unwitnessedOn !== undefined)
  const causes = groupsNotRead.length > 0 ? groupsNotRead : [`the groups of ${someNames(unchecked)} have not been read`]
  return {
    lostCommits: partitions.flatMap(({ topic, partition, truncations = [] }) =>
      topic === OFFSETS_TOPIC && truncations.some(({ isUnclean }) => isUnclean)
        ? { partition, groups: [...new Set(truncations.flatMap(({ coordinated = [] }) => coordinated))] }
        : [],
    ),
    notRead: [
      ...(unchecked.length === 0 && !isUnwitnessed ? [] : causes),
      ...(undatedGroups.length === 0 ? [] : [undatedText(undatedGroups)]),
    ],
  }
}

function undatedText(groups: readonly string[]): string {
  return `${groupsText('group', groups)} may skip records in further partitions that the power loss has shortened. Only the times of the commits show that, and they could not be read. Keep the consumers stopped, check that this user has Read on ${OFFSETS_TOPIC} and on their topics, and run recover again`
}

/** Reports what the incident's truncations mean for consumers. */
export function consumerReportOf(progress: Progress, missingFolders: ReadonlySet<string>): ConsumerReport {
  return { groups: affectedGroupsOf(progress, missingFolders), ...doubtsAboutGroupsOf(progress) }
}

/** The report as an optional field, which is absent if it has nothing to say. */
export function consumersField(consumers: ConsumerReport): { readonly consumers?: ConsumerReport } {
  const { groups, lostCommits, notRead } = consumers
  return groups.length + lostCommits.length + notRead.length === 0 ? {} : { consumers }
}

/** Whether groups may skip records unnoticed, because the last attempt to read them has failed for some. */
export function areGroupsUnchecked(
  { groupsNotRead = [], undatedGroups = [] }: Progress,
  report: ConsumerReport | undefined,
): boolean {
  return undatedGroups.length > 0 || (groupsNotRead.length > 0 && report !== undefined && report.notRead.length > 0)
}
