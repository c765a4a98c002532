import { rpc } from '../schema/rpc.js'
import { arrayOf, int16, int32, int64, nullable, optional, since, string } from '../schema/types.js'

/**
 * Sets a group's offsets at its coordinator. Without a member id and a generation, Kafka accepts it only while the
 * group has no members. Version 10 names topics by id, and is not used.
 */
export const OffsetCommit = rpc({
  name: 'OffsetCommit',
  apiKey: 8,
  versions: [7, 9],
  flexibleFrom: 8,
  writes: true,
  request: {
    groupId: string,
    generationIdOrMemberEpoch: optional(int32, -1),
    memberId: optional(string, ''),
    groupInstanceId: since(7, nullable(string), null),
    topics: arrayOf({
      name: string,
      partitions: arrayOf({
        partitionIndex: int32,
        committedOffset: int64,
        committedLeaderEpoch: optional(int32, -1),
        committedMetadata: nullable(string),
      }),
    }),
  },
  response: {
    throttleTimeMs: int32,
    topics: arrayOf({ name: string, partitions: arrayOf({ partitionIndex: int32, errorCode: int16 }) }),
  },
})
