import { commonRanges, type LostRange, withoutRanges } from '../kafka/replication/ranges.js'
import { NONE } from '../lib/shared-lists.js'
import { rangesOf } from './log-ranges.js'
import type { WatchedPartition } from './record.js'

/**
 * The fate of each offset that a partition's leader lacks. No offset is in two of the lists.
 *
 * Example: broker 2 leads with offsets 0-9, and the stopped broker 1 has 0-14. Offsets 10-14 are `onDisk`, because a
 * replica truncates only once it follows its leader. A save makes them `saved`, and the replay `replayed`. If broker 1
 * starts before the save, they are `lost`.
 */
export interface Ledger {
  /** A finished replay has sent them, or found that the topic does not need them. */
  readonly replayed: readonly LostRange[]
  /** A salvage holds them, and they await their replay. */
  readonly saved: readonly LostRange[]
  /** The operator has given them up, or has declared their disk lost. */
  readonly givenUp: readonly LostRange[]
  /** An offline replica held them when it was last read. */
  readonly onDisk: readonly LostRange[]
  /** They are gone, and no one has given them up. */
  readonly lost: readonly LostRange[]
}

export function ledgerOf(watched: WatchedPartition): Ledger {
  let open = watched.cut
  const take = (ranges: readonly LostRange[]): readonly LostRange[] => {
    const taken = commonRanges(open, ranges)
    open = withoutRanges(open, ranges)
    return taken
  }
  const inSalvages = watched.saved.flatMap(({ ranges }) => ranges)
  const replayed = take(commonRanges(inSalvages, watched.produced))
  const saved = take(inSalvages)
  const givenUp = take(watched.givenUp.concat(watched.writtenOff ?? NONE))
  const onDisk = take(open.length === 0 ? NONE : offlineLogsOf(watched).flatMap(({ ranges }) => ranges))
  return { replayed, saved, givenUp, onDisk, lost: open }
}

/** The brokers whose offline replicas held some of `ranges` when they were last read. */
export function brokersHolding(watched: WatchedPartition, ranges: readonly LostRange[]): number[] {
  return offlineLogsOf(watched).flatMap((log) => (commonRanges(ranges, log.ranges).length > 0 ? log.broker : []))
}

/** The salvage folders that have some of `ranges`. */
export function foldersHolding({ saved }: WatchedPartition, ranges: readonly LostRange[]): string[] {
  return saved.flatMap((salvage) => (commonRanges(ranges, salvage.ranges).length > 0 ? salvage.folder : []))
}

function offlineLogsOf({ state, logs }: WatchedPartition): { broker: number; ranges: readonly LostRange[] }[] {
  return logs
    .filter(({ log }) => state?.offlineReplicas.includes(log.broker) === true)
    .map(({ log, salvageable }) => ({ broker: log.broker, ranges: rangesOf(salvageable ?? log) }))
}
