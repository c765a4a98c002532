import { rpc } from '../../../src/kafka/protocol/schema/rpc.js'
import {
  array,
  arrayOf,
  bool,
  int8,
  int16,
  int32,
  nullable,
  optional,
  since,
  string,
  tagged,
  uuid,
  ZERO_UUID,
} from '../../../src/kafka/protocol/schema/types.js'

// What only tests ask of a cluster: the program itself never creates, writes or deletes.

export const CreateTopics = rpc({
  name: 'CreateTopics',
  apiKey: 19,
  versions: [5, 7],
  flexibleFrom: 5,
  writes: true,
  request: {
    topics: arrayOf({
      name: string,
      /** -1: as the assignments say. */
      numPartitions: int32,
      replicationFactor: int16,
      assignments: arrayOf({ partitionIndex: int32, brokerIds: array(int32) }),
      configs: arrayOf({ name: string, value: nullable(string) }),
    }),
    timeoutMs: optional(int32, 60_000),
    validateOnly: since(1, bool, false),
  },
  response: {
    throttleTimeMs: since(2, int32, 0),
    topics: arrayOf({
      name: string,
      topicId: since(7, uuid, ZERO_UUID),
      errorCode: int16,
      errorMessage: since(1, nullable(string), null),
      topicConfigErrorCode: tagged(0, 5, int16, 0),
      numPartitions: since(5, int32, -1),
      replicationFactor: since(5, int16, -1),
      configs: since(
        5,
        nullable(
          arrayOf({
            name: string,
            value: nullable(string),
            readOnly: bool,
            configSource: optional(int8, -1),
            isSensitive: bool,
          }),
        ),
        null,
      ),
    }),
  },
})

export const DeleteTopics = rpc({
  name: 'DeleteTopics',
  apiKey: 20,
  versions: [4, 4],
  flexibleFrom: 4,
  writes: true,
  request: { topicNames: array(string), timeoutMs: int32 },
  response: { throttleTimeMs: int32, responses: arrayOf({ name: string, errorCode: int16 }) },
})

export const AlterReplicaLogDirs = rpc({
  name: 'AlterReplicaLogDirs',
  apiKey: 34,
  versions: [2, 2],
  flexibleFrom: 2,
  writes: true,
  request: { dirs: arrayOf({ path: string, topics: arrayOf({ name: string, partitions: array(int32) }) }) },
  response: {
    throttleTimeMs: int32,
    results: arrayOf({ topicName: string, partitions: arrayOf({ partitionIndex: int32, errorCode: int16 }) }),
  },
})

export const HARNESS_RPCS = [AlterReplicaLogDirs, CreateTopics, DeleteTopics]
