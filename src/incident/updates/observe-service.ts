import type { Reading } from '../state/reading.js'
import type { Progress, WatchedPartition } from '../state/record.js'
import { historiesByPartition, offlineSince, withService } from '../state/service-history.js'

/**
 * Notes which partitions serve, and dates the truncations that the reading has added. Their records were written before
 * the outage that the reading ends, or at least before the reading itself.
 */
export function observeService(progress: Progress, reading: Reading): Progress {
  const { service: before = [], partitions } = progress
  const service = withService(before, reading)
  const observed = service === before ? progress : { ...progress, service }
  const isUndated = ({ truncations }: WatchedPartition): boolean =>
    truncations?.some(({ writtenBefore }) => writtenBefore === undefined) === true
  if (!partitions.some(isUndated)) return observed
  const histories = historiesByPartition(before)
  const dated = (watched: WatchedPartition): WatchedPartition => {
    const writtenBefore = offlineSince(histories, watched) ?? reading.snapshot.readAt
    return { ...watched, truncations: (watched.truncations ?? []).map((one) => ({ writtenBefore, ...one })) }
  }
  return { ...observed, partitions: partitions.map((watched) => (isUndated(watched) ? dated(watched) : watched)) }
}
