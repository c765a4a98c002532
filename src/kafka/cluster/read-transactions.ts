import { chunks } from '../../lib/groups.js'
import { errorText } from '../../lib/text/error-text.js'
import { count } from '../../lib/text/wording.js'
import { ErrorCode, errorName, isRetriable } from '../protocol/error-codes.js'
import { BROKER_RESOURCE } from '../protocol/rpc/describe-configs.js'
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
  probeIdsOf,
  readCoordinators,
} from './coordinators.js'
import { describeConfigs } from './describe-configs.js'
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

const AUTHORIZER = 'authorizer.class.name'
const MAY_BE_HIDDEN = 'transactions may be hidden: reading all of them needs Describe on every transactional id'

/** A replica whose log is looked at. */
export interface ReplicaOfPartition extends TopicPartition {
  readonly broker: number
}

/**
 * Reads the unfinished transactions of these partitions within `durationMs`, both from their coordinators and from the
 * producer state of the given replicas (KIP-664). Never fails as a whole.
 *
 * A coordinator silently omits the transactional ids that this user may not describe, and no request shows whether it has
 * omitted one. Example: with allow.everyone.if.no.acl.found, the user may describe every id except "billing", which has
 * an ACL for its application. So if no coordinator names the producer of an open transaction, its absence has to be
 * proven (`unlistedAt`). Without that proof, the result has a line in `notRead`.
 */
export async function readTransactions(
  session: ClusterSession,
  cluster: CoordinatorLogsCluster,
  replicas: readonly ReplicaOfPartition[],
  durationMs: number,
): Promise<TransactionsRead> {
  const timeLeft = session.countdown(durationMs)
  const inLogs = readProducersInLogs(session, replicas, durationMs)
  const unfinished = new Map<string, CoordinatedTransaction>()
  const add = (found: readonly CoordinatedTransaction[]): void => {
    for (const one of found) if (!unfinished.has(one.transactionalId)) unfinished.set(one.transactionalId, one)
  }
  const unnamed = inLogs.then(({ open }) => new Set(open.map(({ producerId }) => producerId)))
  let [mayHide, areListed] = [false, false]
  const listed = await readCoordinators(session, '__transaction_state', durationMs, async (reading, led) => {
    const { versions } = await reading.link.connection(reading.timeLeft())
    // On Kafka 2.8 partitions name their transactional producers, and coordinators do not.
    if (!versions.apis.has(ListTransactions.apiKey) && (await inLogs).producers.length > 0)
      return add(await unfinishedInLogs(cluster, reading, led))
    const probed = await probe(reading, led)
    if (probed === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) return reading.notRead('it has not loaded its transactions')
    mayHide ||= probed === ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
    areListed = true
    add(await unfinishedAt(reading))
    const sought = await unnamed
    for (const producerId of await producersKnownAt(reading, [...sought])) sought.delete(producerId)
  })
  const unlisted =
    areListed && !mayHide && listed.notRead.length + listed.offline.length === 0 && (await unnamed).size > 0
      ? await readCoordinators(session, '__transaction_state', timeLeft(), async (reading, led) =>
          add(await unlistedAt(cluster, reading, led)),
        )
      : listed
  const logs = await inLogs
  const wanted = new PartitionMap<true>()
  for (const replica of replicas) wanted.set(replica, true)
  const coordinated = [...unfinished.values()]
    .map((one) => ({ ...one, partitions: one.partitions.filter((partition) => wanted.get(partition) === true) }))
    .filter(({ partitions }) => partitions.length > 0)
    .sort((a, b) => (a.transactionalId < b.transactionalId ? -1 : 1))
  return {
    partitions: unlisted.partitions,
    offline: [...new Set([...listed.offline, ...unlisted.offline])],
    notRead: [...unlisted.notRead, ...(mayHide ? [MAY_BE_HIDDEN] : []), ...logs.notRead],
    coordinated,
    openInLogs: logs.open,
    producersInLogs: logs.producers,
    unreadLogs: logs.unread,
  }
}

/**
 * The unfinished transactions, including those that this coordinator may have omitted. A broker without an authorizer
 * omits none. On any other, only its logs of __transaction_state have every id. @throws TransportError
 */
async function unlistedAt(
  cluster: CoordinatorLogsCluster,
  reading: CoordinatorReading,
  led: LedPartitions,
): Promise<CoordinatedTransaction[]> {
  const { link, timeLeft } = reading
  const [own] = await describeConfigs(link, BROKER_RESOURCE, [String(led.leader)], [AUTHORIZER], timeLeft())
  const hasNoAuthorizer = own?.configs.some(({ name, value }) => name === AUTHORIZER && value === '') === true
  return hasNoAuthorizer ? [] : unfinishedInLogs(cluster, reading, led)
}

async function unfinishedInLogs(
  cluster: CoordinatorLogsCluster,
  { timeLeft, notRead }: CoordinatorReading,
  led: LedPartitions,
): Promise<CoordinatedTransaction[]> {
  const logged = await readLoggedTransactions(cluster, led, timeLeft())
  if (logged === null) notRead('it may not list every transaction, and its logs of __transaction_state were not read')
  return (logged ?? []).filter(({ state }) => UNFINISHED_STATES.includes(state))
}

/**
 * Describes an unused id of each partition that the coordinator leads, and waits while one is not loaded. Just after its
 * election, a coordinator omits the transactions of such a partition without an error. Returns
 * COORDINATOR_LOAD_IN_PROGRESS, TRANSACTIONAL_ID_AUTHORIZATION_FAILED or no error. @throws TransportError
 */
async function probe({ link, timeLeft }: CoordinatorReading, led: LedPartitions): Promise<number> {
  const asked = { transactionalIds: probeIdsOf(led) }
  const { errorCode } = await onceLoaded(timeLeft, async () => {
    const { body } = await link.request(DescribeTransactions, asked, { timeoutMs: timeLeft() })
    const codes = body.transactionStates.map((one) => one.errorCode)
    const refusal = codes.find((code) => code === ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED) ?? ErrorCode.NONE
    return { body: { errorCode: codes.some(isRetriable) ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : refusal } }
  })
  return errorCode
}

/** Those of these producers whose transactional ids the coordinator lists, in any state. @throws TransportError */
async function producersKnownAt({ link, timeLeft }: CoordinatorReading, ids: readonly number[]): Promise<number[]> {
  if (ids.length === 0) return []
  const wanted = { stateFilters: [], producerIdFilters: ids.map(BigInt) }
  const { body } = await link.request(ListTransactions, wanted, { timeoutMs: timeLeft() })
  return body.transactionStates.map(({ producerId }) => offsetFromWire(producerId))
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
  /** The replicas that have not answered. */
  readonly unread: readonly ReplicaOfPartition[]
  /** Whether a known producer has used transactions. A topic is missing if only its unread replicas could show that. */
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
  const answered = new PartitionMap<true>()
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
              else answered.set({ topic: name, partition: partitionIndex }, true)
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
  const unread = replicas.filter((replica) => answered.get(replica) !== true)
  const transactionalTopics = new Map(replicas.map(({ topic }) => [topic, false]))
  for (const { topic } of unread) transactionalTopics.delete(topic)
  for (const { topic } of producers) transactionalTopics.set(topic, true)
  return {
    unread,
    open: open.sort((a, b) => byTopicPartition(a, b) || a.startOffset - b.startOffset),
    producers,
    transactionalTopics,
    idempotent,
    notRead: [...notRead].sort(),
  }
}
