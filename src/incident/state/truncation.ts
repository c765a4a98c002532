import type { CommittedOffset } from '../../kafka/cluster/consumers.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'

/** A group's committed position in one partition. */
export interface Commit extends Omit<CommittedOffset, 'topic' | 'partition'> {
  /** Whether the group had members. */
  readonly isActive: boolean
  /** The start offset of a share group, which no reset may exceed. Absent for a consumer group. */
  readonly shareStart?: number
}

/**
 * What a truncation means for a group.
 * - unaffected: the group had not committed beyond the truncation.
 * - skips: it has stopped beyond the truncation, which its client cannot detect because the commit has no leader epoch.
 * - maySkip: its commit has no leader epoch, and it has run since or was first read when the log had grown past it.
 * - goesBack: its commit has a leader epoch of the old log, from which Kafka's client detects the truncation.
 * - wentBack: it reads the new log.
 * - moved: this program has moved it back.
 * - noOffset: its commit has disappeared.
 */
export const GROUP_OUTCOMES = ['unaffected', 'skips', 'maySkip', 'goesBack', 'wentBack', 'moved', 'noOffset'] as const
export type GroupOutcome = (typeof GROUP_OUTCOMES)[number]

/** A group that reads a truncated partition. Its commit is the last one that was read until the outcome was final. */
export interface FollowedGroup extends Commit {
  readonly outcome: GroupOutcome
  /** The group's offset in the old log. Null if the group was first read too late to know that. */
  readonly committed: number | null
  /** The commit that a move replaces. It is stored before the move is sent. */
  readonly movedFrom?: Commit
}

/** A point from which a partition's offsets are used again for other records, or may be. */
export interface Truncation {
  /** The last leader epoch of the old log. */
  readonly leaderEpoch: number
  /**
   * The first leader epoch of the removed records. Set only if the new log has older records at their offsets, which
   * groups may have read too.
   */
  readonly firstEpoch?: number
  /** The first offset at which the old and the new log differ. Null if the new leader's log has not been read. */
  readonly offset: number | null
  /** Whether the new leader may lack committed records, which are the only ones that consumers can have read. */
  readonly isUnclean: boolean
  /** Whether all groups have been read since the truncation. A group that appears later has only read the new log. */
  readonly isChecked: boolean
  /** Set if an earlier incident counted the truncation, and passed it on because a group is still beyond it. */
  readonly isOfEarlierIncident?: true
  /** The leader's log start offset, if retention has passed `offset`. */
  readonly logStartOffset?: number
  readonly groups: readonly FollowedGroup[]
  /** For a partition of __consumer_offsets: the groups whose commits it stores. */
  readonly coordinated?: readonly string[]
  /** The truncated records were written before this time. Absent until the next reading. */
  readonly writtenBefore?: Date
  /** The timestamp of the record before `offset`, in ms since 1970. Null if it cannot be read, and absent until that is tried. */
  readonly lastKeptTimestamp?: number | null
}

/** The `lastKeptTimestamp` of a partition's truncation at this offset. */
export interface LastKept extends TopicPartition {
  readonly offset: number
  readonly timestamp: number | null
}

/** Whether the group is still beyond the truncation, or may have passed over records. */
export function isPending({ outcome }: Pick<FollowedGroup, 'outcome'>): boolean {
  return outcome === 'skips' || outcome === 'maySkip' || outcome === 'goesBack'
}

/**
 * Whether a step has to move this group back. Kafka's consumer goes back by itself if its commit has a leader epoch, but
 * some clients store an epoch and never check it. So a group with such a commit is moved too while it has no members.
 * If it has members, it is left alone, and no one has to stop them. A share group cannot be moved.
 */
export function needsMove(group: Pick<FollowedGroup, 'outcome' | 'isActive' | 'shareStart'>): boolean {
  return isPending(group) && group.shareStart === undefined && !(group.outcome === 'goesBack' && group.isActive)
}

/** Whether a commit proves that the old log was longer, whatever the replicas show. */
export function isProvenByCommit({ groups }: Truncation): boolean {
  return groups.some(({ outcome, committed }) => outcome !== 'unaffected' && committed !== null)
}

/**
 * The groups of a truncation, except those that a lower or older truncation in `all` already lists with the same commit
 * and outcome.
 *
 * A group can be listed twice because a disk that is read late shows that the logs diverged earlier, or because the
 * group is still beyond the log's end at the next outage. Example: the log was truncated to 900, and an idle group is
 * at 950. If that log later goes offline and returns with its 900 records, the group shows no second loss.
 */
export function groupsFirstAffectedBy(
  { offset, leaderEpoch, groups }: Truncation,
  all: readonly Truncation[],
): readonly FollowedGroup[] {
  const precedes = (other: Truncation): boolean =>
    offset !== null &&
    other.offset !== null &&
    (other.offset < offset || (other.offset === offset && other.leaderEpoch < leaderEpoch))
  const listed = all.filter(precedes).flatMap((other) => other.groups)
  return groups.filter(
    (own) =>
      !listed.some(
        ({ group, committed, outcome }) =>
          group === own.group && committed === own.committed && outcome === own.outcome,
      ),
  )
}

type Epochs = Pick<Truncation, 'leaderEpoch' | 'firstEpoch'>

/** Whether a commit is known to refer to the log that a truncation has ended. `log` is the present leader's. */
export function refersToOldLog(
  commit: Commit,
  { leaderEpoch, firstEpoch }: Epochs,
  log: { readonly logEndOffset: number } | null,
): boolean {
  return commit.leaderEpoch === null
    ? firstEpoch === undefined && log !== null && commit.offset > log.logEndOffset
    : commit.leaderEpoch <= leaderEpoch && commit.leaderEpoch >= (firstEpoch ?? commit.leaderEpoch)
}

/**
 * Whether a commit is known to be older than the records that a truncation has removed. Without a leader epoch, that
 * holds if an earlier truncation in `all` has found the group at the same offset.
 */
export function predatesRemovedRecords(commit: Commit, { firstEpoch }: Epochs, all: readonly Truncation[]): boolean {
  if (firstEpoch === undefined) return false
  if (commit.leaderEpoch !== null) return commit.leaderEpoch < firstEpoch
  const isSame = ({ group, committed }: FollowedGroup): boolean => group === commit.group && committed === commit.offset
  return all.some(({ leaderEpoch, groups }) => leaderEpoch < firstEpoch && groups.some(isSame))
}

/** What a truncation means for a commit that was read before the election. */
export function groupBeforeElection(
  commit: Commit,
  truncation: Epochs & { readonly offset: number },
  all: readonly Truncation[],
): FollowedGroup {
  return truncation.firstEpoch === undefined || refersToOldLog(commit, truncation, null)
    ? groupInOldLog(commit, truncation.offset)
    : groupInEitherLog(commit, truncation.offset, !predatesRemovedRecords(commit, truncation, all))
}

/** What a truncation to `offset` means for a commit that is known to refer to the old log. */
export function groupInOldLog(commit: Commit, offset: number): FollowedGroup {
  const ifBeyond = commit.leaderEpoch !== null ? 'goesBack' : commit.isActive ? 'maySkip' : 'skips'
  return { ...commit, committed: commit.offset, outcome: commit.offset > offset ? ifBeyond : 'unaffected' }
}

/**
 * A group whose first known commit may refer to the new log. Example: a log was truncated to 100, has grown to 300, and
 * the group is at 150. It may have stopped at 150 in the old log, or have read the new one from 90. Only a leader epoch
 * in the commit shows that its client checks for truncations.
 */
export function groupInEitherLog(commit: Commit, offset: number, mayHaveBeenBeyond: boolean): FollowedGroup {
  const ifBeyond = commit.leaderEpoch === null ? 'maySkip' : 'wentBack'
  return { ...commit, committed: null, outcome: mayHaveBeenBeyond && commit.offset > offset ? ifBeyond : 'unaffected' }
}

/** Merges what two machines know. For each group it prefers a final outcome, and then a known offset in the old log. */
export function mergeTruncations(ours: readonly Truncation[], theirs: readonly Truncation[]): Truncation[] {
  const knowledge = (group: FollowedGroup): number => 2 * Number(!isPending(group)) + Number(group.committed !== null)
  const united = new Map<string, Truncation>()
  for (const truncation of [...theirs, ...ours]) {
    const key = `${truncation.leaderEpoch} ${truncation.offset}`
    const other = united.get(key)
    const all = [...(other?.groups ?? []), ...truncation.groups].sort((a, b) => knowledge(a) - knowledge(b))
    const groups = [...new Map(all.map((group) => [group.group, group])).values()]
    united.set(key, { ...other, ...truncation, groups })
  }
  return [...united.values()]
}
