import { rpc } from '../schema/rpc.js'
import { array, arrayOf, int16, int32, int64, string } from '../schema/types.js'

export const DescribeTransactions = rpc({
  name: 'DescribeTransactions',
  apiKey: 65,
  versions: [0, 0],
  flexibleFrom: 0,
  writes: false,
  request: { transactionalIds: array(string) },
  response: {
    throttleTimeMs: int32,
    transactionStates: arrayOf({
      errorCode: int16,
      transactionalId: string,
      transactionState: string,
      transactionTimeoutMs: int32,
      transactionStartTimeMs: int64,
      producerId: int64,
      producerEpoch: int16,
      /** While the transaction is ending, this lists only the partitions that have no marker yet. */
      topics: arrayOf({ topic: string, partitions: array(int32) }),
    }),
  },
})
