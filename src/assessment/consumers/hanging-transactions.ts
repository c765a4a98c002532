import type { Cluster } from '../../kafka/cluster/cluster.js'
import type { ProducerInLog, TransactionsRead } from '../../kafka/cluster/consumers.js'
import { knownLeader, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { groupBy } from '../../lib/groups.js'
import { markerFor, type TransactionImpact, transactionImpact } from './impact.js'

/** Of each read, ms. */
const WITHIN_MS = 10_000
/**
 * Producers may go on writing: a transaction that has just begun, or ended, can be open in the log and unknown to the coordinator that was asked before or
 * after. One that is still so in the third read was open while a coordinator was asked.
 */
const READS = 3

type TransactionsCluster = Pick<Cluster, 'readPartitions' | 'transactions'>

/** Transactions in the leaders' logs that no coordinator is known to end: an election has cut their end. */
export function hangingTransactions(
  cluster: TransactionsCluster,
  partitions: readonly TopicPartition[],
): Promise<readonly TransactionImpact[]> {
  return foundInEveryRead(
    cluster,
    partitions,
    (read) => transactionImpact(read).filter(({ ends }) => ends !== 'yes'),
    (one) => `${partitionName(one)} ${one.producerId} ${one.startOffset}`,
  )
}

/** The transactional ids whose transaction cannot end, because a leader rejects its marker. No producer can use them again. */
export function stuckTransactionalIds(
  cluster: TransactionsCluster,
  partitions: readonly TopicPartition[],
): Promise<readonly (ProducerInLog & { readonly transactionalId: string })[]> {
  return foundInEveryRead(
    cluster,
    partitions,
    ({ coordinated, producersInLogs }) => {
      const logs = groupBy(producersInLogs, ({ producerId }) => producerId)
      return coordinated.flatMap((transaction) => {
        const rejecting = logs
          .get(transaction.producerId)
          ?.find((inLog) => markerFor(inLog, transaction) === 'rejected')
        return rejecting === undefined ? [] : { ...rejecting, transactionalId: transaction.transactionalId }
      })
    },
    (one) => `${one.transactionalId} ${one.producerEpoch}`,
  )
}

async function foundInEveryRead<Found>(
  cluster: TransactionsCluster,
  partitions: readonly TopicPartition[],
  findIn: (read: TransactionsRead) => readonly Found[],
  keyOf: (found: Found) => string,
): Promise<readonly Found[]> {
  const { found } = await cluster.readPartitions(partitions)
  const leaders = found.flatMap(({ topic, partition, leader }) => {
    const broker = knownLeader(leader)
    return broker === null ? [] : { topic, partition, broker }
  })
  let lasting = findIn(await cluster.transactions(leaders, WITHIN_MS))
  for (let reads = 1; reads < READS && lasting.length > 0; reads += 1) {
    const before = new Set(lasting.map(keyOf))
    lasting = findIn(await cluster.transactions(leaders, WITHIN_MS)).filter((one) => before.has(keyOf(one)))
  }
  return lasting
}
