import { rpc } from '../schema/rpc.js'
import { arrayOf, bytes, int16, int32, int64, nullable, optional, string, struct, tagged } from '../schema/types.js'

const snapshotId = struct({ endOffset: int64, epoch: int32 })

/** KIP-630: a part of a metadata snapshot, from the active controller. A part may end within a batch. */
export const FetchSnapshot = rpc({
  name: 'FetchSnapshot',
  apiKey: 59,
  versions: [0, 0],
  flexibleFrom: 0,
  writes: false,
  request: {
    clusterId: tagged(0, 0, nullable(string), null),
    replicaId: optional(int32, -1),
    maxBytes: int32,
    topics: arrayOf({
      name: string,
      partitions: arrayOf({ partition: int32, currentLeaderEpoch: int32, snapshotId, position: int64 }),
    }),
  },
  response: {
    throttleTimeMs: int32,
    errorCode: int16,
    topics: arrayOf({
      name: string,
      partitions: arrayOf({
        index: int32,
        errorCode: int16,
        snapshotId,
        currentLeader: tagged(0, 0, struct({ leaderId: int32, leaderEpoch: int32 }), { leaderId: 0, leaderEpoch: 0 }),
        size: int64,
        position: int64,
        unalignedRecords: bytes,
      }),
    }),
  },
})
