import type { Progress, WatchedPartition } from '../state/progress.js'
import type { Reading } from '../state/reading.js'
import { historiesByPartition, offlineSince, withService } from '../state/service-history.js'

/**
 * Notes which partitions serve their clients in this poll of the cluster (the reading). It also gives each new
 * truncation a time before which its records were written: the start of the partition's outage, or else the time of the
 * reading.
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
