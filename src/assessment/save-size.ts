import { logsSeenIn } from '../incident/state/progress.js'
import { findPartition } from '../kafka/cluster/partition-map.js'
import { type OffsetRange, offsetsIn, withoutRanges } from '../kafka/replication/ranges.js'
import { countUp } from '../lib/groups.js'
import type { Assessment } from './assessment.js'
import type { RecordsToSave } from './steps/step.js'

/** The size of a save, estimated from the average size of an offset in each log. */
export interface SaveSize {
  readonly bytesByBroker: ReadonlyMap<number, number>
  /** The offsets in logs of unknown size, which `bytesByBroker` leaves out. */
  readonly unsizedOffsets: number
}

/** Estimates the size of a save. Records that several replicas hold count once, since a save reads them from one. */
export function sizeOfSave({ incident }: Assessment, partitions: readonly RecordsToSave[]): SaveSize {
  const bytesByBroker = new Map<number, number>()
  let unsizedOffsets = 0
  for (const records of partitions) {
    const watched = findPartition(incident.progress.partitions, records)
    const logs = watched === undefined ? [] : logsSeenIn(watched)
    const counted: OffsetRange[] = []
    for (const { broker, ranges } of records.replicas) {
      const offsets = offsetsIn(withoutRanges(ranges, counted))
      counted.push(...ranges.filter(({ epoch }) => epoch !== null))
      const log = logs.find((seen) => seen.broker === broker && seen.sizeBytes)
      if (!log?.sizeBytes) unsizedOffsets += offsets
      else
        countUp(bytesByBroker, broker, (offsets * log.sizeBytes) / Math.max(1, log.logEndOffset - log.logStartOffset))
    }
  }
  return { bytesByBroker, unsizedOffsets }
}
