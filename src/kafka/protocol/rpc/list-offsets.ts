import { rpc } from '../schema/rpc.js'
import { arrayOf, int8, int16, int32, int64, since, string } from '../schema/types.js'

/** Special timestamps. With replica id -2 they are answered from that broker's local log, leader or not (measured). */
export const LATEST_TIMESTAMP = -1n
export const EARLIEST_TIMESTAMP = -2n
/**
 * The broker reads segments for this, and an I/O error takes the whole log directory offline. So it is sent only when
 * the operator asks for times.
 */
export const MAX_TIMESTAMP = -3n
/** The first offset on the broker's own disk, with tiered storage (KIP-405); from version 8. */
export const EARLIEST_LOCAL_TIMESTAMP = -4n
/** Asks a broker for its own log, as a debugging consumer (Kafka: FetchRequest.DEBUGGING_CONSUMER_ID). */
export const DEBUGGING_REPLICA_ID = -2
/** Asks as a client does, which only the partition's leader answers (Kafka: ListOffsetsRequest.CONSUMER_REPLICA_ID). */
export const CONSUMER_REPLICA_ID = -1

export const ListOffsets = rpc({
  name: 'ListOffsets',
  apiKey: 2,
  versions: [1, 11],
  flexibleFrom: 6,
  writes: false,
  request: {
    replicaId: int32,
    isolationLevel: since(2, int8, 0),
    topics: arrayOf({
      name: string,
      partitions: arrayOf({ partitionIndex: int32, currentLeaderEpoch: since(4, int32, -1), timestamp: int64 }),
    }),
    timeoutMs: since(10, int32, 0),
  },
  response: {
    throttleTimeMs: since(2, int32, 0),
    topics: arrayOf({
      name: string,
      partitions: arrayOf({
        partitionIndex: int32,
        errorCode: int16,
        timestamp: since(1, int64, -1n),
        offset: since(1, int64, -1n),
        /**
         * For the latest offset this is the partition's current epoch, not the last record's (measured), so it is not
         * used. For the earliest offset it is the first epoch of the log's history, or -1 if that epoch starts above
         * the log start offset (UnifiedLog.fetchOffsetByTimestamp; measured on 3.9.2, 4.0.2 and 4.4.0).
         */
        leaderEpoch: since(4, int32, -1),
      }),
    }),
  },
})
