import { batchedBy } from '../../lib/batched.js'
import { ErrorCode, errorName, isRetriable } from '../protocol/error-codes.js'
import { Produce } from '../protocol/rpc/produce.js'
import type { ResponseOf } from '../protocol/schema/rpc.js'
import { AT } from '../records/layout.js'
import type { BrokerLink } from './broker-link.js'
import { RequestFailedError } from './cluster.js'
import type { ClusterRecords, ProduceAnswer } from './records.js'
import type { ClusterSession } from './session.js'
import { groupByTopic, type TopicPartition } from './snapshot.js'
import { write } from './write.js'

const ALL_IN_SYNC = -1
/**
 * Maximum bytes of batches per request, unless one batch is larger. Brokers accept 100 MiB (socket.request.max.bytes).
 */
const REQUEST_BYTES = 4 * 1024 * 1024

interface Appending extends TopicPartition {
  readonly batch: Buffer
  readonly timeoutMs: number
}

/**
 * Implements `ClusterRecords.produce`. A broker answers one request of a connection at a time, so the batches that are
 * waiting for it share the next request.
 */
export function producing(
  session: ClusterSession,
  linkTo: (leader: number) => Promise<BrokerLink>,
): ClusterRecords['produce'] {
  const send = async (leader: number, all: readonly Appending[]): Promise<ResponseOf<typeof Produce>[]> => {
    const timeoutMs = Math.max(...all.map((one) => one.timeoutMs))
    const topicData = [...groupByTopic(all)].map(([name, some]) => ({
      name,
      partitionData: some.map(({ partition, batch }) => ({ index: partition, records: batch })),
    }))
    const { body } = await write(
      session,
      Produce,
      timeoutMs,
      () => ({ acks: ALL_IN_SYNC, timeoutMs, topicData }),
      () => linkTo(leader),
    )
    return all.map(() => body)
  }
  // If a request has two batches for one partition, the broker stores only one, and its answer would count for both.
  const fits = (all: readonly Appending[], next: Appending): boolean =>
    all.every(({ topic, partition }) => partition !== next.partition || topic !== next.topic) &&
    all.reduce((sum, { batch }) => sum + batch.length, next.batch.length) <= REQUEST_BYTES
  const append = batchedBy(send, { fits })
  return async (leader, { topic, partition }, batch, timeoutMs) =>
    answerIn(await append(leader, { topic, partition, batch, timeoutMs }), { topic, partition }, batch)
}

/** @throws RequestFailedError */
function answerIn(
  body: ResponseOf<typeof Produce> | undefined,
  { topic, partition }: TopicPartition,
  batch: Buffer,
): ProduceAnswer {
  const answer = body?.responses
    .find(({ name }) => name === topic)
    ?.partitionResponses.find(({ index }) => index === partition)
  if (answer === undefined) {
    throw new RequestFailedError('the broker left the partition out of its answer to Produce', true, 'malformed', true)
  }
  const { errorCode: code } = answer
  if (code === ErrorCode.NONE) {
    // For a duplicate batch, the leader reports the batch's own timestamp as the append time (UnifiedLog.append).
    const isRepeated = answer.logAppendTimeMs >= 0n && answer.logAppendTimeMs === batch.readBigInt64BE(AT.maxTimestamp)
    return { kind: 'stored', baseOffset: Number(answer.baseOffset), ...(isRepeated && { isRepeated }) }
  }
  if (code === ErrorCode.DUPLICATE_SEQUENCE_NUMBER) return { kind: 'duplicate' }
  const name = errorName(code)
  const reasons = [answer.errorMessage, answer.recordErrors[0]?.batchIndexErrorMessage]
  const text = reasons.filter((reason) => reason != null).join(': ')
  return { kind: 'refused', code, name, text: text === '' ? name : text, retriable: isRetriable(code) }
}
