import type { ReplicaLoss } from '../../kafka/replication/loss.js'
import type { OffsetRange } from '../../kafka/replication/ranges.js'
import { offsetsIn, withoutRanges } from '../../kafka/replication/ranges.js'

/** The offsets to fetch from one replica, to save them before an election truncates them. */
export interface WantedLog {
  readonly broker: number
  /** Other replicas that lose the same records, and perhaps more. */
  readonly alsoOn: readonly number[]
  /** Ascending by offset. */
  readonly ranges: readonly OffsetRange[]
}

/** Ranges that one replica held. */
type HeldRanges = Pick<ReplicaLoss, 'broker' | 'ranges'>

/**
 * Chooses which ranges to read from which replica, so that each lost record is saved exactly once. The replica that
 * loses the most comes first, and equal replicas take turns. Compaction may have gone further on one replica than on
 * another, but both hold the newest value of each key.
 *
 * @param saved the ranges that are already saved, by replica
 * @param unreadable the replicas that cannot be read
 * @param turn the partition's number, which spreads the reads over equal replicas
 */
export function wantedLogs(
  perReplica: readonly ReplicaLoss[],
  saved: readonly HeldRanges[],
  unreadable: ReadonlySet<number>,
  turn: number,
): WantedLog[] {
  const losing = perReplica.filter(({ broker, ranges }) => ranges.length > 0 && !unreadable.has(broker))
  const start = losing.length === 0 ? 0 : turn % losing.length
  const inTurn = [...losing.slice(start), ...losing.slice(0, start)]
  const covered = [...saved]
  return inTurn
    .sort((a, b) => offsetsIn(b.ranges) - offsetsIn(a.ranges))
    .flatMap(({ broker, ranges }) => {
      const left = withoutRanges(ranges, sameRecords(broker, covered))
      if (left.length === 0) return []
      covered.push({ broker, ranges: left })
      const equal = perReplica.filter(
        (other) => other.broker !== broker && withoutRanges(left, sameRecords(broker, [other])).length === 0,
      )
      const alsoOn = equal.map((other) => other.broker).sort((a, b) => a - b)
      return { broker, alsoOn, ranges: [...left].sort((a, b) => a.from - b.from) }
    })
}

/**
 * Returns the `held` ranges that also stand for `broker`'s records. Equal epochs and offsets mean equal records, so a
 * range without an epoch counts only for its own replica.
 */
function sameRecords(broker: number, held: readonly HeldRanges[]): OffsetRange[] {
  return held.flatMap((one) => (one.broker === broker ? one.ranges : one.ranges.filter(({ epoch }) => epoch !== null)))
}
