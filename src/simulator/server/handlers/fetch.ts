import { ErrorCode } from '../../../kafka/protocol/error-codes.js'
import { FetchRecords, LOCAL_LOG_REPLICA_ID } from '../../../kafka/protocol/rpc/fetch.js'
import { endOfEpoch } from '../../model/replica-log.js'
import { storedBatches } from '../../model/stored-batches.js'
import { api, type RequestContext } from './api.js'
import { epochError, type LocalReplica, localReplica } from './local-replica.js'
import { spoiltBatches } from './spoilt-batches.js'

interface FetchedPartition {
  readonly partitionIndex: number
  readonly errorCode: number
  readonly highWatermark: bigint
  readonly lastStableOffset: bigint
  readonly logStartOffset: bigint
  readonly divergingEpoch: { readonly epoch: number; readonly endOffset: bigint }
  readonly abortedTransactions: null
  readonly records: Buffer
}

const NO_RECORDS = Buffer.alloc(0)
const NOT_DIVERGING = { epoch: -1, endOffset: -1n }

function fetchError(partitionIndex: number, errorCode: number): FetchedPartition {
  return {
    partitionIndex,
    errorCode,
    highWatermark: -1n,
    lastStableOffset: -1n,
    logStartOffset: -1n,
    divergingEpoch: NOT_DIVERGING,
    abortedTransactions: null,
    records: NO_RECORDS,
  }
}

/** The bytes that the response may still take. */
interface ByteBudget {
  bytes: number
  /** True until a partition has returned records. The first batch is sent whole, even if it exceeds the limit. */
  isUnused: boolean
}

/** Behaviour of Partition.fetchRecords, 4.4.0, and docs/contributing/kafka.md. */
function fetchPartition(
  context: RequestContext,
  replicaId: number,
  topic: string,
  asked: {
    readonly partition: number
    readonly currentLeaderEpoch: number
    readonly fetchOffset: bigint
    readonly lastFetchedEpoch: number
    readonly partitionMaxBytes: number
  },
  budget: ByteBudget,
): FetchedPartition {
  const found = localReplica(context, context.cluster.partition(topic, asked.partition))
  if (typeof found === 'number') return fetchError(asked.partition, found)
  const { partition, log } = found
  const epoch = epochError(partition, asked.currentLeaderEpoch)
  if (epoch !== ErrorCode.NONE) return fetchError(asked.partition, epoch)
  // Followers fetch from the leader alone; consumers from any replica (KIP-392).
  if (replicaId >= 0 && partition.registration.current.leader !== context.broker.id) {
    return fetchError(asked.partition, ErrorCode.NOT_LEADER_OR_FOLLOWER)
  }
  let divergingEpoch = NOT_DIVERGING
  if (asked.lastFetchedEpoch >= 0) {
    const end = endOfEpoch(log, asked.lastFetchedEpoch)
    if (end === null || asked.fetchOffset < BigInt(log.logStartOffset)) {
      return fetchError(asked.partition, ErrorCode.OFFSET_OUT_OF_RANGE)
    }
    if (end.epoch < asked.lastFetchedEpoch || BigInt(end.endOffset) < asked.fetchOffset) {
      divergingEpoch = { epoch: end.epoch, endOffset: BigInt(end.endOffset) }
    }
  }
  const outside = asked.fetchOffset < BigInt(log.logStartOffset) || asked.fetchOffset > BigInt(log.logEndOffset)
  if (divergingEpoch === NOT_DIVERGING && outside) return fetchError(asked.partition, ErrorCode.OFFSET_OUT_OF_RANGE)
  return {
    partitionIndex: asked.partition,
    errorCode: ErrorCode.NONE,
    highWatermark: BigInt(log.highWatermark),
    lastStableOffset: BigInt(log.highWatermark),
    logStartOffset: BigInt(log.logStartOffset),
    divergingEpoch,
    abortedTransactions: null,
    records:
      divergingEpoch === NOT_DIVERGING
        ? fetchedRecords(context, found, replicaId, Number(asked.fetchOffset), asked.partitionMaxBytes, budget)
        : NO_RECORDS,
  }
}

/**
 * Followers and LOCAL_LOG_REPLICA_ID read up to the log end. All other clients read up to the high watermark (measured
 * on 3.3.2 to 4.4.0).
 */
function fetchedRecords(
  context: RequestContext,
  { partition, log }: LocalReplica,
  replicaId: number,
  offset: number,
  maxBytes: number,
  budget: ByteBudget,
): Buffer {
  const toLogEnd = replicaId >= 0 || replicaId === LOCAL_LOG_REPLICA_ID
  const end = toLogEnd ? log.logEndOffset : Math.min(log.highWatermark, log.logEndOffset)
  const limit = Math.min(maxBytes, budget.bytes)
  const batches: Buffer[] = []
  let size = 0
  for (const batch of storedBatches(partition, log, offset, end)) {
    if (size === 0 && batch.length > limit && !budget.isUnused) break
    batches.push(batch)
    size += batch.length
    if (size >= limit) break
  }
  const [first] = batches
  if (first === undefined) return NO_RECORDS
  // The size limit may cut the last batch short, but never the first.
  const answered = Math.min(size, Math.max(limit, first.length))
  budget.isUnused = false
  budget.bytes = Math.max(0, budget.bytes - answered)
  const fault = context.recordsFault(partition.topic.name, partition.index)
  return (fault === null ? Buffer.concat(batches) : spoiltBatches(batches, fault)).subarray(0, answered)
}

export const fetch = api({
  rpc: FetchRecords,
  // Only a consumer's permission is checked, because no real follower fetches from the simulator.
  needs: { topic: 'READ' },
  handle(request, context) {
    if (request.sessionId !== 0) {
      return { throttleTimeMs: 0, errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND, sessionId: 0, responses: [] }
    }
    const budget: ByteBudget = { bytes: request.maxBytes, isUnused: true }
    const responses = request.topics.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map((asked) => {
        const fault = context.faultFor(topic, asked.partition)
        return fault === ErrorCode.NONE
          ? fetchPartition(context, request.replicaId, topic, asked, budget)
          : fetchError(asked.partition, fault)
      }),
    }))
    const settled = responses.some(({ partitions }) =>
      partitions.some(
        ({ errorCode, divergingEpoch, records }) =>
          errorCode !== ErrorCode.NONE || divergingEpoch.epoch !== -1 || records.length > 0,
      ),
    )
    // With nothing to return, a broker waits for records until the request's maxWaitMs.
    if (!settled && request.minBytes > 0) context.holdMs = request.maxWaitMs
    return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, sessionId: 0, responses }
  },
  refuse: (request, { code }) => ({
    throttleTimeMs: 0,
    errorCode: code,
    responses: request.topics.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map(({ partition }) => fetchError(partition, code)),
    })),
  }),
  // FetchContext.getThrottledResponse: no partitions (measured on 4.4.0).
  throttled: () => ({ throttleTimeMs: 0, errorCode: ErrorCode.NONE, sessionId: 0, responses: [] }),
  named: (request) =>
    request.topics.flatMap(({ topic, partitions }) => partitions.map(({ partition }) => ({ topic, partition }))),
})
