import { rpc } from '../schema/rpc.js'
import {
  array,
  arrayOf,
  bytes,
  int8,
  int16,
  int32,
  int64,
  nullable,
  optional,
  since,
  string,
  struct,
  tagged,
  uuid,
} from '../schema/types.js'

/**
 * Asks a broker for the records of its own log up to the log end, leader or not (Kafka: FetchRequest.FUTURE_LOCAL_REPLICA_ID; measured on 2.8.2 to
 * 4.4.0). With -2, and as a consumer with -1, a fetch ends at the high watermark.
 */
export const LOCAL_LOG_REPLICA_ID = -3

const wantedPartitions = arrayOf({
  partition: int32,
  currentLeaderEpoch: optional(int32, -1),
  fetchOffset: int64,
  lastFetchedEpoch: since(12, int32, -1),
  logStartOffset: optional(int64, -1n),
  partitionMaxBytes: int32,
})

const fetchedPartitions = arrayOf({
  partitionIndex: int32,
  errorCode: int16,
  highWatermark: int64,
  lastStableOffset: optional(int64, -1n),
  logStartOffset: optional(int64, -1n),
  /** The largest epoch <= lastFetchedEpoch that this log has, and where it ends in this log. Epoch -1: not reported. */
  divergingEpoch: tagged(0, 12, struct({ epoch: optional(int32, -1), endOffset: optional(int64, -1n) }), {
    epoch: -1,
    endOffset: -1n,
  }),
  currentLeader: tagged(1, 12, struct({ leaderId: optional(int32, -1), leaderEpoch: optional(int32, -1) }), {
    leaderId: -1,
    leaderEpoch: -1,
  }),
  snapshotId: tagged(2, 12, struct({ endOffset: optional(int64, -1n), epoch: optional(int32, -1) }), {
    endOffset: -1n,
    epoch: -1,
  }),
  abortedTransactions: nullable(arrayOf({ producerId: int64, firstOffset: int64 }), 4),
  preferredReadReplica: optional(int32, -1),
  records: nullable(bytes),
})

/** The Fetch for reading records. Brokers before 2.7 lack version 12, and version 13 names topics by id. */
export const FetchRecords = rpc({
  name: 'Fetch',
  apiKey: 1,
  versions: [11, 12],
  flexibleFrom: 12,
  writes: false,
  request: {
    clusterId: tagged(0, 12, nullable(string, 12), null),
    replicaId: optional(int32, -1),
    maxWaitMs: int32,
    minBytes: int32,
    maxBytes: optional(int32, 0x7fffffff),
    isolationLevel: optional(int8, 0),
    sessionId: optional(int32, 0),
    sessionEpoch: optional(int32, -1),
    topics: arrayOf({
      topic: string,
      partitions: wantedPartitions,
    }),
    forgottenTopicsData: optional(arrayOf({ topic: string, partitions: array(int32) }), []),
    rackId: optional(string, ''),
  },
  response: {
    throttleTimeMs: int32,
    errorCode: optional(int16, 0),
    sessionId: optional(int32, 0),
    responses: arrayOf({
      topic: string,
      partitions: fetchedPartitions,
    }),
  },
})

/** The Fetch for reading leader epochs. Version 12 is the first that reports the diverging epoch (KIP-595). */
export const Fetch = rpc({ ...FetchRecords, versions: [12, 12] })

/** The fixed topic id of the metadata log. */
export const METADATA_TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ'

/**
 * The Fetch for the metadata log. A controller answers version 12 with error 42. It does not register replica id -1 as
 * an observer.
 */
export const FetchMetadataLog = rpc({
  ...FetchRecords,
  versions: [13, 13],
  request: {
    ...FetchRecords.request,
    topics: arrayOf({ topicId: uuid, partitions: wantedPartitions }),
    forgottenTopicsData: optional(arrayOf({ topicId: uuid, partitions: array(int32) }), []),
  },
  response: { ...FetchRecords.response, responses: arrayOf({ topicId: uuid, partitions: fetchedPartitions }) },
})
