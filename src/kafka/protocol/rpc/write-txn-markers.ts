import { rpc } from '../schema/rpc.js'
import { array, arrayOf, bool, int16, int32, int64, string } from '../schema/types.js'

/** Ends transactions in a leader's log, as their coordinator would. Needs CLUSTER_ACTION, or ALTER on newer brokers. */
export const WriteTxnMarkers = rpc({
  name: 'WriteTxnMarkers',
  apiKey: 27,
  versions: [1, 1],
  flexibleFrom: 1,
  writes: true,
  request: {
    markers: arrayOf({
      producerId: int64,
      producerEpoch: int16,
      /** False: abort. */
      transactionResult: bool,
      topics: arrayOf({ name: string, partitionIndexes: array(int32) }),
      coordinatorEpoch: int32,
    }),
  },
  response: {
    markers: arrayOf({
      producerId: int64,
      topics: arrayOf({ name: string, partitions: arrayOf({ partitionIndex: int32, errorCode: int16 }) }),
    }),
  },
})
