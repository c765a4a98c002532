import { findPartition } from '../kafka/cluster/partition-map.js'
import { partitionName } from '../kafka/cluster/snapshot.js'
import { commonRanges, type LostRange, mergeRanges, offsetsIn, withoutRanges } from '../kafka/replication/ranges.js'
import { NONE } from '../lib/shared-lists.js'
import type { ReplayedPartition } from './event.js'
import { foldersHolding, leftBehindIn, rangesSettledBy } from './ledger.js'
import type { Progress, WatchedPartition } from './record.js'

/**
 * The record after a replay. It counts for each incident that has truncated and saved some of its records.
 */
export function withReplay(progress: Progress, replays: readonly ReplayedPartition[]): Progress {
  const byName = new Map(replays.map((replay) => [partitionName(replay), replay]))
  const all = [progress, ...(progress.earlier ?? [])]
  const counted = (incident: Progress): Progress => ({
    ...incident,
    partitions: incident.partitions.map((watched) => {
      const replay = byName.get(partitionName(watched))
      if (replay === undefined) return watched
      if (!isOfSalvages(replay, watched)) return withEarlierReplayed(watched, replay)
      const others = all.flatMap((other) =>
        other === incident ? [] : (findPartition(other.partitions, watched) ?? []),
      )
      const records = others.reduce(
        (left, other) => left - recordsOfOtherIncident(replay, watched, other),
        replay.records,
      )
      return withEarlierReplayed(replayed(watched, { ...replay, records }), replay)
    }),
  })
  return { ...counted(progress), ...(progress.earlier && { earlier: progress.earlier.map(counted) }) }
}

/**
 * A replay counts all records of its folders, and one folder can serve two incidents. Example: it has 70 records that the
 * first incident has truncated and replayed, and 100 of a precaution that the second one truncates.
 */
function recordsOfOtherIncident({ ranges }: ReplayedPartition, own: WatchedPartition, other: WatchedPartition): number {
  const shared = withoutRanges(commonRanges(ranges, other.cut), own.cut)
  const isCounted = withoutRanges(shared, other.produced).length === 0
  return Math.min(offsetsIn(shared), isCounted ? other.producedRecords : Number.POSITIVE_INFINITY)
}

/** A replay that has not finished names no offsets, and counts wherever the partition has a salvage. */
function isOfSalvages({ ranges }: ReplayedPartition, watched: WatchedPartition): boolean {
  if (ranges.length === 0) return watched.saved.length > 0
  return foldersHolding(watched, rangesSettledBy(ranges, watched)).length > 0
}

function replayed(before: WatchedPartition, replay: ReplayedPartition): WatchedPartition {
  const { leftWrong: _, leftOut, ...watched } = before
  const { ranges, records, belowLogStart = NONE } = replay
  const settled = rangesSettledBy(ranges, watched)
  const stillLeftOut = (earlier: readonly LostRange[] = NONE): readonly LostRange[] => withoutRanges(earlier, settled)
  // The records of a diverged branch can lie below the log start too. No one has deleted them, so they stay withheld.
  const explained = commonRanges(belowLogStart, leftBehindIn(watched).concat(watched.deleted ?? NONE))
  const deleted = mergeRanges(stillLeftOut(leftOut?.deleted).concat(commonRanges(explained, settled)))
  const expired = replay.isExpired
    ? mergeRanges(withoutRanges(settled, watched.produced).concat(leftOut?.expired ?? NONE))
    : stillLeftOut(leftOut?.expired)
  const leftWrong = replay.leftWrong && {
    ...replay.leftWrong,
    withheld: replay.leftWrong.withheld - offsetsIn(explained),
  }
  return {
    ...watched,
    ...(leftWrong !== undefined && Object.values(leftWrong).some((offsets) => offsets > 0) && { leftWrong }),
    ...(deleted.length + expired.length > 0 && { leftOut: { deleted, expired } }),
    produced: mergeRanges([...watched.produced, ...settled]),
    producedRecords: Math.max(watched.producedRecords, records),
  }
}

/** Records of an earlier incident no longer depend on their folder once they are replayed. */
function withEarlierReplayed(watched: WatchedPartition, { ranges }: ReplayedPartition): WatchedPartition {
  const { earlier } = watched
  if (earlier === undefined) return watched
  const replayed = mergeRanges(earlier.replayed.concat(commonRanges(ranges, earlier.cut)))
  return { ...watched, earlier: { ...earlier, replayed } }
}
