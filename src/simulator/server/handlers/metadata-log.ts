import { ErrorCode } from '../../../kafka/protocol/error-codes.js'
import { METADATA_TOPIC } from '../../../kafka/protocol/rpc/describe-quorum.js'
import { FetchMetadataLog, METADATA_TOPIC_ID } from '../../../kafka/protocol/rpc/fetch.js'
import { FetchSnapshot } from '../../../kafka/protocol/rpc/fetch-snapshot.js'
import { batchesOf, EPOCH, snapshotBytes } from '../../model/metadata-batches.js'
import type { MetadataLog } from '../../model/metadata-log.js'
import { api, type RequestContext } from './api.js'

const BATCHES_PER_FETCH = 20

/** Only the active controller serves its log, and only to a client that names its epoch. */
function leaderError({ cluster, broker }: RequestContext, epoch: number): number {
  const { leader, leaderEpoch } = cluster.quorum
  if (epoch !== leaderEpoch) return epoch < leaderEpoch ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH
  return leader === broker.id ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER
}

export const fetchMetadataLog = api({
  rpc: FetchMetadataLog,
  needs: { cluster: 'CLUSTER_ACTION' },
  handle({ clusterId, topics }, context) {
    const { metadataLog: log, quorum } = context.cluster
    const wanted = topics[0]?.partitions[0]
    if (clusterId !== null && clusterId !== context.cluster.clusterId) return noLog(ErrorCode.INCONSISTENT_CLUSTER_ID)
    if (wanted === undefined || topics[0]?.topicId !== METADATA_TOPIC_ID) return noLog(ErrorCode.INVALID_REQUEST)
    const errorCode = leaderError(context, wanted.currentLeaderEpoch)
    const offset = Number(wanted.fetchOffset)
    const isServed = errorCode === ErrorCode.NONE
    const partition = {
      partitionIndex: 0,
      errorCode,
      highWatermark: isServed ? BigInt(log.end) : -1n,
      logStartOffset: BigInt(log.start),
      currentLeader: { leaderId: quorum.leader, leaderEpoch: quorum.leaderEpoch },
      ...(isServed && offset < log.start ? { snapshotId: { endOffset: BigInt(log.start), epoch: EPOCH } } : {}),
      ...(isServed && offset > log.end ? { divergingEpoch: { epoch: EPOCH, endOffset: BigInt(log.end) } } : {}),
      abortedTransactions: null,
      records: isServed && offset >= log.start ? logBatches(log, offset) : null,
    }
    return { throttleTimeMs: 0, responses: [{ topicId: METADATA_TOPIC_ID, partitions: [partition] }] }
  },
  refuse: (_request, { code }) => noLog(code),
})

function noLog(errorCode: number): { throttleTimeMs: number; errorCode: number; responses: [] } {
  return { throttleTimeMs: 0, errorCode, responses: [] }
}

export const fetchSnapshot = api({
  rpc: FetchSnapshot,
  needs: { cluster: 'CLUSTER_ACTION' },
  handle({ topics, maxBytes }, context) {
    const log = context.cluster.metadataLog
    const wanted = topics[0]?.partitions[0]
    if (wanted === undefined) return { throttleTimeMs: 0, errorCode: ErrorCode.INVALID_REQUEST, topics: [] }
    const { snapshotId, position } = wanted
    const isKept = Number(snapshotId.endOffset) === log.start && snapshotId.epoch === EPOCH
    const errorCode = leaderError(context, wanted.currentLeaderEpoch) || (isKept ? 0 : ErrorCode.SNAPSHOT_NOT_FOUND)
    const bytes = errorCode === ErrorCode.NONE ? snapshotBytes(log) : Buffer.alloc(0)
    const unalignedRecords = bytes.subarray(Number(position), Number(position) + maxBytes)
    const partition = { index: 0, errorCode, snapshotId, size: BigInt(bytes.length), position, unalignedRecords }
    return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, topics: [{ name: METADATA_TOPIC, partitions: [partition] }] }
  },
  refuse: (_request, { code }) => ({ throttleTimeMs: 0, errorCode: code, topics: [] }),
})

function logBatches(log: MetadataLog, offset: number): Buffer {
  const batches: Buffer[] = []
  for (const batch of batchesOf(log.read(offset).log, offset)) if (batches.push(batch) === BATCHES_PER_FETCH) break
  return Buffer.concat(batches)
}
