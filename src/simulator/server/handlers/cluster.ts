import { ErrorCode } from '../../../kafka/protocol/error-codes.js'
import { ApiVersions } from '../../../kafka/protocol/rpc/api-versions.js'
import { DescribeCluster } from '../../../kafka/protocol/rpc/describe-cluster.js'
import { DescribeQuorum, METADATA_TOPIC } from '../../../kafka/protocol/rpc/describe-quorum.js'
import type { ResponseInput } from '../../../kafka/protocol/schema/rpc.js'
import { ZERO_UUID } from '../../../kafka/protocol/schema/types.js'
import type { SimulatedBroker } from '../../model/broker.js'
import { HOST } from '../../model/broker.js'
import type { SimulatedCluster } from '../../model/cluster.js'
import { apiError } from '../../model/errors.js'
import { api } from './api.js'
import { aliveBrokers, controllerId } from './metadata.js'

export const CONTROLLER_ENDPOINTS = 2
const MISMATCHED_ENDPOINT_TYPE = 114
/** The quorum leader forgets an observer that has not fetched for this long (Kafka: LeaderState). */
const OBSERVER_SESSION_MS = 300_000

export type AdvertisedVersion = ResponseInput<typeof ApiVersions>['apiKeys'][number]

/** @param advertised returns the API versions. It is a function because the API table is built after the handlers. */
export function apiVersions(advertised: (cluster: SimulatedCluster) => readonly AdvertisedVersion[]) {
  return api({
    rpc: ApiVersions,
    handle: (_request, { cluster }) => ({
      errorCode: ErrorCode.NONE,
      apiKeys: [...advertised(cluster)],
      supportedFeatures: cluster.usesZookeeper
        ? []
        : [
            { name: 'eligible.leader.replicas.version', minVersion: 0, maxVersion: 1 },
            { name: 'metadata.version', minVersion: 7, maxVersion: 30 },
          ],
      finalizedFeaturesEpoch: BigInt(cluster.metadataEnd.current),
      finalizedFeatures: [
        ...(cluster.elrEnabled
          ? [{ name: 'eligible.leader.replicas.version', maxVersionLevel: 1, minVersionLevel: 1 }]
          : []),
        ...(cluster.usesZookeeper ? [] : [{ name: 'metadata.version', maxVersionLevel: 30, minVersionLevel: 30 }]),
      ],
    }),
    refuse: (_request, { code }) => ({ errorCode: code, apiKeys: [] }),
  })
}

export const describeCluster = api({
  rpc: DescribeCluster,
  handle(request, context) {
    const { cluster } = context
    if (request.endpointType === CONTROLLER_ENDPOINTS) return wrongEndpoint()
    const alive = new Set(aliveBrokers(context))
    // With includeFencedBrokers, Kafka lists every registered broker, even stopped ones (measured on 4.4.0).
    const listed = request.includeFencedBrokers
      ? [...cluster.brokers.values()].filter((broker) => broker.isRegistered && !broker.notOnListener)
      : [...alive]
    return {
      throttleTimeMs: 0,
      errorCode: ErrorCode.NONE,
      clusterId: cluster.clusterId,
      controllerId: controllerId(context),
      brokers: listed.map((broker) => ({
        brokerId: broker.id,
        host: HOST,
        port: broker.port,
        rack: broker.rack,
        isFenced: !alive.has(broker),
      })),
      ...(request.includeClusterAuthorizedOperations
        ? { clusterAuthorizedOperations: cluster.authorizer.clusterOperations() }
        : {}),
    }
  },
  refuse: (_request, { code, message }) => refusedCluster(code, message),
})

export function wrongEndpoint(): ReturnType<typeof refusedCluster> {
  return refusedCluster(MISMATCHED_ENDPOINT_TYPE, 'The request was sent to an endpoint of the wrong type.')
}

export function refusedCluster(errorCode: number, errorMessage: string | null) {
  return { throttleTimeMs: 0, errorCode, errorMessage, clusterId: '', brokers: [] }
}

export const describeQuorum = api({
  rpc: DescribeQuorum,
  forwarded: true,
  needs: { cluster: 'DESCRIBE' },
  handle(request, context) {
    const { cluster } = context
    const topics = request.topics.map(({ topicName, partitions }) => ({
      topicName,
      partitions: partitions.map(({ partitionIndex }) =>
        topicName === METADATA_TOPIC && partitionIndex === 0
          ? quorumPartition(cluster)
          : refusedQuorumPartition(partitionIndex, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION),
      ),
    }))
    return {
      errorCode: ErrorCode.NONE,
      topics,
      nodes: cluster.controllerNodes.map(({ id, port }) => ({
        nodeId: id,
        listeners: [{ name: 'CONTROLLER', host: HOST, port }],
      })),
    }
  },
  refuse: (_request, { code, message }) => ({ errorCode: code, errorMessage: message, topics: [] }),
})

export function refusedQuorumPartition(partitionIndex: number, errorCode: number) {
  const { code, message } = apiError(errorCode)
  return {
    partitionIndex,
    errorCode: code,
    errorMessage: message,
    leaderId: -1,
    leaderEpoch: -1,
    highWatermark: -1n,
    currentVoters: [],
  }
}

function quorumPartition(cluster: SimulatedCluster) {
  const { quorum, clock } = cluster
  const now = BigInt(clock.now())
  const end = BigInt(cluster.metadataEnd.current)
  const state = (replicaId: number, logEndOffset: bigint, at: bigint, isLeader: boolean) => ({
    replicaId,
    replicaDirectoryId: ZERO_UUID,
    logEndOffset,
    lastFetchTimestamp: isLeader ? -1n : at,
    lastCaughtUpTimestamp: at,
  })
  const observers = [...cluster.brokers.values()]
    .filter((broker) => !quorum.voters.includes(broker.id))
    .flatMap((broker) => {
      const seen = lastSeen(cluster, broker)
      return seen === null ? [] : [state(broker.id, BigInt(seen.end), BigInt(seen.at), false)]
    })
  return {
    partitionIndex: 0,
    errorCode: ErrorCode.NONE,
    leaderId: quorum.leader,
    leaderEpoch: quorum.leaderEpoch,
    highWatermark: end,
    currentVoters: quorum.voters.map((id) => {
      if (!quorum.running.has(id)) return state(id, -1n, -1n, false)
      const cutOff = cluster.brokers.get(id)
      if (cutOff === undefined || cutOff.cutOffAt === null) return state(id, end, now, id === quorum.leader)
      return state(id, BigInt(cluster.metadataEnd.at(cluster.viewTime(cutOff))), BigInt(cutOff.cutOffAt), false)
    }),
    observers,
  }
}

/** How far that broker has read the metadata log; one that stopped is remembered for a while. */
function lastSeen(cluster: SimulatedCluster, broker: SimulatedBroker): { end: number; at: number } | null {
  const now = cluster.clock.now()
  if (broker.cutOffAt !== null) {
    const end = cluster.metadataEnd.at(cluster.viewTime(broker))
    return now - broker.cutOffAt < OBSERVER_SESSION_MS ? { end, at: broker.cutOffAt } : null
  }
  if (broker.state.current !== 'down') {
    return { end: cluster.metadataEnd.at(cluster.viewTime(broker)), at: now }
  }
  const stopped = broker.stoppedAt
  return stopped !== null && now - stopped.at < OBSERVER_SESSION_MS ? stopped : null
}
