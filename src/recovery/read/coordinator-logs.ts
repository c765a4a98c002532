import { STATE_TOPIC } from '../../incident/outcome/transaction-checks.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import type { CoordinatedTransaction } from '../../kafka/cluster/consumers.js'
import { UNFINISHED_STATES } from '../../kafka/cluster/read-transactions.js'
import { type ClusterSnapshot, knownLeader } from '../../kafka/cluster/snapshot.js'
import type { RecordBatch } from '../../kafka/records/batch.js'
import { recordsOf } from '../../kafka/records/read-records.js'
import { groupBy } from '../../lib/groups.js'
import { internalRecord, loggedTransaction } from '../../salvage/show/internal-record.js'
import { type BatchesCluster, fetchableLogsOf, searchBatches } from './leader-batches.js'

/**
 * `Cluster.transactions` for Kafka 2.8, whose partitions name their open transactions, and whose coordinators do not.
 * A coordinator logs a transaction's partition before the producer may write to it, so its log stands in for its answer.
 */
export function transactionsByCoordinatorLogs(
  cluster: BatchesCluster & Pick<Cluster, 'transactions'>,
  snapshot: ClusterSnapshot,
): Cluster['transactions'] {
  return async (replicas, durationMs) => {
    const read = await cluster.transactions(replicas, durationMs)
    const coordinated = read.openInLogs.length === 0 ? null : await unfinishedInLogs(cluster, snapshot, durationMs)
    return coordinated === null ? read : { ...read, coordinated, notRead: [] }
  }
}

/** The last entry of each transactional id, if that is unfinished. Null unless every coordinator's log was read whole. */
async function unfinishedInLogs(
  cluster: BatchesCluster,
  { partitions }: ClusterSnapshot,
  durationMs: number,
): Promise<CoordinatedTransaction[] | null> {
  const deadline = performance.now() + durationMs
  const lastValues = new Map<string, Buffer | null>()
  const accept = (batch: RecordBatch): void => {
    for (const { key, value } of recordsOf(batch)) {
      const record = internalRecord(STATE_TOPIC, key, null)
      if (record?.kind === 'transaction') lastValues.set(record.transactionalId, value && Buffer.from(value))
    }
  }
  const states = partitions.filter(({ topic }) => topic === STATE_TOPIC)
  for (const [broker, led] of groupBy(states, ({ leader }) => knownLeader(leader))) {
    if (broker === null) return null
    for (const { state, log } of await fetchableLogsOf(cluster, broker, led, durationMs)) {
      if (log === null) return null
      const search = { from: log.logStartOffset, end: () => log.logEndOffset, accept }
      if (!(await searchBatches(cluster, broker, state, search, deadline))) return null
    }
  }
  try {
    return [...lastValues]
      .flatMap(([transactionalId, value]) => (value === null ? [] : { transactionalId, ...loggedTransaction(value) }))
      .filter(({ state }) => UNFINISHED_STATES.includes(state))
  } catch (error) {
    if (error instanceof RangeError) return null
    throw error
  }
}
