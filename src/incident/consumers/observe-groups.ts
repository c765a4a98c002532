import { OFFSETS_TOPIC } from '../../kafka/cluster/consumers.js'
import { INTERNAL_TOPICS, sameTopic, someNames, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { NONE, orNone } from '../../lib/shared-lists.js'
import { leaderShortenedByCommits } from '../losses/unknown-losses.js'
import { withUnwitnessedLogsDoubted } from '../losses/unwitnessed-logs.js'
import { changed } from '../state/change-watched.js'
import type { GroupMove, GroupsReading, PartitionCommits } from '../state/group-events.js'
import type { Progress, WatchedPartition } from '../state/progress.js'
import {
  type Commit,
  type FollowedGroup,
  groupBeforeElection,
  groupInEitherLog,
  groupInOldLog,
  isPending,
  predatesRemovedRecords,
  refersToOldLog,
  type Truncation,
} from '../state/truncation.js'
import { withUnknownLossOn } from '../state/unknown-loss-list.js'

/** The partitions whose groups matter: those that are offline, and those with a truncation whose effect is still open. */
export function partitionsToFollow({ partitions }: Progress): WatchedPartition[] {
  const isUnchecked = ({ isChecked }: Truncation): boolean => !isChecked
  const mayUndoMoves = partitions.some(
    ({ topic, truncations }) => topic === OFFSETS_TOPIC && truncations?.some(isUnchecked),
  )
  return partitions.filter(
    ({ topic, state, truncations = NONE }) =>
      concernsGroups(topic) &&
      (state?.leader === null ||
        truncations.some((one) => mayUndoMoves || isUnchecked(one) || one.groups.some(isPending))),
  )
}

/** Whether the partition has a truncation whose offset is unknown. */
export function isUnplaced({ truncations = NONE }: WatchedPartition): boolean {
  return truncations.some(({ offset }) => offset === null)
}

/** Whether groups read the topic, or keep their commits in it. */
export function concernsGroups(topic: string): boolean {
  return topic === OFFSETS_TOPIC || !INTERNAL_TOPICS.has(topic)
}

/**
 * Updates what each truncation means for the consumer groups, from their committed offsets. A group that had committed
 * beyond a truncation can skip the new records that reuse those offsets. The commits may have been read before the last
 * poll of the cluster.
 */
export function observeGroups(progress: Progress, reading: GroupsReading): Progress {
  const isWhole = reading.notRead.length === 0
  const coordinatedBy = ({ topic, partition }: TopicPartition): readonly string[] =>
    topic === OFFSETS_TOPIC ? (reading.coordinated.get(partition) ?? NONE) : NONE
  const withLostCommits = new Set(
    progress.partitions.flatMap((watched) =>
      watched.truncations?.some((one) => !one.isChecked) ? coordinatedBy(watched) : [],
    ),
  )
  const shortened = new Set<number>()
  const unplaced: TopicPartition[] = []
  const partitions = progress.partitions.map((watched): WatchedPartition => {
    const read = reading.partitions.get(watched)
    if (read === undefined || (watched.state !== null && !sameTopic(watched.state, read.state.topicId))) return watched
    const truncations = watched.truncations?.map((truncation) => {
      const named = new Set([
        ...(truncation.coordinated ?? []),
        ...(truncation.isChecked ? [] : coordinatedBy(watched)),
      ])
      const updated = withCommits(truncation, watched, read, isWhole, withLostCommits)
      return named.size === 0 ? updated : { ...updated, coordinated: [...named].sort() }
    })
    if (read.state.leader !== null && read.commits.length > 0 && isUnplaced(watched)) unplaced.push(watched)
    const isOffline = read.state.leader === null && watched.state?.leader === null
    const commits = isOffline ? [...byGroup([...(watched.commits ?? []), ...read.commits]).values()] : NONE
    if (truncations === undefined && commits.length === 0) return watched
    const after = { ...watched, ...(truncations && { truncations }), ...(commits.length > 0 && { commits }) }
    const leaders = leaderShortenedByCommits(watched, after)
    for (const broker of leaders) shortened.add(broker)
    return withUnknownLossOn(after, leaders, 'maybeShortened')
  })
  const groupsNotRead = reading.notRead.concat(
    unplaced.length === 0 ? [] : `the leaders of ${someNames(unplaced)} have not reported where their new logs begin`,
  )
  return withUnwitnessedLogsDoubted({ ...progress, partitions, groupsNotRead }, shortened)
}

function byGroup<Entry extends Commit>(entries: readonly Entry[]): Map<string, Entry> {
  return new Map(entries.map((entry) => [entry.group, entry]))
}

/**
 * Decides each group's outcome for one truncation. `isWhole` means that all groups could be read. `withLostCommits` are
 * the groups whose partition of __consumer_offsets may have been truncated, which can undo a move by this program.
 */
export function withCommits(
  truncation: Truncation,
  { cut, truncations: all = NONE }: WatchedPartition,
  { state, log, commits }: PartitionCommits,
  isWhole: boolean,
  withLostCommits: ReadonlySet<string>,
): Truncation {
  const { offset, leaderEpoch, isUnclean, isChecked } = truncation
  if (offset === null) return { ...truncation, isChecked: isWhole && commits.length === 0 }
  const groups = byGroup(truncation.groups)
  if (state.leader === null && state.leaderEpoch <= leaderEpoch) {
    const early = commits.filter(({ group }) => !groups.has(group))
    const found = early.map((commit) => groupBeforeElection(commit, { ...truncation, offset }, all))
    return { ...truncation, groups: [...truncation.groups, ...found] }
  }
  const isOfOldLog = (commit: Commit): boolean => refersToOldLog(commit, truncation, log)
  // An ISR or ELR member lacks only uncommitted records, unless it was killed. An idle group whose offset lies in the
  // truncated range suggests that it was.
  const isIdleInTruncatedRange = (commit: Commit): boolean =>
    commit.leaderEpoch === null &&
    !commit.isActive &&
    cut.some(({ from, to }) => from < commit.offset && commit.offset <= to + 1)
  const mayHaveBeenBeyond = (commit: Commit): boolean =>
    (isUnclean || isIdleInTruncatedRange(commit)) && !predatesRemovedRecords(commit, truncation, all)
  for (const commit of commits) {
    const known = groups.get(commit.group)
    const isUndone = known?.movedFrom?.offset === commit.offset && withLostCommits.has(commit.group)
    if (known !== undefined && isPending(known))
      groups.set(commit.group, followed(known, commit, offset, isOfOldLog(commit)))
    else if (known !== undefined && isUndone) groups.set(commit.group, { ...known, ...commit, outcome: 'maySkip' })
    else if (known !== undefined && known.outcome !== 'unaffected') continue
    else if (commit.offset > offset && isOfOldLog(commit)) groups.set(commit.group, groupInOldLog(commit, offset))
    else if (known === undefined && !isChecked)
      groups.set(commit.group, groupInEitherLog(commit, offset, mayHaveBeenBeyond(commit)))
  }
  const present = byGroup(commits)
  const isGone = (group: FollowedGroup): boolean => isWhole && isPending(group) && !present.has(group.group)
  const listed = [...groups.values()].filter(({ outcome }) => !isWhole || outcome !== 'unaffected')
  return {
    ...truncation,
    ...(log !== null && log.logStartOffset > offset && { logStartOffset: log.logStartOffset }),
    isChecked: isChecked || isWhole,
    groups: orNone(listed.map((group) => (isGone(group) ? { ...group, outcome: 'noOffset' } : group))),
  }
}

/**
 * A pending group after a later commit. Without a leader epoch, only an offset at or below the truncation proves that it
 * went back. A step from 200 down to 150 does not, since auto.offset.reset=latest also leads there.
 */
function followed(known: FollowedGroup, commit: Commit, offset: number, isOfOldLog: boolean): FollowedGroup {
  const { committed, movedFrom } = known
  const as = (outcome: FollowedGroup['outcome']): FollowedGroup => ({
    ...commit,
    committed,
    outcome,
    ...(movedFrom && { movedFrom }),
  })
  if (commit.offset <= offset) return as(movedFrom === undefined ? 'wentBack' : 'moved')
  if (isOfOldLog) return { ...groupInOldLog(commit, offset), committed: Math.max(committed ?? 0, commit.offset) }
  if (known.outcome === 'goesBack' && commit.leaderEpoch !== null) return as('wentBack')
  return as(known.outcome === 'skips' && commit.offset === known.offset && !commit.isActive ? 'skips' : 'maySkip')
}

/** Notes moves before they are sent, and again with `isDone` once the coordinator has accepted them. */
export function withGroupMoves(progress: Progress, moves: readonly GroupMove[], isDone: boolean): Progress {
  const partitions = changed(progress, moves, ({ truncations = NONE, ...watched }, { from, to }) => {
    const moved = (group: FollowedGroup): FollowedGroup =>
      group.group === from.group && isPending(group)
        ? { ...group, movedFrom: from, ...(isDone && { outcome: 'moved', offset: to, isActive: false }) }
        : group
    return { ...watched, truncations: truncations.map((one) => ({ ...one, groups: one.groups.map(moved) })) }
  })
  return { ...progress, partitions }
}
