import type { Broker, ClusterSnapshot, PartitionState } from '../../../kafka/cluster/snapshot.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { ledStanding } from '../../../kafka/replication/in-sync.js'
import { addTo } from '../../../lib/groups.js'
import type { Column, ColumnSpec } from '../../../views/layout/columns.js'
import { span } from '../../../views/layout/line.js'
import { STANDING_WORDS } from './led-lists.js'

/** What a list of partitions that have a leader shows of each. */
export function ledColumns(snapshot: ClusterSnapshot | null): readonly (Column<PartitionState> & ColumnSpec)[] {
  const brokers = new Map(snapshot?.brokers.map((broker) => [broker.id, broker]))
  const configs = snapshot?.topicConfigs
  return [
    { title: 'partition', min: 18, want: 'rest', cut: 'middle', cell: partitionName },
    {
      title: 'state',
      min: 13,
      want: 13,
      drop: 3,
      cell: (state) => {
        const standing = snapshot === null ? null : ledStanding(state, snapshot)
        return standing === null
          ? 'OFFLINE'
          : span(standing === 'inSync' ? 'plain' : 'warning', STANDING_WORDS[standing])
      },
    },
    {
      title: 'leader',
      min: 6,
      want: 6,
      align: 'right',
      cell: ({ leader }) => (typeof leader === 'number' ? String(leader) : '?'),
    },
    {
      title: 'in sync',
      min: 7,
      want: 7,
      align: 'right',
      cell: ({ isr, replicas }) => `${isr.length} of ${replicas.length}`,
    },
    {
      title: 'min ISR',
      min: 7,
      want: 7,
      align: 'right',
      drop: 2,
      cell: ({ topic }) => String(configs?.get(topic)?.minInsyncReplicas ?? '-'),
    },
    { title: 'not in sync', min: 14, want: 32, drop: 1, cell: (state) => missingText(state, brokers) },
  ]
}

/** "7 8 down, 4 catching up": the replicas that are not in the ISR, and why. */
export function missingText(
  { replicas, isr, offlineReplicas }: PartitionState,
  brokers: ReadonlyMap<number, Pick<Broker, 'state'>>,
): string {
  const missing = new Map<string, number[]>()
  for (const id of replicas) {
    if (isr.includes(id)) continue
    const state = brokers.get(id)?.state ?? 'down'
    addTo(missing, state !== 'up' ? state : offlineReplicas.includes(id) ? 'disk failed' : 'catching up', id)
  }
  return [...missing].map(([why, ids]) => `${ids.join(' ')} ${why}`).join(', ')
}
