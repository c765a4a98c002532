import { ErrorCode, errorName, isRetriable } from '../protocol/error-codes.js'
import { FetchRecords, LOCAL_LOG_REPLICA_ID } from '../protocol/rpc/fetch.js'
import { CONSUMER_REPLICA_ID, EARLIEST_LOCAL_TIMESTAMP } from '../protocol/rpc/list-offsets.js'
import type { BrokerLink } from './broker-link.js'
import { listOffsets } from './list-offsets.js'
import { PartitionMap } from './partition-map.js'
import type { FetchedRecords, FetchLimits, WantedRecords } from './records.js'
import { groupByTopic, partitionName, topicPartitionOf } from './snapshot.js'

const NO_RECORDS = Buffer.alloc(0)

/** Before Kafka 3.8, the request's maximum wait also limits a read from tiered storage. */
const REMOTE_WAIT_MS = 5_000

/**
 * Fetches record batches from one broker's own logs, leader or not, even above the high watermark. Offsets that are
 * only in tiered storage are fetched again as a consumer. A partition that had no room in the response is missing from
 * the result, and the caller must ask for it again. @throws TransportError
 */
export async function fetchRecords(
  link: BrokerLink,
  wanted: readonly WantedRecords[],
  limits: FetchLimits,
): Promise<FetchedRecords[]> {
  const fetched = await fetchAs(LOCAL_LOG_REPLICA_ID, link, wanted, limits)
  const isMoved = (answer: FetchedRecords): boolean =>
    answer.kind === 'error' && answer.code === ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE
  const moved = new Set(fetched.filter(isMoved).map(partitionName))
  const first = wanted.find((log) => moved.has(partitionName(log)))
  if (first === undefined) return fetched
  // A broker reads tiered storage for one partition per request. The others count as having found no room.
  return [await fetchRemote(link, first, limits), ...fetched.filter((answer) => !isMoved(answer))]
}

/** A broker reads tiered storage only for consumers. If that fails, the answer says where its local log starts. */
async function fetchRemote(link: BrokerLink, wanted: WantedRecords, limits: FetchLimits): Promise<FetchedRecords> {
  const [answer] = await fetchAs(CONSUMER_REPLICA_ID, link, [wanted], limits)
  if (answer?.kind === 'throttled' || (answer?.kind === 'records' && answer.bytes.length > 0)) return answer
  let failure: FetchedRecords = { ...topicPartitionOf(wanted), ...errorOf(ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE) }
  await listOffsets(
    link,
    [wanted],
    EARLIEST_LOCAL_TIMESTAMP,
    () => limits.timeoutMs,
    ({ errorCode, offset }) => {
      if (errorCode !== ErrorCode.NONE || offset <= wanted.offset) return
      failure = { ...topicPartitionOf(wanted), kind: 'remote', localStartOffset: Number(offset) }
    },
  )
  return failure
}

async function fetchAs(
  replicaId: number,
  link: BrokerLink,
  wanted: readonly WantedRecords[],
  { maxBytes, maxBytesPerPartition = maxBytes, waitMs = 0, timeoutMs }: FetchLimits,
): Promise<FetchedRecords[]> {
  if (wanted.length === 0) return []
  const topics = [...groupByTopic(wanted)].map(([topic, group]) => ({
    topic,
    partitions: group.map(({ partition, offset }) => ({
      partition,
      fetchOffset: BigInt(offset),
      partitionMaxBytes: maxBytesPerPartition,
    })),
  }))
  await link.patientConnection(timeoutMs)
  const maxWaitMs = Math.min(replicaId === CONSUMER_REPLICA_ID ? REMOTE_WAIT_MS : waitMs, Math.floor(timeoutMs / 2))
  const { body, throttleTimeMs } = await link.request(
    FetchRecords,
    { replicaId, maxWaitMs, minBytes: waitMs === 0 ? 0 : 1, maxBytes, topics },
    { timeoutMs },
  )
  if (body.errorCode !== ErrorCode.NONE)
    return wanted.map((one) => ({ ...topicPartitionOf(one), ...errorOf(body.errorCode) }))
  // Over its quota a client gets an answer without partitions (FetchContext.getThrottledResponse; measured on 4.4.0).
  if (throttleTimeMs > 0 && body.responses.every(({ partitions }) => partitions.length === 0)) {
    return wanted.map((one) => ({ ...topicPartitionOf(one), kind: 'throttled', pauseMs: throttleTimeMs }))
  }
  const asked = new PartitionMap<true>()
  for (const one of wanted) asked.set(one, true)
  const fetched: FetchedRecords[] = []
  let isRoomUsed = false
  for (const { topic, partitions } of body.responses) {
    for (const { partitionIndex: partition, errorCode, records } of partitions) {
      const place = { topic, partition }
      // Accept each requested partition once, and ignore anything else in the response.
      if (!asked.delete(place)) continue
      if (errorCode !== ErrorCode.NONE) {
        fetched.push({ ...place, ...errorOf(errorCode) })
        continue
      }
      const bytes = records ?? NO_RECORDS
      // After a partition with records, an empty one may only mean that its next batch did not fit into the response
      // (ReplicaManager.readFromLog). It must not be taken for the log end.
      if (bytes.length === 0 && isRoomUsed) continue
      if (bytes.length > 0) isRoomUsed = true
      fetched.push({ ...place, kind: 'records', bytes })
    }
  }
  return fetched
}

function errorOf(code: number) {
  if (code === ErrorCode.OFFSET_OUT_OF_RANGE) return { kind: 'outOfRange' } as const
  return { kind: 'error', code, text: errorName(code), retriable: isRetriable(code) } as const
}
