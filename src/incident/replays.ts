import { partitionName } from '../kafka/cluster/snapshot.js'
import { commonRanges, mergeRanges } from '../kafka/replication/ranges.js'
import type { ReplayedPartition } from './event.js'
import { foldersHolding, rangesSettledBy } from './ledger.js'
import type { Progress, WatchedPartition } from './record.js'

/**
 * The record after a replay. It counts for each incident that has truncated and saved some of its records.
 */
export function withReplay(progress: Progress, replays: readonly ReplayedPartition[]): Progress {
  const byName = new Map(replays.map((replay) => [partitionName(replay), replay]))
  const counted = (incident: Progress): Progress => ({
    ...incident,
    partitions: incident.partitions.map((watched) => {
      const replay = byName.get(partitionName(watched))
      if (replay === undefined) return watched
      return withEarlierReplayed(isOfSalvages(replay, watched) ? replayed(watched, replay) : watched, replay)
    }),
  })
  return { ...counted(progress), ...(progress.earlier && { earlier: progress.earlier.map(counted) }) }
}

/** A replay that has not finished names no offsets, and counts wherever the partition has a salvage. */
function isOfSalvages({ ranges }: ReplayedPartition, watched: WatchedPartition): boolean {
  if (ranges.length === 0) return watched.saved.length > 0
  return foldersHolding(watched, rangesSettledBy(ranges, watched)).length > 0
}

function replayed(before: WatchedPartition, { ranges, records, leftWrong }: ReplayedPartition): WatchedPartition {
  const { leftWrong: _, ...watched } = before
  return {
    ...watched,
    ...(leftWrong !== undefined && Object.values(leftWrong).some((offsets) => offsets > 0) && { leftWrong }),
    produced: mergeRanges([...watched.produced, ...rangesSettledBy(ranges, watched)]),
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
