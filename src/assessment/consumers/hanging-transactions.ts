import type { Cluster } from '../../kafka/cluster/cluster.js'
import type { OpenInLog, ProducerInLog, TransactionsRead } from '../../kafka/cluster/consumers.js'
import { knownLeader, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { isWholeRead, markerFor, type TransactionImpact, transactionImpact } from './impact.js'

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
  /** The partitions that may have further hanging transactions, because their leaders have not answered. */
  readonly unread: readonly TopicPartition[]
  /** The partitions that may have further stuck ones, because not all coordinators of their producers were read. */
  readonly mayBeStuck: readonly TopicPartition[]
}

/** Reads the leaders' logs and the transaction coordinators, and returns the transactions that will not end. */
export async function unendedTransactions(
  cluster: TransactionsCluster,
  partitions: readonly TopicPartition[],
): Promise<UnendedTransactions> {
  const { found, missing } = await cluster.readPartitions(partitions)
  const leaders = found.flatMap(({ topic, partition, leader }) => {
    const broker = knownLeader(leader)
    return broker === null ? [] : { topic, partition, broker }
  })
  const unasked = [...missing, ...found.filter(({ leader }) => knownLeader(leader) === null)]
  let seen = unendedIn(await cluster.transactions(leaders, WITHIN_MS))
  for (let reads = 1; reads < READS && seen.hanging.length + seen.stuck.length > 0; reads += 1)
    seen = confirmed(seen, unendedIn(await cluster.transactions(leaders, WITHIN_MS)))
  return { ...seen, unread: [...unasked, ...seen.unread] }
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
    unread: read.unreadLogs,
    mayBeStuck: isWholeRead(read) ? [] : read.producersInLogs,
  }
}

/** What two reads in a row both show. What either of them could not read stays unknown. */
function confirmed(before: UnendedTransactions, now: UnendedTransactions): UnendedTransactions {
  const keyOf = (one: OpenInLog): string => `${partitionName(one)} ${one.producerId} ${one.startOffset}`
  const unproven = new Set(before.hanging.filter(({ ends }) => ends === 'unknown').map(keyOf))
  return {
    hanging: inBoth(before.hanging, now.hanging, keyOf).map((one) =>
      unproven.has(keyOf(one)) ? { ...one, ends: 'unknown' } : one,
    ),
    stuck: inBoth(before.stuck, now.stuck, (one) => `${one.transactionalId} ${one.producerEpoch}`),
    unread: [...before.unread, ...now.unread],
    mayBeStuck: [...before.mayBeStuck, ...now.mayBeStuck],
  }
}

function inBoth<Found>(before: readonly Found[], now: readonly Found[], keyOf: (found: Found) => string): Found[] {
  const keys = new Set(before.map(keyOf))
  return now.filter((one) => keys.has(keyOf(one)))
}
