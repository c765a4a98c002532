import type { Cluster } from '../../kafka/cluster/cluster.js'
import type { OpenInLog, ProducerInLog, TransactionsRead } from '../../kafka/cluster/consumers.js'
import { knownLeader, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { markerFor, type TransactionImpact, transactionImpact } from './impact.js'

/** The time limit for each read of the transactions. */
const WITHIN_MS = 10_000
/**
 * How many reads in a row must show a transaction as hanging or stuck.
 *
 * The logs and the coordinators are not read at the same instant, and producers may still be writing. So a transaction
 * that has just begun or ended can be open in a log, yet unknown to its coordinator. If the third read still shows it,
 * it was open during the whole second read, and its coordinator should have reported it.
 */
const READS = 3

type TransactionsCluster = Pick<Cluster, 'readPartitions' | 'transactions'>

export interface UnendedTransactions {
  /**
   * Transactions that are open in a leader's log, and that no coordinator is known to end. An election leaves such a
   * transaction if it truncates the commit or abort marker.
   */
  readonly hanging: readonly (TransactionImpact & OpenInLog)[]
  /**
   * Transactions whose marker a leader rejects, so that they never end. Their transactional ids cannot be used again.
   */
  readonly stuck: readonly (ProducerInLog & { readonly transactionalId: string })[]
}

/** Reads the leaders' logs and the transaction coordinators, and returns the transactions that will not end. */
export async function unendedTransactions(
  cluster: TransactionsCluster,
  partitions: readonly TopicPartition[],
): Promise<UnendedTransactions> {
  const { found } = await cluster.readPartitions(partitions)
  const leaders = found.flatMap(({ topic, partition, leader }) => {
    const broker = knownLeader(leader)
    return broker === null ? [] : { topic, partition, broker }
  })
  let { hanging, stuck } = unendedIn(await cluster.transactions(leaders, WITHIN_MS))
  for (let reads = 1; reads < READS && hanging.length + stuck.length > 0; reads += 1) {
    const now = unendedIn(await cluster.transactions(leaders, WITHIN_MS))
    hanging = inBoth(hanging, now.hanging, (one) => `${partitionName(one)} ${one.producerId} ${one.startOffset}`)
    stuck = inBoth(stuck, now.stuck, (one) => `${one.transactionalId} ${one.producerEpoch}`)
  }
  return { hanging, stuck }
}

function unendedIn(read: TransactionsRead): UnendedTransactions {
  const logs = Map.groupBy(read.producersInLogs, ({ producerId }) => producerId)
  return {
    hanging: read.openInLogs.flatMap((open) =>
      transactionImpact({ ...read, openInLogs: [open] }).flatMap((impact) =>
        impact.ends === 'yes' ? [] : { ...open, ...impact },
      ),
    ),
    stuck: read.coordinated.flatMap((transaction) => {
      const rejecting = logs.get(transaction.producerId)?.find((inLog) => markerFor(inLog, transaction) === 'rejected')
      return rejecting === undefined ? [] : { ...rejecting, transactionalId: transaction.transactionalId }
    }),
  }
}

function inBoth<Found>(before: readonly Found[], now: readonly Found[], keyOf: (found: Found) => string): Found[] {
  const keys = new Set(before.map(keyOf))
  return now.filter((one) => keys.has(keyOf(one)))
}
