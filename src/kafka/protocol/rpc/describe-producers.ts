import { rpc } from '../schema/rpc.js'
import { array, arrayOf, int16, int32, int64, nullable, optional, string } from '../schema/types.js'

/** Producers that a broker's own replica knows, leader or not (KIP-664; Partition.activeProducerState). Needs READ on the topic. */
export const DescribeProducers = rpc({
  name: 'DescribeProducers',
  apiKey: 61,
  versions: [0, 0],
  flexibleFrom: 0,
  writes: false,
  request: { topics: arrayOf({ name: string, partitionIndexes: array(int32) }) },
  response: {
    throttleTimeMs: int32,
    topics: arrayOf({
      name: string,
      partitions: arrayOf({
        partitionIndex: int32,
        errorCode: int16,
        errorMessage: optional(nullable(string), null),
        activeProducers: arrayOf({
          producerId: int64,
          producerEpoch: int32,
          lastSequence: optional(int32, -1),
          lastTimestamp: optional(int64, -1n),
          coordinatorEpoch: int32,
          /** -1: it has no open transaction here. */
          currentTxnStartOffset: optional(int64, -1n),
        }),
      }),
    }),
  },
})
