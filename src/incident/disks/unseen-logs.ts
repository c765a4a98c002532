import { hasStayedDown, isUntruncated, type Progress, type WatchedPartition } from '../state/record.js'
import { isUnknownOn } from '../state/unknown-loss-list.js'

/**
 * The partitions that have continued without this broker's log, in this incident or an earlier one. Empty once the
 * broker has truncated its logs, because its disk can then no longer show what they held.
 */
export function partitionsWithUnseenLogOn(progress: Progress, broker: number): WatchedPartition[] {
  if (!isUntruncated(progress, broker)) return []
  const earlier = (progress.earlier ?? []).filter((incident) => hasStayedDown(incident, broker))
  return [progress, ...earlier].flatMap(({ partitions }) =>
    partitions.filter((watched) => isUnknownOn(watched, broker) || watched.lost?.brokers.includes(broker)),
  )
}
