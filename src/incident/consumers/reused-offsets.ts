import type { LoggedCommit, PartitionOffset } from '../../kafka/cluster/consumers.js'
import { findPartition, PartitionMap } from '../../kafka/cluster/partition-map.js'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import { addTo } from '../../lib/groups.js'
import { NONE } from '../../lib/shared-lists.js'
import { possibleTearsIn } from '../losses/torn-logs.js'
import { offsetsShownOnlyByCommits } from '../losses/unknown-losses.js'
import type { Progress } from '../state/progress.js'
import { isPending } from '../state/truncation.js'

// A power loss can shorten every replica of a partition. If the brokers return by themselves and the log grows again,
// no replica shows that, and a group's commit looks sound. Only the time of a commit gives it away.
//
// Example: a group commits offset 35 at 12:00:00. The log is cut to 19, and grows to 300 from 12:00:10 on. A group
// cannot have consumed records that were written after its commit, so the offsets from 19 on were used again.

/** A producer retries for this long by default (delivery.timeout.ms), so a record can be that much older than its write. */
export const PRODUCER_RETRIES_MS = 120_000

/**
 * The groups that have consumed records which no log has, each with the offsets from which those are missing. A power
 * loss does that, and may have shortened their other partitions too. A group that was moved back in the known ones
 * stays listed until its commit times have been read.
 */
export function groupsHitByPowerLoss({ partitions, undatedGroups = NONE }: Progress): Map<string, PartitionOffset[]> {
  // The loss of a whole log has another cause, and its first commit would not date a power loss.
  const shortened = partitions.filter((watched) => watched.lost === undefined && offsetsShownOnlyByCommits(watched) > 0)
  const groups = new Map<string, PartitionOffset[]>()
  for (const { topic, partition, truncations = NONE } of shortened) {
    for (const { offset, groups: some, isOfEarlierIncident } of truncations) {
      if (offset === null || isOfEarlierIncident) continue
      const beyond = some
        .filter((one) => isPending(one) || undatedGroups.includes(one.group))
        .filter((one) => one.committed !== null && one.shareStart === undefined)
      for (const { group } of beyond) addTo(groups, group, { topic, partition, offset })
    }
  }
  return groups
}

/** Linux writes its cache within about 35 s, so a power loss comes soon after the first record that it destroys. */
const POWER_LOSS_WITHIN_MS = 60_000

/**
 * Picks a group's commits around a power loss from all its commits, which `add` gets in their order. The first commit
 * of a missing record marks that time. Earlier truncations are not this incident's, and must move no group.
 */
export class CommitsAtPowerLoss {
  readonly #commits = new PartitionMap<LoggedCommit[]>()
  #firstMissingAt: number | null = null

  constructor(private readonly missingFrom: readonly PartitionOffset[]) {}

  /** Returns false once later commits are of no use. */
  add(commit: LoggedCommit): boolean {
    const missing = findPartition(this.missingFrom, commit)
    if (missing !== undefined && commit.offset > missing.offset) this.#firstMissingAt ??= commit.timestamp
    if (commit.timestamp > (this.#firstMissingAt ?? commit.timestamp) + POWER_LOSS_WITHIN_MS) return false
    const known = this.#commits.get(commit) ?? []
    // Consumers commit an unchanged offset again and again, and only its first time says when the record was read.
    if (known.at(-1)?.offset === commit.offset) return true
    if (this.#firstMissingAt === null) known.length = 0
    known.push(commit)
    this.#commits.set(commit, known)
    return true
  }

  /** The commits of one partition, oldest first. */
  in(partition: TopicPartition): readonly LoggedCommit[] {
    return this.#firstMissingAt === null ? NONE : (this.#commits.get(partition) ?? NONE)
  }
}

/** The possible tears that a record's time can prove. Retention moves the start of the first epoch, so that proves none. */
export function datableTearsIn(log: ReplicaLog): number[] {
  return possibleTearsIn(log).filter((offset) => offset > log.logStartOffset)
}

/** The first commit beyond each possible tear, which shows whether that has happened. */
export function commitsToDate(possible: readonly number[], commits: readonly LoggedCommit[]): LoggedCommit[] {
  return [...new Set(possible.flatMap((tear) => commits.find(({ offset }) => offset > tear) ?? []))]
}

/** Whether the incident has a truncation below the commit, which explains its reused offsets. */
export function isBeyondKnownTruncation({ partitions }: Progress, commit: PartitionOffset): boolean {
  const { truncations = NONE } = findPartition(partitions, commit) ?? {}
  return truncations.some(({ offset }) => offset === null || offset < commit.offset)
}

/** Where a commit and its time lie in the leader's log. */
export interface DatedOffsets {
  readonly committed: number
  /** The first record whose timestamp is not before the commit, or else the log end offset. */
  readonly newer: number
  /** The first record that is at most `PRODUCER_RETRIES_MS` older than the commit. */
  readonly maybeNewer: number
}

/**
 * The offset of the tear that a commit has missed, or null. A record below the commit has to be newer than it, and one of
 * the `possible` tears has to lie at that record. The latter tells a tear from a producer whose clock is ahead.
 */
export function tearAfterCommit(
  possible: readonly number[],
  { committed, newer, maybeNewer }: DatedOffsets,
): number | null {
  const first = possible.find((offset) => offset >= maybeNewer)
  return newer < committed && first !== undefined && first <= newer ? first : null
}
