import { partitionName } from '../kafka/cluster/snapshot.js'
import { mergeRanges } from '../kafka/replication/ranges.js'
import type { ReplayedPartition } from './event.js'
import { rangesSettledBy } from './ledger.js'
import type { Progress, WatchedPartition } from './record.js'

/** The record after a replay. A partition that it does not watch has lost nothing that the steps know of. */
export function withReplay(progress: Progress, replays: readonly ReplayedPartition[]): Progress {
  const byName = new Map(replays.map((replay) => [partitionName(replay), replay]))
  const partitions = progress.partitions.map((watched) => {
    const replay = byName.get(partitionName(watched))
    return replay === undefined ? watched : replayed(watched, replay)
  })
  return { ...progress, partitions }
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
