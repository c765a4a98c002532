import { rpc } from '../schema/rpc.js'
import { arrayOf, int16, int32, int64, string } from '../schema/types.js'

/** Raises the log start of partitions at their leader, which answers once its followers have. Needs DELETE on the topic. */
export const DeleteRecords = rpc({
  name: 'DeleteRecords',
  apiKey: 21,
  versions: [1, 2],
  flexibleFrom: 2,
  writes: true,
  request: {
    topics: arrayOf({ name: string, partitions: arrayOf({ partitionIndex: int32, offset: int64 }) }),
    timeoutMs: int32,
  },
  response: {
    throttleTimeMs: int32,
    topics: arrayOf({
      name: string,
      partitions: arrayOf({ partitionIndex: int32, lowWatermark: int64, errorCode: int16 }),
    }),
  },
})
