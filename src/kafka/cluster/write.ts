import { errorText } from '../../lib/text/error-text.js'
import { ErrorCode, errorName, isRetriable } from '../protocol/error-codes.js'
import { AlterPartitionReassignments } from '../protocol/rpc/alter-partition-reassignments.js'
import { ElectLeaders } from '../protocol/rpc/elect-leaders.js'
import { ListPartitionReassignments } from '../protocol/rpc/list-partition-reassignments.js'
import { UnregisterBroker } from '../protocol/rpc/unregister-broker.js'
import type { AnyRpc, RequestInput, ResponseOf } from '../protocol/schema/rpc.js'
import { formatAddress } from '../protocol/transport/address.js'
import { TransportError } from '../protocol/transport/transport-error.js'
import type { BrokerLink } from './broker-link.js'
import {
  type AssignmentOrder,
  type Election,
  PARTITIONS_PER_WRITE,
  type PartitionAnswer,
  type PendingMove,
  type PreferredElection,
  RequestFailedError,
  type WritingTarget,
} from './cluster.js'
import { identityDoubt } from './identity-doubt.js'
import type { ClusterSession } from './session.js'
import { groupByTopic, partitionName, partitionsByTopic, type TopicPartition } from './snapshot.js'

/** ElectionType of ElectLeaders. 2 is the KIP-1275 draft's; stock 4.4.0 answers it with 42. */
const PREFERRED = 0
const UNCLEAN = 1
const DESIGNATED = 2
/** How a broker refuses a request that it reads as another one. */
const NOT_UNDERSTOOD: ReadonlySet<number> = new Set([ErrorCode.UNSUPPORTED_VERSION, ErrorCode.INVALID_REQUEST])
const USE_REORDER = 'where brokers do not know designated leaders, use --election-method reorder'
/** Wait this much longer than the request's timeout, so that the broker's error arrives first. */
const ANSWER_MARGIN_MS = 2_000

/** @throws RequestFailedError */
export function cancelMoves(
  session: ClusterSession,
  partitions: readonly TopicPartition[],
  timeoutMs: number,
): Promise<PartitionAnswer[]> {
  const orders = partitions.map(({ topic, partition }) => ({ topic, partition, replicas: null }))
  return reorder(session, orders, timeoutMs)
}

/** Null replicas cancel a reassignment. @throws RequestFailedError */
export async function reorder(
  session: ClusterSession,
  orders: readonly (Omit<AssignmentOrder, 'replicas'> & { readonly replicas: readonly number[] | null })[],
  timeoutMs: number,
): Promise<PartitionAnswer[]> {
  refuseTooMany(orders.length)
  const topics = [...groupByTopic(orders)].map(([name, group]) => ({
    name,
    partitions: group.map(({ partition, replicas }) => ({ partitionIndex: partition, replicas })),
  }))
  const { version, body } = await write(session, AlterPartitionReassignments, timeoutMs, (version) => ({
    timeoutMs,
    topics,
    // This makes the broker refuse another number of replicas. Only this program checks that the members are the same.
    ...(version >= 1 ? { allowReplicationFactorChange: orders.some(({ resizes }) => resizes === true) } : {}),
  }))
  refuseTopLevelError(`AlterPartitionReassignments ${version}`, body.errorCode, body.errorMessage)
  return body.responses.flatMap((topic) =>
    topic.partitions.map((p) => answerOf(topic.name, p.partitionIndex, p.errorCode, p.errorMessage)),
  )
}

/** @throws RequestFailedError */
export async function elect(
  session: ClusterSession,
  election: Election | PreferredElection,
  timeoutMs: number,
): Promise<PartitionAnswer[]> {
  refuseTooMany(election.partitions.length)
  if (election.kind !== 'designated') return sendElection(session, election, timeoutMs)
  try {
    const answers = await sendElection(session, election, timeoutMs)
    return answers.map((answer) =>
      NOT_UNDERSTOOD.has(answer.code)
        ? { ...answer, message: answer.message === null ? USE_REORDER : `${answer.message} ${USE_REORDER}` }
        : answer,
    )
  } catch (error) {
    if (!(error instanceof RequestFailedError) || !(error.sent || error.reason === 'unsupported')) throw error
    const { message, sent, reason, retriable, code } = error
    throw new RequestFailedError(`${message}; ${USE_REORDER}`, sent, reason, retriable, code)
  }
}

async function sendElection(
  session: ClusterSession,
  election: Election | PreferredElection,
  timeoutMs: number,
): Promise<PartitionAnswer[]> {
  const { version, body } = await write(session, ElectLeaders, timeoutMs, (version) => {
    if (election.kind !== 'designated') {
      return {
        electionType: election.kind === 'unclean' ? UNCLEAN : PREFERRED,
        topicPartitions: partitionsByTopic(election.partitions),
        timeoutMs,
      }
    }
    if (version < 3) {
      throw new RequestFailedError(
        'designated leaders need ElectLeaders 3, which this broker does not offer',
        false,
        'unsupported',
        false,
      )
    }
    return {
      electionType: DESIGNATED,
      topicPartitions: [...groupByTopic(election.partitions)].map(([topic, group]) => ({
        topic,
        partitions: group.map(({ partition }) => partition),
        designatedLeaders: group.map(({ leader }) => leader),
      })),
      timeoutMs,
    }
  })
  refuseTopLevelError(`ElectLeaders ${version}`, body.errorCode, null)
  return body.replicaElectionResults.flatMap((topic) =>
    topic.partitionResult.map((p) => answerOf(topic.topic, p.partitionId, p.errorCode, p.errorMessage)),
  )
}

/** A broker that is not registered is no error. @throws RequestFailedError */
export async function unregisterBroker(session: ClusterSession, brokerId: number, timeoutMs: number): Promise<void> {
  const { body } = await write(session, UnregisterBroker, timeoutMs, () => ({ brokerId }))
  if (body.errorCode !== ErrorCode.BROKER_ID_NOT_REGISTERED)
    refuseTopLevelError(UnregisterBroker.name, body.errorCode, body.errorMessage)
}

/** @throws NoBrokerReachableError, TransportError, RequestFailedError */
export async function pendingMoves(
  session: ClusterSession,
  partitions: readonly TopicPartition[],
): Promise<ReadonlyMap<string, PendingMove>> {
  if (partitions.length === 0) return new Map()
  const target = await writingLink(session)
  const link = session.forControllers(target)
  const timeoutMs = session.requestTimeoutMs
  const topics = [...groupByTopic(partitions)].map(([name, group]) => ({
    name,
    partitionIndexes: group.map(({ partition }) => partition),
  }))
  const { body } = await link.request(ListPartitionReassignments, { timeoutMs, topics }, { timeoutMs }).finally(() => {
    if (link !== target) void link.close()
  })
  refuseTopLevelError('ListPartitionReassignments', body.errorCode, body.errorMessage)
  return new Map(
    body.topics.flatMap((topic) =>
      topic.partitions.map(({ partitionIndex, replicas, addingReplicas: adding, removingReplicas: removing }) => [
        partitionName({ topic: topic.name, partition: partitionIndex }),
        { target: replicas.filter((id) => !removing.includes(id)), adding, removing },
      ]),
    ),
  )
}

/** @throws NoBrokerReachableError, TransportError, RequestFailedError */
export async function writingTarget(session: ClusterSession): Promise<WritingTarget> {
  const link = await writingLink(session)
  const [alter, election] = await Promise.all(
    [AlterPartitionReassignments, ElectLeaders].map((rpc) => link.versionFor(rpc, session.requestTimeoutMs)),
  )
  return {
    broker: session.brokerAt(link),
    address: formatAddress(link.address),
    forwards: (await session.quorum()).kind !== 'notOffered',
    alterVersion: alter ?? 0,
    electVersion: election ?? 0,
  }
}

/**
 * Sends a write request, after checking that it reaches the right cluster and broker.
 *
 * @param linkTo chooses the broker. By default it is the controller, or a broker that forwards to it.
 *
 * @throws RequestFailedError
 */
export async function write<R extends AnyRpc>(
  session: ClusterSession,
  rpc: R,
  timeoutMs: number,
  body: (version: number) => RequestInput<R>,
  linkTo: () => Promise<BrokerLink> = () => writingLink(session),
): Promise<{ version: number; body: ResponseOf<R> }> {
  try {
    await session.refuseMixedClusters()
    // The choice of a leader rests on the logs that were read, so no broker's identity may be in doubt.
    if (session.identityProblem !== null) {
      throw new RequestFailedError(`nothing is written: ${session.identityProblem}`, false, 'connection', false)
    }
    const link = await linkTo()
    const version = await link.versionFor(rpc, session.requestTimeoutMs)
    return await link.request(rpc, body(version ?? 0), { timeoutMs: timeoutMs + ANSWER_MARGIN_MS })
  } catch (error) {
    throw requestFailure(error)
  }
}

/** Converts any error of a write to a RequestFailedError, which says whether the request was sent. */
export function requestFailure(error: unknown): RequestFailedError {
  if (error instanceof RequestFailedError) return error
  if (!(error instanceof TransportError)) return new RequestFailedError(errorText(error), false, 'connection', true)
  switch (error.failure) {
    case 'readOnly':
      return new RequestFailedError(error.message, false, 'refusedReadOnly', false)
    case 'unsupported':
      return new RequestFailedError(error.message, false, 'unsupported', false)
    case 'malformed':
      return new RequestFailedError(error.message, error.sent, 'malformed', false)
    case 'timeout':
      return new RequestFailedError(error.message, error.sent, 'timeout', true)
    case 'connection':
      return new RequestFailedError(error.message, error.sent, 'connection', true)
    case 'tls':
    case 'authentication':
      return new RequestFailedError(error.message, false, 'connection', false)
  }
}

/**
 * Chooses the broker for a write. KRaft brokers forward to the controller, so any broker whose identity is not in doubt
 * will do, preferably one with fresh metadata. In ZooKeeper mode only the controller accepts elections and
 * reassignments, and other brokers answer error 41 (measured on 3.9.2).
 */
async function writingLink(session: ClusterSession): Promise<BrokerLink> {
  const quorum = await session.quorum()
  if (quorum.kind === 'notOffered' && session.controller !== null) {
    const controller = session.connections.link(session.controller)
    if (controller !== null) return identified(session, session.controller, controller)
  }
  const { link } = await session.freshView()
  const id = session.brokerAt(link)
  return id === null ? link : identified(session, id, link)
}

/** Returns `link` for a write, unless its server may be another broker than `id`. @throws RequestFailedError */
export async function identified(session: ClusterSession, id: number, link: BrokerLink): Promise<BrokerLink> {
  const doubt = await identityDoubt(session, id, link)
  if (doubt === null) return link
  throw new RequestFailedError(`nothing is written: ${doubt}`, false, 'connection', false)
}

function refuseTooMany(count: number): void {
  if (count === 0 || count > PARTITIONS_PER_WRITE) {
    throw new RangeError(`a writing request names 1 to ${PARTITIONS_PER_WRITE} partitions, not ${count}`)
  }
}

/** @throws RequestFailedError for any code but 0 */
export function refuseTopLevelError(request: string, code: number, message: string | null): void {
  if (code === 0) return
  // KRaft's message for this error is a dump of the request, with session and principal (measured on 4.4.0).
  const notAllowed = code === ErrorCode.CLUSTER_AUTHORIZATION_FAILED
  const detail = notAllowed
    ? ': `kafka-recovery check` names the missing permission'
    : message === null
      ? ''
      : `: ${message}`
  throw new RequestFailedError(
    `${request} was answered with ${errorName(code)}${detail}`,
    true,
    'errorCode',
    isRetriable(code),
    errorName(code),
  )
}

function answerOf(topic: string, partition: number, code: number, message: string | null): PartitionAnswer {
  return { topic, partition, code, name: errorName(code), message, retriable: isRetriable(code) }
}

/** The answers of a response that has an error code for each partition, and no message. */
export function answersIn(
  topics: readonly {
    readonly name: string
    readonly partitions: readonly { readonly partitionIndex: number; readonly errorCode: number }[]
  }[],
): PartitionAnswer[] {
  return topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex, errorCode }) => answerOf(name, partitionIndex, errorCode, null)),
  )
}
