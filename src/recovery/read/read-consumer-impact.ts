import { type ConsumerImpact, consumerImpact, earliestKnownOffsets } from '../../assessment/consumers/impact.js'
import type { PlannedPartition } from '../../assessment/plan/plan.js'
import type { RecoveryReport } from '../../election/apply/outcome.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import type { GroupOffsetsRead, TransactionsRead } from '../../kafka/cluster/consumers.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { errorText } from '../../lib/text/error-text.js'

/** Groups and transactions that are not read within this time are unknown: they hold up no plan. ms */
export const CONSUMERS_WITHIN_MS = 10_000

type Coordinators = Pick<Cluster, 'groupOffsets' | 'transactions'>

/** What coordinators say of the partitions of a plan. */
export interface ConsumersRead {
  readonly groups: GroupOffsetsRead
  readonly transactions: TransactionsRead
}

/** Takes at most 10 s; what was not read by then is unknown. */
export async function readConsumers(
  cluster: Coordinators,
  planned: readonly PlannedPartition[],
): Promise<ConsumersRead> {
  const replicas = planned.map(({ topic, partition, designatedLeader: broker }) => ({ topic, partition, broker }))
  const [groups, transactions] = await Promise.all([
    cluster.groupOffsets(replicas, CONSUMERS_WITHIN_MS),
    cluster.transactions(replicas, CONSUMERS_WITHIN_MS),
  ])
  return { groups, transactions }
}

/**
 * What the elections of a report meant. Consumers that run have committed lower offsets since: what was read before the election counts. Groups whose
 * coordinator had no leader then may be readable now. Null: nothing was elected. Never rejects: the election is done.
 */
export async function impactAfterElection(
  cluster: Coordinators,
  before: ConsumersRead,
  planned: readonly PlannedPartition[],
  { outcome }: RecoveryReport,
): Promise<ConsumerImpact | null> {
  const leaders = new Map(
    outcome.flatMap((one) => (one.result === 'elected' ? [[partitionName(one), one.leader] as const] : [])),
  )
  if (leaders.size === 0) return null
  const elected = planned.filter((one) => leaders.get(partitionName(one)) === one.designatedLeader)
  const of = ({ offsets }: GroupOffsetsRead) => offsets.filter((one) => leaders.has(partitionName(one)))
  const shareOffsets = before.groups.shareOffsets.filter((position) => leaders.has(partitionName(position)))
  try {
    const now = await readConsumers(cluster, elected)
    const known = new Set(before.groups.offsets.map(({ group }) => group))
    const added = now.groups.offsets.filter(({ group }) => !known.has(group))
    const groups = {
      ...now.groups,
      offsets: [...of(before.groups), ...added],
      shareOffsets: earliestKnownOffsets(shareOffsets, now.groups.shareOffsets),
    }
    return consumerImpact(elected, groups, now.transactions)
  } catch (error) {
    const { groups, transactions } = before
    const openInLogs = transactions.openInLogs.filter((one) => leaders.has(partitionName(one)))
    const impact = consumerImpact(
      elected,
      { ...groups, offsets: of(groups), shareOffsets },
      { ...transactions, openInLogs },
    )
    return { ...impact, notRead: [`not read again after the election: ${errorText(error)}`, ...impact.notRead] }
  }
}
