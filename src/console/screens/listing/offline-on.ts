import { type PartitionState, partitionName } from '../../../kafka/cluster/snapshot.js'
import type { OfflinePartition } from '../../../recovery/watch/outage.js'
import { type Document, section, table } from '../../../views/document.js'
import type { Column } from '../../../views/layout/columns.js'
import type { AppView } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import { stepNumber } from '../../steps/step-lines.js'

/** Rows of a body from which a short list leaves room for a table below its details, and the most rows of that table. */
const [TALL, MOST] = [30, 100]

/** The offline partitions of a broker or a directory, each with the step that decides it. Enter or o lists them on any screen. */
export function offlineOn({ data, body }: AppView<ConsoleData>, has: (state: PartitionState) => boolean): Document {
  if (body.rows < TALL || !data.steps.isCurrent) return []
  const partitions = data.outage?.partitions.filter(({ state }) => has(state)) ?? []
  const stepText = (partition: OfflinePartition): string => {
    const step = data.steps.assessment?.verdicts.of(partition)?.step
    return step == null ? 'No step helps.' : `Step ${stepNumber(data, step)}: ${step.title}`
  }
  const columns: Column<OfflinePartition>[] = [
    { title: 'PARTITION', cut: 'middle', cell: partitionName },
    { title: 'REPLICAS', cell: ({ state }) => state.replicas.join(', ') },
    { title: 'DECIDED BY', cut: 'end', cell: stepText },
  ]
  const heading = partitions.length > MOST ? `Its first ${MOST} offline partitions` : 'Its offline partitions'
  return section(heading, table(columns, partitions.slice(0, MOST)))
}
