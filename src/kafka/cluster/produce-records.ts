import { ErrorCode, errorName, isRetriable } from '../protocol/error-codes.js'
import { InitProducerId } from '../protocol/rpc/init-producer-id.js'
import { Produce } from '../protocol/rpc/produce.js'
import type { BrokerLink } from './broker-link.js'
import { RequestFailedError } from './cluster.js'
import type { ProduceAnswer } from './records.js'
import type { ClusterSession } from './session.js'
import type { TopicPartition } from './snapshot.js'
import { refuseTopLevelError, write } from './write.js'

const ALL_IN_SYNC = -1

/** @throws RequestFailedError */
export async function newProducerId(
  session: ClusterSession,
  timeoutMs: number,
): Promise<{ id: bigint; epoch: number }> {
  const { version, body } = await write(session, InitProducerId, timeoutMs, () => ({
    transactionalId: null,
    // Of transactions, which there are none of; brokers want a positive number.
    transactionTimeoutMs: 60_000,
  }))
  if (body.errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
    // Write on any one topic is enough for an id (KIP-679).
    const needed = 'producing needs Write on the topics, and this user has it on none'
    throw new RequestFailedError(needed, true, 'errorCode', false, errorName(body.errorCode))
  }
  refuseTopLevelError(`InitProducerId ${version}`, body.errorCode, null)
  return { id: body.producerId, epoch: body.producerEpoch }
}

/** @param linkTo the leader's @throws RequestFailedError */
export async function produceBatch(
  session: ClusterSession,
  linkTo: () => Promise<BrokerLink>,
  { topic, partition }: TopicPartition,
  batch: Buffer,
  timeoutMs: number,
): Promise<ProduceAnswer> {
  const { body } = await write(
    session,
    Produce,
    timeoutMs,
    () => ({
      acks: ALL_IN_SYNC,
      timeoutMs,
      topicData: [{ name: topic, partitionData: [{ index: partition, records: batch }] }],
    }),
    linkTo,
  )
  const answer = body.responses
    .find(({ name }) => name === topic)
    ?.partitionResponses.find(({ index }) => index === partition)
  if (answer === undefined) {
    throw new RequestFailedError('the broker left the partition out of its answer to Produce', true, 'malformed', true)
  }
  const { errorCode: code } = answer
  if (code === ErrorCode.NONE) return { kind: 'stored', baseOffset: Number(answer.baseOffset) }
  if (code === ErrorCode.DUPLICATE_SEQUENCE_NUMBER) return { kind: 'duplicate' }
  const name = errorName(code)
  const reasons = [answer.errorMessage, answer.recordErrors[0]?.batchIndexErrorMessage]
  const text = reasons.filter((reason) => reason != null).join(': ')
  return { kind: 'refused', code, name, text: text === '' ? name : text, retriable: isRetriable(code) }
}
