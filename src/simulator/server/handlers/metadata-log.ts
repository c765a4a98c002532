import { ErrorCode } from '../../../kafka/protocol/error-codes.js'
import { encodeMetadataRecord, snapshotHeader } from '../../../kafka/protocol/metadata-log/record-frame.js'
import type { MetadataRecord } from '../../../kafka/protocol/metadata-log/record-schemas.js'
import { METADATA_TOPIC } from '../../../kafka/protocol/rpc/describe-quorum.js'
import { FetchMetadataLog, METADATA_TOPIC_ID } from '../../../kafka/protocol/rpc/fetch.js'
import { FetchSnapshot } from '../../../kafka/protocol/rpc/fetch-snapshot.js'
import type { KafkaRecord } from '../../../kafka/records/batch.js'
import { encodeBatch } from '../../../kafka/records/encode-batch.js'
import type { MetadataLog } from '../../model/metadata-log.js'
import { api, type RequestContext } from './api.js'

/** The epoch of every batch and snapshot: simulated controllers never write diverging logs. */
const EPOCH = 1
const RECORDS_PER_BATCH = 1_000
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

/** Records of one moment share a batch, as a batch has one time of appending. */
function* batchesOf(entries: Iterable<{ at: number; record: MetadataRecord }>, firstOffset: number): Generator<Buffer> {
  let records: KafkaRecord[] = []
  let offset = firstOffset
  for (const { at, record } of entries) {
    const timestamp = Math.floor(at)
    if (records.length === RECORDS_PER_BATCH || (records[0] !== undefined && records[0].timestamp !== timestamp)) {
      yield encodeBatch({ records, leaderEpoch: EPOCH })
      records = []
    }
    records.push({ offset: offset++, timestamp, key: null, value: encodeMetadataRecord(record), headers: [] })
  }
  if (records.length > 0) yield encodeBatch({ records, leaderEpoch: EPOCH })
}

function logBatches(log: MetadataLog, offset: number): Buffer {
  const batches: Buffer[] = []
  for (const batch of batchesOf(log.read(offset).log, offset)) if (batches.push(batch) === BATCHES_PER_FETCH) break
  return Buffer.concat(batches)
}

const encoded = new WeakMap<MetadataLog, { readonly endOffset: number; readonly bytes: Buffer }>()

function snapshotBytes(log: MetadataLog): Buffer {
  const known = encoded.get(log)
  if (known?.endOffset === log.start) return known.bytes
  const { at, records } = log.read().snapshot
  function* entries(): Generator<{ at: number; record: MetadataRecord }> {
    for (const record of records) yield { at, record }
  }
  const header = { offset: 0, timestamp: Math.floor(at), ...snapshotHeader(Math.floor(at)), headers: [] }
  const bytes = Buffer.concat([
    encodeBatch({ records: [header], leaderEpoch: EPOCH, isControl: true }),
    ...batchesOf(entries(), 1),
  ])
  encoded.set(log, { endOffset: log.start, bytes })
  return bytes
}
