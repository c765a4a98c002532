import { PartitionMap } from '../../kafka/cluster/partition-map.js'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import { commonRanges, type OffsetRange, offsetsIn, withoutRanges } from '../../kafka/replication/ranges.js'
import { NONE } from '../../lib/shared-lists.js'
import { newlyWatched } from '../state/change-watched.js'
import type { PartitionRanges } from '../state/event.js'
import type { Progress, WatchedPartition } from '../state/progress.js'
import { ledgerOf, preservedIn, rangesToReplay, seenRangesLackedBy, withSalvage, withTruncated } from './ledger.js'

/** What one step adds to a partition's ledger, in offsets. */
export interface LedgerDifference {
  readonly truncated: number
  /** The part of `truncated` that is already in the incident's total, because an earlier leader lacked it too. */
  readonly countedBefore: number
  /** The part of `truncated` that a salvage holds, or will hold by then. */
  readonly saved: number
  /** The part of `saved` that only the planned steps save. */
  readonly savedBySteps: number
  /** The rest of `truncated`. */
  readonly lost: number
}

const NO_DIFFERENCE = { ranges: NONE, truncated: 0, countedBefore: 0, saved: 0, savedBySteps: 0, lost: 0 }

interface Forecast {
  readonly now: WatchedPartition
  /** The partition with all planned saves, and with only the truncations of the steps that were applied so far. */
  later: WatchedPartition
}

/**
 * Predicts how many offsets each planned step truncates, and how many of those are saved. A partition's ledger says
 * what became of each offset that its leader lacks (`cut`). This class applies the steps to copies of the ledgers, and
 * a dry run shows the differences, so its figures follow the same rules as the incident summary.
 *
 * Example: an election truncates offsets 10-14, and a step saves 10-12 to a folder (a salvage). That is 5 `truncated`,
 * 3 `saved` and 2 `lost`. The later start of another replica that also has 10-14 adds nothing.
 */
export class LedgerForecast {
  readonly #recorded = new PartitionMap<WatchedPartition>()
  readonly #changed = new PartitionMap<Forecast>()

  constructor(
    { partitions }: Progress,
    private readonly missingFolders: ReadonlySet<string>,
    plannedSaves: readonly PartitionRanges[],
  ) {
    for (const watched of partitions) this.#recorded.set(watched, watched)
    for (const [index, save] of plannedSaves.entries()) {
      const forecast = this.#forecastOf(save)
      forecast.later = withSalvage(forecast.later, { folder: `planned save ${index}`, ranges: save.ranges })
    }
  }

  /** Enters a truncation. A replica that returns later loses the same offsets, so `ranges` has only the new ones. */
  truncate(
    partition: TopicPartition,
    lacked: readonly OffsetRange[],
  ): LedgerDifference & { readonly ranges: readonly OffsetRange[] } {
    if (lacked.length === 0) return NO_DIFFERENCE
    const forecast = this.#forecastOf(partition)
    const { now, later: before } = forecast
    forecast.later = withTruncated(before, lacked)
    const added = withoutRanges(forecast.later.cut, before.cut)
    const ranges = withoutRanges(added, ledgerOf({ ...before, cut: added }, this.missingFolders).purged)
    const savedIn = (watched: WatchedPartition): number =>
      offsetsIn(preservedIn(ledgerOf({ ...watched, cut: ranges }, this.missingFolders)))
    const [truncated, saved] = [offsetsIn(ranges), savedIn(before)]
    const countedBefore = offsetsIn(commonRanges(ranges, now.cut))
    return { ranges, truncated, countedBefore, saved, savedBySteps: saved - savedIn(now), lost: truncated - saved }
  }

  /**
   * The offsets that were once seen or saved, or that a planned step saves, and that neither `leader` nor any of `logs`
   * has. Those that already count as truncated are left out.
   */
  seenOutside(partition: TopicPartition, leader: ReplicaLog, logs: readonly ReplicaLog[]): readonly OffsetRange[] {
    const now = this.#recorded.get(partition)
    if (now === undefined) return NONE
    const lacked = seenRangesLackedBy(leader, this.#changed.get(partition)?.later ?? now, this.missingFolders, logs)
    return withoutRanges(lacked, now.cut)
  }

  /** The offsets that await their replay after the steps so far. */
  replays(): (TopicPartition & { readonly offsets: number })[] {
    return [...this.#recorded.values()].flatMap((now) => {
      const later = this.#changed.get(now)?.later
      const offsets = offsetsIn(rangesToReplay(later ? withTruncated(later, now.cut) : now, this.missingFolders))
      return offsets === 0 ? [] : { topic: now.topic, partition: now.partition, offsets }
    })
  }

  #forecastOf(partition: TopicPartition): Forecast {
    const now = this.#recorded.get(partition) ?? newlyWatched(partition)
    const forecast = this.#changed.get(partition) ?? { now, later: { ...now, cut: NONE } }
    this.#recorded.set(partition, now)
    this.#changed.set(partition, forecast)
    return forecast
  }
}
