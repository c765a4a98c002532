import { chunks } from '../../lib/groups.js'
import { errorText } from '../../lib/text/error-text.js'
import { count } from '../../lib/text/wording.js'
import { ErrorCode, errorName } from '../protocol/error-codes.js'
import { DescribeProducers } from '../protocol/rpc/describe-producers.js'
import { DescribeTransactions } from '../protocol/rpc/describe-transactions.js'
import { ListTransactions } from '../protocol/rpc/list-transactions.js'
import type {
  CoordinatedTransaction,
  IdempotentProducer,
  OpenInLog,
  ProducerInLog,
  TransactionsRead,
} from './consumers.js'
import { type CoordinatorLogsCluster, readLoggedTransactions } from './coordinator-logs.js'
import {
  type CoordinatorReading,
  isUnusableAnswer,
  type LedPartitions,
  onceLoaded,
  readCoordinators,
} from './coordinators.js'
import { PARTITIONS_PER_REQUEST } from './log-reading.js'
import { offsetFromWire } from './offset.js'
import { PartitionMap } from './partition-map.js'
import type { ClusterSession } from './session.js'
import { byTopicPartition, groupByTopic, type TopicPartition } from './snapshot.js'

/** Kafka's states of a transaction that has not ended (TransactionState, 4.4.0). */
const UNFINISHED_STATES = ['Ongoing', 'PrepareCommit', 'PrepareAbort']
const TRANSACTIONS_PER_REQUEST = 100
/** Most transactions that one coordinator is asked to describe. */
const MAXIMUM_TRANSACTIONS = 2_000

/**
 * A transactional id that no producer has. Kafka silently omits the ids that a user may not describe, so describing
 * this one shows whether the user may see them all.
 */
const NONEXISTENT_TRANSACTION = '__kafka-recovery.no-such-transaction'

/** A replica whose log is looked at. */
export interface ReplicaOfPartition extends TopicPartition {
  readonly broker: number
}

/**
 * Reads the unfinished transactions of these partitions within `durationMs`, both from their coordinators and from the
 * producer state of the given replicas (KIP-664). Never fails as a whole.
 */
export async function readTransactions(
  session: ClusterSession,
  cluster: CoordinatorLogsCluster,
  replicas: readonly ReplicaOfPartition[],
  durationMs: number,
): Promise<TransactionsRead> {
  const wanted = new PartitionMap<true>()
  for (const replica of replicas) wanted.set(replica, true)
  const coordinated: CoordinatedTransaction[] = []
  let mayHide = false
  const producers = readProducersInLogs(session, replicas, durationMs)
  const unfinishedOf = async (reading: CoordinatorReading, led: LedPartitions): Promise<CoordinatedTransaction[]> => {
    const { versions } = await reading.link.connection(reading.timeLeft())
    // On Kafka 2.8 partitions name their open transactions, and coordinators do not. Their logs are read if one is open.
    if (!versions.apis.has(ListTransactions.apiKey) && (await producers).open.length > 0)
      return unfinishedInLogs(cluster, reading, led)
    if (!(await maySeeAll(reading))) mayHide = true
    return unfinishedAt(reading)
  }
  const [coordinators, logs] = await Promise.all([
    readCoordinators(session, '__transaction_state', durationMs, async (reading, led) => {
      for (const one of await unfinishedOf(reading, led)) {
        const partitions = one.partitions.filter((partition) => wanted.get(partition) === true)
        if (partitions.length > 0) coordinated.push({ ...one, partitions })
      }
    }),
    producers,
  ])
  coordinated.sort((a, b) => (a.transactionalId < b.transactionalId ? -1 : 1))
  const hidden = mayHide
    ? ['transactions may be hidden: reading all of them needs Describe on every transactional id']
    : []
  const notRead = [...coordinators.notRead, ...hidden, ...logs.notRead]
  return { ...coordinators, notRead, coordinated, openInLogs: logs.open, producersInLogs: logs.producers }
}

async function unfinishedInLogs(
  cluster: CoordinatorLogsCluster,
  { timeLeft, notRead }: CoordinatorReading,
  led: LedPartitions,
): Promise<CoordinatedTransaction[]> {
  const logged = await readLoggedTransactions(cluster, led, timeLeft())
  if (logged === null) notRead('it cannot list its transactions, and its logs of __transaction_state were not read')
  return (logged ?? []).filter(({ state }) => UNFINISHED_STATES.includes(state))
}

/** Whether this user may describe every transactional id. @throws TransportError */
async function maySeeAll({ link, timeLeft }: CoordinatorReading): Promise<boolean> {
  const probe = { transactionalIds: [NONEXISTENT_TRANSACTION] }
  const { body } = await link.request(DescribeTransactions, probe, { timeoutMs: timeLeft() })
  return body.transactionStates.every(({ errorCode }) => errorCode !== ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)
}

/** @throws TransportError */
async function unfinishedAt({ link, timeLeft, notRead }: CoordinatorReading): Promise<CoordinatedTransaction[]> {
  const wanted = { stateFilters: UNFINISHED_STATES, producerIdFilters: [] }
  const body = await onceLoaded(timeLeft, () => link.request(ListTransactions, wanted, { timeoutMs: timeLeft() }))
  if (body.errorCode !== 0) {
    notRead(`ListTransactions answered ${errorName(body.errorCode)}`)
    return []
  }
  const ids = body.transactionStates.map(({ transactionalId }) => transactionalId)
  const left = ids.length - MAXIMUM_TRANSACTIONS
  if (left > 0) notRead(`${count(left)} of ${count(ids.length)} unfinished transactions were not read`)
  const found: CoordinatedTransaction[] = []
  for (const transactionalIds of chunks(ids.slice(0, MAXIMUM_TRANSACTIONS), TRANSACTIONS_PER_REQUEST)) {
    const { body: described } = await link.request(
      DescribeTransactions,
      { transactionalIds },
      { timeoutMs: timeLeft() },
    )
    for (const {
      errorCode,
      transactionalId,
      transactionState,
      producerId,
      producerEpoch,
      topics,
    } of described.transactionStates) {
      // It ended since it was listed.
      if (errorCode === ErrorCode.TRANSACTIONAL_ID_NOT_FOUND) continue
      if (errorCode !== 0) {
        notRead(`transactional id ${transactionalId}: ${errorName(errorCode)}`)
        continue
      }
      const partitions = topics.flatMap((topic) =>
        topic.partitions.map((partition) => ({ topic: topic.topic, partition })),
      )
      found.push({
        transactionalId,
        producerId: offsetFromWire(producerId),
        producerEpoch,
        state: transactionState,
        partitions,
      })
    }
  }
  return found
}

/** What the producer state of some replicas shows. Brokers answer from memory, and read no disk for it. */
interface ProducersInLogs {
  readonly open: OpenInLog[]
  readonly producers: readonly ProducerInLog[]
  /** Whether a known producer has used transactions, for each topic of which a replica has answered. */
  readonly transactionalTopics: ReadonlyMap<string, boolean>
  /** The producers without transactions. */
  readonly idempotent: readonly IdempotentProducer[]
  readonly notRead: readonly string[]
}

export async function readProducersInLogs(
  session: ClusterSession,
  replicas: readonly ReplicaOfPartition[],
  durationMs: number,
): Promise<ProducersInLogs> {
  const timeLeft = session.countdown(durationMs)
  const open: OpenInLog[] = []
  const producers: ProducerInLog[] = []
  const idempotent: IdempotentProducer[] = []
  const transactionalTopics = new Map<string, boolean>()
  const notRead = new Set<string>()

  await Promise.all(
    [...Map.groupBy(replicas, ({ broker }) => broker)].map(async ([broker, group]) => {
      const link = session.connections.link(broker)
      if (link === null) return void notRead.add(`broker ${broker}: its address is unknown`)
      try {
        if ((await session.identity(broker, link)).kind === 'wrong') {
          return void notRead.add(`broker ${broker}: another broker answers at its address`)
        }
        for (const chunk of chunks(group, PARTITIONS_PER_REQUEST)) {
          const topics = [...groupByTopic(chunk)].map(([name, some]) => ({
            name,
            partitionIndexes: some.map(({ partition }) => partition),
          }))
          const { body } = await link.request(DescribeProducers, { topics }, { timeoutMs: timeLeft() })
          for (const { name, partitions } of body.topics) {
            for (const { partitionIndex, errorCode, activeProducers } of partitions) {
              if (errorCode !== 0) notRead.add(`producers of ${name} on broker ${broker}: ${errorName(errorCode)}`)
              else if (!transactionalTopics.has(name)) transactionalTopics.set(name, false)
              for (const {
                producerId,
                producerEpoch,
                coordinatorEpoch,
                currentTxnStartOffset: start,
              } of activeProducers) {
                // A producer has a coordinator epoch once the log holds one of its transaction markers.
                if (coordinatorEpoch < 0 && start < 0n) {
                  idempotent.push({ topic: name, partition: partitionIndex, id: producerId, epoch: producerEpoch })
                  continue
                }
                transactionalTopics.set(name, true)
                const producer = {
                  topic: name,
                  partition: partitionIndex,
                  broker,
                  producerId: offsetFromWire(producerId),
                  producerEpoch,
                }
                producers.push(producer)
                if (start >= 0n)
                  open.push({
                    ...producer,
                    startOffset: offsetFromWire(start),
                    ...(coordinatorEpoch > 0 && { coordinatorEpoch }),
                  })
              }
            }
          }
        }
      } catch (error) {
        if (!isUnusableAnswer(error)) throw error
        notRead.add(`producers on broker ${broker}: ${errorText(error)}`)
      }
    }),
  )
  return {
    open: open.sort((a, b) => byTopicPartition(a, b) || a.startOffset - b.startOffset),
    producers,
    transactionalTopics,
    idempotent,
    notRead: [...notRead].sort(),
  }
}
