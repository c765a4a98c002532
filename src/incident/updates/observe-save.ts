import { mergeRanges, type OffsetRange } from '../../kafka/replication/ranges.js'
import { withSalvage } from '../ledger/ledger.js'
import type { SavedRanges, SeenLog, WatchedPartition } from '../state/progress.js'

/**
 * Updates what the incident state knows of a partition, after some of its records were saved to a folder.
 *
 * A save can fetch records that were written after the logs were last read, and the loss must not be understated. So
 * the saved offsets are added to `held`, the offsets that any replica is known to have had. Those that the leader lacks
 * later count as truncated. A log that has outgrown its last read is marked `isGrowing`, since it may have still more.
 */
export function observeSave(watched: WatchedPartition, save: Omit<SavedRanges, 'leaderEpoch'>): WatchedPartition {
  const { ranges } = save
  return {
    ...withSalvage(watched, save),
    logs: watched.logs.map((seen) => (reachBeyond(ranges, seen) ? { ...seen, isGrowing: true } : seen)),
    held: mergeRanges([...watched.held, ...ranges.filter(({ epoch }) => epoch !== null)]),
    // A partition with known logs is read again anyway. For any other, forgetting its state forces that read, which
    // shows whether the leader lacks these offsets.
    state: watched.logs.length === 0 ? null : watched.state,
  }
}

/**
 * Whether a save has found records beyond the end of a log as it was read. Example: broker 1 was read with an empty
 * log, and this program then fetched and saved offsets 0-19, which producers wrote while that broker was being stopped.
 */
function reachBeyond(ranges: readonly OffsetRange[], { source, leaderEpoch, log }: SeenLog): boolean {
  return source === 'broker' && ranges.some(({ epoch, to }) => epoch === leaderEpoch && to >= log.logEndOffset)
}
