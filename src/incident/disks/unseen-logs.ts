import { hasStayedDown, isUntruncated, type Progress, type WatchedPartition } from '../state/record.js'
import { isUnknownOn } from '../state/unknown-loss-list.js'

/**
 * The partitions that have gone on without a log of this broker, in this incident or an earlier one, while its disk can
 * still show what that log held.
 */
export function partitionsWithUnseenLogOn(progress: Progress, broker: number): WatchedPartition[] {
  if (!isUntruncated(progress, broker)) return []
  const earlier = (progress.earlier ?? []).filter((incident) => hasStayedDown(incident, broker))
  return [progress, ...earlier].flatMap(({ partitions }) =>
    partitions.filter((watched) => isUnknownOn(watched, broker) || watched.lost?.brokers.includes(broker)),
  )
}
