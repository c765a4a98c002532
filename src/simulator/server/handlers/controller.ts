import { ErrorCode } from '../../../kafka/protocol/error-codes.js'
import { DescribeCluster } from '../../../kafka/protocol/rpc/describe-cluster.js'
import { type DescribeQuorum, METADATA_TOPIC } from '../../../kafka/protocol/rpc/describe-quorum.js'
import type { ResponseInput } from '../../../kafka/protocol/schema/rpc.js'
import { HOST } from '../../model/broker.js'
import { apiError } from '../../model/errors.js'
import { type Api, api } from './api.js'
import {
  CONTROLLER_ENDPOINTS,
  describeQuorum,
  refusedCluster,
  refusedQuorumPartition,
  wrongEndpoint,
} from './cluster.js'
import { incrementalAlterConfigs } from './configs.js'

// The handlers of the requests that a controller's listener answers differently from a broker's (measured on 4.4.0).

export const describeControllers = api({
  rpc: DescribeCluster,
  needs: { cluster: 'ALTER' },
  handle({ endpointType, includeClusterAuthorizedOperations }, { cluster }) {
    if (endpointType !== CONTROLLER_ENDPOINTS) return wrongEndpoint()
    return {
      throttleTimeMs: 0,
      errorCode: ErrorCode.NONE,
      endpointType,
      clusterId: cluster.clusterId,
      controllerId: cluster.quorum.leader,
      brokers: cluster.controllerNodes.map(({ id, port }) => ({ brokerId: id, host: HOST, port })),
      ...(includeClusterAuthorizedOperations
        ? { clusterAuthorizedOperations: cluster.authorizer.clusterOperations() }
        : {}),
    }
  },
  refuse: (_request, { code, message }) => refusedCluster(code, message),
})

const NOT_LEADER: ResponseInput<typeof DescribeQuorum> = {
  errorCode: ErrorCode.NONE,
  topics: [{ topicName: METADATA_TOPIC, partitions: [refusedQuorumPartition(0, ErrorCode.NOT_LEADER_OR_FOLLOWER)] }],
}

export const describeOwnQuorum: Api = {
  ...describeQuorum,
  forwarded: false,
  handle: (request, context) =>
    context.cluster.quorum.leader === context.broker.id ? describeQuorum.handle(request, context) : NOT_LEADER,
}

export const alterConfigsIfActive: Api = {
  ...incrementalAlterConfigs,
  forwarded: false,
  handle: (request, context) =>
    context.cluster.quorum.leader === context.broker.id
      ? incrementalAlterConfigs.handle(request, context)
      : incrementalAlterConfigs.refuse(request, apiError(ErrorCode.NOT_CONTROLLER)),
}
