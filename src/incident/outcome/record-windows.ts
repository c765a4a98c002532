import { findPartition, type PartitionMap } from '../../kafka/cluster/partition-map.js'
import { groupByTopic, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { commonRanges, type OffsetRange } from '../../kafka/replication/ranges.js'
import { changed } from '../state/change-watched.js'
import { latestOf } from '../state/node-records.js'
import type { Progress, WatchedPartition } from '../state/progress.js'
import { historiesByPartition, offlineSince, type ServiceHistory } from '../state/service-history.js'
import type { LastKept, Truncation } from '../state/truncation.js'
import { unseenElectionOf } from '../state/unknown-loss-list.js'
import { lastEndOf } from './outage-periods.js'
import { type IncidentTotals, offsetsGoneIn } from './totals.js'

const RECORD_FATES = ['lost', 'maybeLost', 'saved'] as const

/**
 * The time within which the truncated records of a topic were written. It may also hold records that were kept.
 *
 * Saved records have their own timestamps. Lost ones were not read, so two other facts bound them: they followed the
 * last record that the leader has kept, and preceded the outage. Example: the leader's log is cut after a record of
 * 14:01:58, and the partition is first seen offline at 14:02:10. Producers send again what they sent between those.
 */
export interface RecordWindow {
  readonly topic: string
  /** `maybeLost`: no loss is proven, and an unread log may have held more. */
  readonly fate: (typeof RECORD_FATES)[number]
  readonly partitions: readonly number[]
  /** Null if no kept record precedes them, or its time is unknown. */
  readonly from: Date | null
  /** Null if it is unknown. */
  readonly to: Date | null
}

/** The records of one saved file, with their timestamps in ms since 1970. */
export interface SavedTimes extends TopicPartition {
  readonly ranges: readonly OffsetRange[]
  readonly firstTimestamp: number | null
  readonly lastTimestamp: number | null
}

type Window = TopicPartition & Pick<RecordWindow, 'fate' | 'from' | 'to'>

/** The windows of each topic, the lost records first. Saved records have one only as far as `saved` lists them. */
export function recordWindowsOf(
  progress: Progress,
  totals: IncidentTotals,
  saved: readonly SavedTimes[],
): RecordWindow[] {
  const losses = lossesIn(progress, totals)
  const histories = historiesByPartition(losses.length === 0 ? [] : (progress.service ?? []))
  const windows = [
    ...losses.map(({ watched, fate }): Window => {
      const { topic, partition } = watched
      const to = lostBefore(watched, histories) ?? progress.finishedAt
      const from = dateOf(watched.lost === undefined ? firstTruncationOf(watched)?.lastKeptTimestamp : null)
      // A producer can give a record any timestamp.
      return { topic, partition, fate, from: from !== null && to !== null && from > to ? null : from, to }
    }),
    ...saved.flatMap(({ topic, partition, ranges, firstTimestamp, lastTimestamp }): Window | [] => {
      const { cut = [] } = findPartition(progress.partitions, { topic, partition }) ?? {}
      if (commonRanges(cut, ranges).length === 0) return []
      return { topic, partition, fate: 'saved', from: dateOf(firstTimestamp), to: dateOf(lastTimestamp) }
    }),
  ]
  const byFate = Map.groupBy(windows, ({ fate }) => fate)
  return RECORD_FATES.flatMap((fate) =>
    [...groupByTopic(byFate.get(fate) ?? [])].map(([topic, some]) => ({
      topic,
      fate,
      partitions: [...new Set(some.map(({ partition }) => partition))].sort((a, b) => a - b),
      ...widestWindow(some),
    })),
  )
}

/** The window that covers all of these. An end that is unknown for one stays unknown. */
export function widestWindow(windows: readonly Pick<RecordWindow, 'from' | 'to'>[]): Pick<RecordWindow, 'from' | 'to'> {
  const starts = windows.map(({ from }) => from?.getTime() ?? Number.NaN)
  return {
    from: dateOf(starts.reduce((a, b) => Math.min(a, b), Number.POSITIVE_INFINITY)),
    to: lastEndOf(windows.map(({ to }) => to)),
  }
}

/** The offset before which each partition with a loss has its last kept record, unless that was looked up already. */
export function lastKeptToRead(progress: Progress, totals: IncidentTotals): (TopicPartition & { offset: number })[] {
  return lossesIn(progress, totals).flatMap(({ watched }) => {
    const { offset, lastKeptTimestamp } = firstTruncationOf(watched) ?? {}
    return offset && lastKeptTimestamp === undefined
      ? { topic: watched.topic, partition: watched.partition, offset }
      : []
  })
}

export function withLastKept(progress: Progress, found: readonly LastKept[]): Progress {
  const partitions = changed(progress, found, (watched, { offset, timestamp }) => ({
    ...watched,
    ...(watched.truncations && {
      truncations: watched.truncations.map((one) =>
        one.offset === offset ? { ...one, lastKeptTimestamp: timestamp } : one,
      ),
    }),
  }))
  return { ...progress, partitions }
}

function lossesIn(progress: Progress, totals: IncidentTotals): { watched: WatchedPartition; fate: Window['fate'] }[] {
  return totals.partitions.flatMap((entry) => {
    const watched = findPartition(progress.partitions, entry)
    const isLost =
      offsetsGoneIn({ partitions: [entry] }) + (entry.shownByCommits ?? 0) > 0 ||
      findPartition(totals.lostEntirely, entry) !== undefined
    if (watched === undefined || !(isLost || entry.unknownLosses.length > 0)) return []
    return { watched, fate: isLost ? 'lost' : 'maybeLost' }
  })
}

function ownTruncationsOf({ truncations = [] }: WatchedPartition): Truncation[] {
  return truncations.filter(({ isOfEarlierIncident }) => !isOfEarlierIncident)
}

/**
 * The truncation at the lowest offset. One whose offset is unknown may be that one. Records that were written in place
 * of a restored log are newer than all of that log, so their offsets do not count.
 */
function firstTruncationOf(watched: WatchedPartition): Truncation | undefined {
  return ownTruncationsOf(watched)
    .filter(({ firstEpoch }) => firstEpoch === undefined)
    .sort((a, b) => (a.offset ?? -1) - (b.offset ?? -1))[0]
}

/** The latest of the failures that have cost the partition records. Those of older leader epochs came before it. */
function lostBefore(watched: WatchedPartition, histories: PartitionMap<ServiceHistory>): Date | null {
  const [newest] = ownTruncationsOf(watched).sort((a, b) => b.leaderEpoch - a.leaderEpoch)
  if (newest !== undefined && newest.writtenBefore === undefined) return null
  const times = [newest?.writtenBefore, offlineSince(histories, watched), unseenElectionOf(watched)?.at]
  return latestOf(times) ?? watched.lost?.at ?? null
}

function dateOf(timestamp: number | null | undefined): Date | null {
  const date = new Date(timestamp ?? Number.NaN)
  return Number.isNaN(date.getTime()) ? null : date
}
