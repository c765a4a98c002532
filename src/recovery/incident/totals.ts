import type { TopicPartition } from '../../cluster/snapshot.js'
import { commonRanges, offsetsIn } from '../planning/ranges.js'
import type { Progress } from './record.js'

/** What an incident has cost. All but `produced` count offsets, which are upper bounds of records. */
interface Totals {
  /** Seen on some replica, and missing from the leader's log. */
  readonly cut: number
  /** Of `cut`, held by a salvage. */
  readonly saved: number
  /** Records that were produced again. */
  readonly produced: number
}

interface PartitionTotals extends TopicPartition, Totals {
  /** Brokers that may have held more, and whose logs were not read. */
  readonly unknownOn: readonly number[]
  /** The salvages that hold what was cut. */
  readonly folders: readonly string[]
}

export interface IncidentTotals extends Totals {
  /** Partitions that lost records, or may have. By topic, then partition. */
  readonly partitions: readonly PartitionTotals[]
  /** The number of partitions whose loss is unknown. */
  readonly unknown: number
  /** Brokers whose disks were never read: records that they had not replicated are in no total. */
  readonly unreadBrokers: readonly number[]
}

export function totalsOf({ partitions: watched, unreadBrokers }: Progress): IncidentTotals {
  const partitions = watched
    .filter(({ cut, unknownOn, producedRecords }) => cut.length + unknownOn.length + producedRecords > 0)
    .map(({ topic, partition, cut, saved, producedRecords, unknownOn }): PartitionTotals => {
      const holding = saved.filter(({ ranges }) => commonRanges(cut, ranges).length > 0)
      const savedRanges = holding.flatMap(({ ranges }) => ranges)
      return {
        topic,
        partition,
        cut: offsetsIn(cut),
        saved: offsetsIn(commonRanges(cut, savedRanges)),
        produced: producedRecords,
        unknownOn,
        folders: holding.map(({ folder }) => folder),
      }
    })
  const sum = (key: keyof Totals): number => partitions.reduce((total, totals) => total + totals[key], 0)
  return {
    cut: sum('cut'),
    saved: sum('saved'),
    produced: sum('produced'),
    partitions,
    unknown: partitions.filter(({ unknownOn }) => unknownOn.length > 0).length,
    unreadBrokers,
  }
}
