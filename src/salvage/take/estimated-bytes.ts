import { reportedLog } from '../../kafka/cluster/replica-log.js'
import { offsetsIn } from '../../kafka/replication/ranges.js'
import type { PartitionSalvage } from './partition-salvage.js'

/** About how much is to be read, by each log's size and the share of its offsets that is wanted; null: some size is unknown. */
export function estimatedBytes(partitions: readonly Pick<PartitionSalvage, 'planned' | 'wanted'>[]): number | null {
  let bytes = 0
  for (const { planned, wanted } of partitions) {
    for (const { broker, ranges } of wanted) {
      const log = reportedLog(planned.evidence.replicas.find((replica) => replica.broker === broker))
      if (log === undefined || log.sizeBytes === null) return null
      bytes += (log.sizeBytes * offsetsIn(ranges)) / Math.max(1, log.logEndOffset - log.logStartOffset)
    }
  }
  return Math.ceil(bytes)
}
