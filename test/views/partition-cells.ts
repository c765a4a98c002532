import type { ConsoleData } from '../../src/console/model/console-data.js'
import { rowContext } from '../../src/console/screens/partitions/partition-rows.js'
import { rowNotes } from '../../src/console/screens/partitions/partitions-screen.js'
import type { OfflinePartition } from '../../src/recovery/watch/outage.js'
import { plainText, spansOf } from '../../src/views/layout/line.js'
import { partitionColumns } from '../../src/views/partitions.js'

const NOTHING_READ = { watched: { snapshot: null }, outage: null, draft: null } as ConsoleData

/** The texts of a partition's row, by column. */
export function cellsOf(partition: OfflinePartition, data = NOTHING_READ) {
  const columns = partitionColumns(rowContext(data))
  const text = (name: keyof typeof columns): string => plainText(spansOf(columns[name].cell(partition, null)))
  return { verdict: text('verdict'), loss: text('loss'), replicas: text('replicas'), best: text('best') }
}

/** What the details panel says of a partition's row. */
export function notesOf(partition: OfflinePartition, data: ConsoleData): string {
  return rowNotes(partition, data)
    .map((block) => ('sentence' in block ? block.sentence : ''))
    .join(' ')
}
