import { DeleteRecords } from '../protocol/rpc/delete-records.js'
import { WriteTxnMarkers } from '../protocol/rpc/write-txn-markers.js'
import type { BrokerLink } from './broker-link.js'
import { type PartitionAnswer, RequestFailedError } from './cluster.js'
import type { OpenInLog, PartitionOffset } from './consumers.js'
import type { ClusterSession } from './session.js'
import { groupByTopic } from './snapshot.js'
import { answersIn, identified, write } from './write.js'

/** Deletes the records below each offset. @throws RequestFailedError */
export async function deleteRecords(
  session: ClusterSession,
  leader: number,
  offsets: readonly PartitionOffset[],
  timeoutMs: number,
): Promise<PartitionAnswer[]> {
  const topics = [...groupByTopic(offsets)].map(([name, some]) => ({
    name,
    partitions: some.map(({ partition, offset }) => ({ partitionIndex: partition, offset: BigInt(offset) })),
  }))
  const { body } = await write(
    session,
    DeleteRecords,
    timeoutMs,
    () => ({ topics, timeoutMs }),
    () => linkTo(session, leader),
  )
  return answersIn(body.topics)
}

/** Sends the marker that `kafka-transactions.sh abort` sends. @throws RequestFailedError */
export async function abortTransaction(
  session: ClusterSession,
  { topic, partition, broker, producerId, producerEpoch, coordinatorEpoch }: OpenInLog,
  timeoutMs: number,
): Promise<PartitionAnswer[]> {
  const marker = {
    producerId: BigInt(producerId),
    producerEpoch,
    transactionResult: false,
    topics: [{ name: topic, partitionIndexes: [partition] }],
    coordinatorEpoch: coordinatorEpoch ?? 0,
  }
  const { body } = await write(
    session,
    WriteTxnMarkers,
    timeoutMs,
    () => ({ markers: [marker] }),
    () => linkTo(session, broker),
  )
  return answersIn(body.markers.flatMap(({ topics }) => topics))
}

export async function linkTo(session: ClusterSession, broker: number): Promise<BrokerLink> {
  const link = session.connections.link(broker)
  if (link !== null) return identified(session, broker, link)
  throw new RequestFailedError(`the address of broker ${broker} is not known`, false, 'connection', true)
}
