import { rpc } from '../schema/rpc.js'
import { array, arrayOf, bool, int16, int32, nullable, optional, since, string } from '../schema/types.js'

/**
 * KIP-455. Kafka accepts a list that lacks a broker, and drops that replica at once (measured), so a re-ordering must
 * send exactly the same members. With allowReplicationFactorChange false, version 1 refuses a different number of
 * replicas (error 38), but not a different set of the same size.
 */
export const AlterPartitionReassignments = rpc({
  name: 'AlterPartitionReassignments',
  apiKey: 45,
  versions: [0, 1],
  flexibleFrom: 0,
  writes: true,
  request: {
    timeoutMs: optional(int32, 60_000),
    allowReplicationFactorChange: since(1, bool, true),
    topics: arrayOf({
      name: string,
      partitions: arrayOf({ partitionIndex: int32, replicas: optional(nullable(array(int32)), null) }),
    }),
  },
  response: {
    throttleTimeMs: int32,
    allowReplicationFactorChange: since(1, bool, true),
    errorCode: int16,
    errorMessage: nullable(string),
    responses: arrayOf({
      name: string,
      partitions: arrayOf({ partitionIndex: int32, errorCode: int16, errorMessage: nullable(string) }),
    }),
  },
})
