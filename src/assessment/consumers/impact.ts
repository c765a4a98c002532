import type { CoordinatorsRead, GroupOffsetsRead, TransactionsRead } from '../../kafka/cluster/consumers.js'
import { PartitionMap } from '../../kafka/cluster/partition-map.js'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { count, counted } from '../../lib/text/wording.js'
import type { PlannedPartition } from '../plan/plan.js'
import { type GroupImpact, resumption } from './group-impact.js'
import { type ShareGroupImpact, shareGroupImpact } from './share-group-impact.js'
import { type TransactionImpact, transactionImpact } from './transaction-impact.js'

/** What electing the leaders of a plan means for those who read its partitions. */
export interface ConsumerImpact {
  /** Groups that have committed offsets for these partitions. */
  readonly readers: number
  /** Those that do not go on where they were, by partition. */
  readonly groups: readonly GroupImpact[]
  /** Share groups that read these partitions. */
  readonly shareReaders: number
  /** Those that skip new records, or whose offset is unknown, by partition. */
  readonly shareGroups: readonly ShareGroupImpact[]
  readonly transactions: readonly TransactionImpact[]
  /** What could not be read, and is therefore unknown; one line each. */
  readonly notRead: readonly string[]
}

export function consumerImpact(
  planned: readonly PlannedPartition[],
  groups: GroupOffsetsRead,
  transactions: TransactionsRead,
): ConsumerImpact {
  const logs = new PartitionMap<ReplicaLog>()
  for (const one of planned) {
    const log = one.evidence.replicas.find(({ broker }) => broker === one.designatedLeader)
    if (log?.kind === 'read') logs.set(one, log)
  }
  const affected = groups.offsets.flatMap((committed): GroupImpact[] => {
    const log = logs.get(committed)
    const resumes = log === undefined ? null : resumption(committed, log)
    return resumes === null ? [] : [{ ...committed, resumes }]
  })
  return {
    readers: new Set(groups.offsets.map(({ group }) => group)).size,
    groups: affected,
    shareReaders: new Set(groups.shareOffsets.map(({ group }) => group)).size,
    shareGroups: groups.shareOffsets.flatMap((position) => {
      const log = logs.get(position)
      return log === undefined ? [] : (shareGroupImpact(position, log.logEndOffset) ?? [])
    }),
    transactions: transactionImpact(transactions),
    notRead: [
      ...offlineLine(groups, '__consumer_offsets', 'consumer groups'),
      ...groups.notRead,
      ...offlineLine(transactions, '__transaction_state', 'transactions'),
      ...transactions.notRead,
    ],
  }
}

function offlineLine({ offline, partitions }: CoordinatorsRead, topic: string, what: string): string[] {
  if (offline.length === 0 || partitions === null) return []
  const shown = offline.slice(0, 10).join(', ')
  const names = offline.length > 10 ? `${shown}, ...` : shown
  const has = offline.length === 1 ? 'has' : 'have'
  return [
    `${count(offline.length)} of ${counted(partitions, 'partition')} of ${topic} ${has} no leader (${names}): their ${what} cannot be read now, and stand still until then`,
  ]
}
