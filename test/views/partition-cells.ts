import type { OfflinePartition } from '../../src/recovery/watch/outage.js'
import { plainText, spansOf } from '../../src/views/layout/line.js'
import { partitionColumns } from '../../src/views/partitions.js'

const NOTHING_READ = { snapshot: { brokers: [], topicConfigs: new Map() }, starts: [], choiceOf: () => undefined }

/** The texts of a partition's row, by column. */
export function cellsOf(partition: OfflinePartition) {
  const columns = partitionColumns(NOTHING_READ)
  const text = (name: keyof typeof columns): string => plainText(spansOf(columns[name].cell(partition, null)))
  return { verdict: text('verdict'), loss: text('loss'), replicas: text('replicas'), best: text('best') }
}
