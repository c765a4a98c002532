import { rpc } from '../schema/rpc.js'
import { array, arrayOf, int16, int32, int64, nullable, optional, since, string, uuid } from '../schema/types.js'

const error = { errorCode: int16, errorMessage: optional(nullable(string), null) }

/** Start offsets of share groups (KIP-932), from their group coordinator. */
export const DescribeShareGroupOffsets = rpc({
  name: 'DescribeShareGroupOffsets',
  apiKey: 90,
  versions: [0, 1],
  flexibleFrom: 0,
  writes: false,
  request: {
    groups: arrayOf({
      groupId: string,
      /** Null: every partition that the group has state for. */
      topics: nullable(arrayOf({ topicName: string, partitions: array(int32) })),
    }),
  },
  response: {
    throttleTimeMs: int32,
    groups: arrayOf({
      groupId: string,
      topics: arrayOf({
        topicName: string,
        topicId: uuid,
        partitions: arrayOf({
          partitionIndex: int32,
          /** -1: the group has not fetched yet, or its state could not be read. Meaningless beside an error. */
          startOffset: int64,
          leaderEpoch: int32,
          /** Log end minus start offset minus the records completed above it; negative past the end. -1: unknown. */
          lag: since(1, int64, -1n),
          ...error,
        }),
      }),
      ...error,
    }),
  },
})
