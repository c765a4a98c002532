import type { Cluster } from '../../kafka/cluster/cluster.js'
import { knownLeader, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { type TransactionImpact, transactionImpact } from './impact.js'

/** Of each read, ms. */
const WITHIN_MS = 10_000
/**
 * Producers may go on writing: a transaction that has just begun, or ended, can be open in the log and unknown to the coordinator that was asked before or
 * after. One that is still so in the third read was open while a coordinator was asked.
 */
const READS = 3

/** Transactions in the leaders' logs that no coordinator is known to end: an election has cut their end. */
export async function hangingTransactions(
  cluster: Pick<Cluster, 'readPartitions' | 'transactions'>,
  partitions: readonly TopicPartition[],
): Promise<readonly TransactionImpact[]> {
  const { found } = await cluster.readPartitions(partitions)
  const leaders = found.flatMap(({ topic, partition, leader }) => {
    const broker = knownLeader(leader)
    return broker === null ? [] : { topic, partition, broker }
  })
  let hanging: readonly TransactionImpact[] = []
  for (let read = 1; read <= READS; read += 1) {
    const now = transactionImpact(await cluster.transactions(leaders, WITHIN_MS)).filter(({ ends }) => ends !== 'yes')
    hanging = read === 1 ? now : now.filter((one) => hanging.some((before) => isSame(one, before)))
    if (hanging.length === 0) break
  }
  return hanging
}

function isSame(a: TransactionImpact, b: TransactionImpact): boolean {
  const isOfOneLog = a.topic === b.topic && a.partition === b.partition
  return isOfOneLog && a.producerId === b.producerId && a.startOffset === b.startOffset
}
