import { setTimeout as sleep } from 'node:timers/promises'
import type { Assessment } from '../../assessment/assessment.js'
import { unendedTransactions } from '../../assessment/consumers/hanging-transactions.js'
import {
  deletedSinceCheck,
  MarkerSearch,
  mayCoordinatorsLackRecords,
  outageOffsetsOf,
  partitionsToCheckForMarkers,
} from '../../incident/outcome/transaction-checks.js'
import type { IncidentEvent } from '../../incident/state/event.js'
import type { TransactionFinding } from '../../incident/state/findings.js'
import type { Progress } from '../../incident/state/progress.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import {
  type BatchesCluster,
  type BatchSearch,
  fetchableLogsOf,
  searchBatches,
} from '../../kafka/cluster/leader-batches.js'
import { knownLeader, type PartitionState, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { PRODUCER_RETRY_MS } from '../../salvage/produce/retries.js'

export type TransactionsCluster = BatchesCluster &
  Pick<Cluster, 'readPartitions' | 'transactions' | 'transactionalTopics' | 'capabilities'>

/** A recovery can take a partition offline a second time, so this many of its last outages are searched. */
const SEARCHED_OUTAGES = 2
/** The search begins this many offsets before an outage. */
const OFFSETS_BEFORE_OUTAGE = 1_000

/** Finds the transactions that have lost their commit or abort marker. Only transactional topics are fetched. */
export async function checkTransactions(
  cluster: TransactionsCluster,
  { reading: { snapshot }, incident }: Assessment,
  durationMs: number,
): Promise<IncidentEvent[]> {
  const due = partitionsToCheckForMarkers(incident.progress, snapshot).flatMap((state) => {
    const broker = knownLeader(state.leader)
    return broker === null ? [] : { ...state, broker }
  })
  const partitions = [...due, ...deletedSinceCheck(incident.progress, snapshot)]
  if (partitions.length === 0) return []
  await untilProducersHaveRetried(incident.progress, snapshot.readAt)
  const findings = await findingsIn(cluster, due, mayCoordinatorsLackRecords(incident.progress), durationMs)
  return [{ type: 'transactionsChecked', partitions, findings, at: snapshot.readAt }]
}

/**
 * Waits until producers have had time to retry, if a coordinator may have lost transactions. Such a transaction can
 * begin to block consumers even after the last step, because brokers before Kafka 3.6 do not verify a write with the
 * coordinator. Example: the only broker returns with an empty disk. A second later, a producer retries a record of its
 * old transaction, and no marker ever follows.
 */
async function untilProducersHaveRetried(progress: Progress, now: Date): Promise<void> {
  if (progress.finishedAt === null || !mayCoordinatorsLackRecords(progress)) return
  const sinceMs = Math.max(0, now.getTime() - progress.finishedAt.getTime())
  if (sinceMs < PRODUCER_RETRY_MS) await sleep(PRODUCER_RETRY_MS - sinceMs)
}

async function findingsIn(
  cluster: TransactionsCluster,
  due: readonly (PartitionState & { readonly broker: number })[],
  mayLackRecords: boolean,
  durationMs: number,
): Promise<TransactionFinding[]> {
  const capabilities = await cluster.capabilities().catch(() => null)
  // Brokers before Kafka 2.8 cannot describe their producers, and no retry changes that.
  if (capabilities?.brokers.some(({ apis }) => !apis.has('DescribeProducers')))
    return due.map((state) => findingOf(state, 'unsupported'))
  const topics = await cluster.transactionalTopics(due, durationMs)
  const used = due.filter(({ topic }) => topics.get(topic) === true)
  const unanswered = due.filter(({ topic }) => !topics.has(topic)).map((state) => findingOf(state, 'unread'))
  const open = used.length === 0 ? [] : await findUnendedTransactions(cluster, used, mayLackRecords)
  const inBatches = await Promise.all(
    [...Map.groupBy(used, ({ broker }) => broker)].map(([broker, states]) =>
      searchLeader(cluster, broker, states, durationMs),
    ),
  )
  return [...unanswered, ...open, ...inBatches.flat()]
}

function findingOf(
  { topic, partition }: TopicPartition,
  kind: TransactionFinding['kind'],
  offset: number | null = null,
): TransactionFinding {
  return { topic, partition, kind, offset }
}

/**
 * Finds the transactions in these partitions that their coordinators will not complete. It never rejects.
 * @param mayLackRecords whether the coordinators may have lost records, without which no transaction gets stuck
 */
export function findUnendedTransactions(
  cluster: TransactionsCluster,
  partitions: readonly TopicPartition[],
  mayLackRecords = false,
): Promise<TransactionFinding[]> {
  return unendedTransactions(cluster, partitions).then(
    ({ hanging, stuck, unread, mayBeStuck }) => [
      ...hanging.map((one) => findingOf(one, one.ends === 'no' ? 'open' : 'unread', one.startOffset)),
      ...stuck.map((one) => ({ ...findingOf(one, 'stuck'), transactionalId: one.transactionalId })),
      ...[...unread, ...(mayLackRecords ? mayBeStuck : [])].map((partition) => findingOf(partition, 'unread')),
    ],
    () => partitions.map((partition) => findingOf(partition, 'unread')),
  )
}

async function searchLeader(
  cluster: TransactionsCluster,
  broker: number,
  states: readonly PartitionState[],
  durationMs: number,
): Promise<TransactionFinding[]> {
  const deadline = performance.now() + durationMs
  const findings: TransactionFinding[] = []
  for (const { state, log } of await fetchableLogsOf(cluster, broker, states, durationMs)) {
    if (log === null) {
      findings.push(findingOf(state, 'unsearched'))
      continue
    }
    for (const outage of outageOffsetsOf(log, state.leaderEpoch).slice(-SEARCHED_OUTAGES)) {
      const markers = new MarkerSearch(outage)
      const search: BatchSearch = {
        from: Math.max(log.logStartOffset, outage - OFFSETS_BEFORE_OUTAGE),
        end: () => (markers.isAnyOpen ? log.logEndOffset : outage),
        accept: (batch) => markers.accept(batch),
      }
      const isRead = await searchBatches(cluster, broker, state, search, deadline)
      findings.push(...markers.merged.map((offset) => findingOf(state, 'merged', offset)))
      findings.push(...markers.maybeMerged.map((offset) => findingOf(state, 'maybeMerged', offset)))
      if (!isRead || markers.isAnyOpen) findings.push(findingOf(state, isRead ? 'ending' : 'unsearched'))
    }
  }
  return findings
}
