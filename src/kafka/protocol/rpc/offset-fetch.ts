import { rpc } from '../schema/rpc.js'
import {
  array,
  arrayOf,
  between,
  bool,
  int16,
  int32,
  int64,
  nullable,
  optional,
  since,
  string,
} from '../schema/types.js'

/** Before this version (Kafka 3.0, KIP-709) a request names one group, at its top level. */
export const MANY_GROUPS_FROM = 8
const ONE_GROUP_UNTIL = MANY_GROUPS_FROM - 1

const committed = arrayOf({
  name: string,
  partitions: arrayOf({
    partitionIndex: int32,
    /** -1: none is committed. */
    committedOffset: int64,
    /** Epoch of the last record before it; -1: the client committed none. */
    committedLeaderEpoch: optional(int32, -1),
    metadata: nullable(string),
    errorCode: int16,
  }),
})
/** Null: every partition that the group has an offset for. */
const wanted = nullable(arrayOf({ name: string, partitionIndexes: array(int32) }))

/** Committed offsets of groups, from their coordinator. Version 10 names topics by id: not used. */
export const OffsetFetch = rpc({
  name: 'OffsetFetch',
  apiKey: 9,
  versions: [6, 9],
  flexibleFrom: 6,
  writes: false,
  request: {
    groupId: between(0, ONE_GROUP_UNTIL, string, ''),
    topics: between(0, ONE_GROUP_UNTIL, wanted, null),
    groups: since(
      MANY_GROUPS_FROM,
      arrayOf({
        groupId: string,
        memberId: since(9, nullable(string), null),
        memberEpoch: since(9, int32, -1),
        topics: wanted,
      }),
      [],
    ),
    requireStable: since(7, bool, false),
  },
  response: {
    throttleTimeMs: int32,
    topics: between(0, ONE_GROUP_UNTIL, committed, []),
    errorCode: between(0, ONE_GROUP_UNTIL, int16, 0),
    groups: since(MANY_GROUPS_FROM, arrayOf({ groupId: string, topics: committed, errorCode: optional(int16, 0) }), []),
  },
})
