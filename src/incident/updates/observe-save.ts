import { type LostRange, mergeRanges } from '../../kafka/replication/ranges.js'
import { withSalvage } from '../ledger/ledger.js'
import type { SavedRanges, SeenLog, WatchedPartition } from '../state/record.js'

/** The partition after a save. A save reads logs too, so it can show offsets that no reading has seen. */
export function observeSave(watched: WatchedPartition, save: Omit<SavedRanges, 'leaderEpoch'>): WatchedPartition {
  const { ranges } = save
  return {
    ...withSalvage(watched, save),
    logs: watched.logs.map((seen) => (reachBeyond(ranges, seen) ? { ...seen, isGrowing: true } : seen)),
    held: mergeRanges([...watched.held, ...ranges.filter(({ epoch }) => epoch !== null)]),
    // The partition is read again, to see which of these offsets its leader lacks.
    state: watched.logs.length === 0 ? null : watched.state,
  }
}

/**
 * Whether a save has found records beyond the end of a log as it was read. Example: broker 1 was read with an empty
 * log, and offsets 0-19 were copied during its stop.
 */
function reachBeyond(ranges: readonly LostRange[], { source, leaderEpoch, log }: SeenLog): boolean {
  return source === 'broker' && ranges.some(({ epoch, to }) => epoch === leaderEpoch && to >= log.logEndOffset)
}
