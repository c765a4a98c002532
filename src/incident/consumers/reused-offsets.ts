import type { PartitionOffset } from '../../kafka/cluster/consumers.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { NONE } from '../../lib/shared-lists.js'
import { offsetsShownOnlyByCommits } from '../losses/unknown-losses.js'
import { withUnknownLosses } from '../state/change-watched.js'
import type { TornAt } from '../state/group-events.js'
import { changedNodes } from '../state/node-records.js'
import type { Progress } from '../state/progress.js'
import { isPending } from '../state/truncation.js'
import { withTruncationsByStart } from './observe-truncations.js'

// A power loss can shorten every replica of a partition. If the brokers return by themselves and the log grows again,
// no replica shows that, and a stopped group's commit looks sound. Only the time of that commit gives it away.
//
// Example: a group commits offset 35 at 12:00:00 and stops. The log is cut to 19, and grows to 300 from 12:00:10 on. A
// group cannot have consumed records that were written after its commit, so the offsets from 19 on were used again.

/** A producer retries for this long by default (delivery.timeout.ms), so a record can be that much older than its write. */
export const PRODUCER_RETRIES_MS = 120_000

/**
 * The stopped groups that have consumed records which no log has. They have not run since a power loss, which may have
 * shortened their other partitions too.
 */
export function groupsStoppedSincePowerLoss({ partitions }: Progress): string[] {
  const groups = partitions
    .filter((watched) => offsetsShownOnlyByCommits(watched) > 0)
    .flatMap(({ truncations = NONE }) => truncations.flatMap((one) => one.groups))
    .filter((one) => isPending(one) && !one.isActive && one.committed !== null && one.shareStart === undefined)
  return [...new Set(groups.map(({ group }) => group))]
}

/** Whether this incident or an earlier one has a truncation below the commit, which explains its reused offsets. */
export function isBeyondKnownTruncation({ partitions, earlier = NONE }: Progress, commit: PartitionOffset): boolean {
  return [partitions, ...earlier.map((incident) => incident.partitions)]
    .flatMap((some) => findPartition(some, commit)?.truncations ?? NONE)
    .some(({ offset }) => offset === null || offset < commit.offset)
}

/** Where a commit and its time lie in the leader's log. */
export interface DatedOffsets {
  readonly committed: number
  /** The first record whose timestamp is not before the commit. */
  readonly newer: number
  /** The first record that is at most `PRODUCER_RETRIES_MS` older than the commit. */
  readonly maybeNewer: number
}

/**
 * The truncation that a commit has missed, or null. A record below the commit has to be newer than it, and a leader
 * epoch has to begin at that record, as after any truncation. The latter tells a truncation from a producer whose clock
 * is ahead.
 */
export function truncationAfterCommit(
  { epochs, logStartOffset }: ReplicaLog,
  { committed, newer, maybeNewer }: DatedOffsets,
): Pick<TornAt, 'offset' | 'leaderEpoch'> | null {
  if (newer >= committed) return null
  const first = epochs.find(({ startOffset }) => startOffset >= maybeNewer && startOffset > logStartOffset)
  if (first === undefined || first.startOffset > newer) return null
  return { offset: first.startOffset, leaderEpoch: first.epoch - 1 }
}

/** Adds these truncations. Each replica has dropped records without being read, and may have done so in other logs too. */
export function withReusedOffsets(progress: Progress, tears: readonly TornAt[]): Progress {
  const logs = tears.flatMap(({ topic, partition, state }) =>
    state.replicas.map((broker) => ({ topic, partition, broker })),
  )
  const brokers = logs.map(({ broker }) => broker)
  return {
    ...withUnknownLosses(withTruncationsByStart(progress, tears), logs, 'maybeShortened'),
    nodes: changedNodes(progress, brokers, ({ id }) =>
      brokers.includes(id) ? { isUnread: true, hasTruncated: true, isRoutineRestart: false } : {},
    ),
  }
}
