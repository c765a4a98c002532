import { type ConsumerImpact, consumerImpact, earliestKnownOffsets } from '../../assessment/consumers/impact.js'
import type { PlannedPartition } from '../../assessment/plan/plan.js'
import type { RecoveryReport } from '../../election/apply/outcome.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import type { GroupOffsetsRead, TransactionsRead } from '../../kafka/cluster/consumers.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { errorText } from '../../lib/text/error-text.js'

/** Groups and transactions that are not read within this time count as unknown, so that they delay no plan. */
export const CONSUMERS_WITHIN_MS = 10_000

type Coordinators = Pick<Cluster, 'groupOffsets' | 'transactions'>

/** The committed offsets and the transactions of a plan's partitions. */
export interface ConsumersRead {
  readonly groups: GroupOffsetsRead
  readonly transactions: TransactionsRead
}

/** Reads the groups and transactions that a plan affects. What is not read within `CONSUMERS_WITHIN_MS` is unknown. */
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
 * Works out how an election has affected consumers. Returns null if nothing was elected, and never rejects.
 *
 * The offsets from before the election are used, because running consumers have reset theirs since. The groups are read
 * again only to add those whose coordinator had no leader before.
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
