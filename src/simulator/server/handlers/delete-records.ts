import { ErrorCode } from '../../../kafka/protocol/error-codes.js'
import { DeleteRecords } from '../../../kafka/protocol/rpc/delete-records.js'
import type { RequestOf } from '../../../kafka/protocol/schema/rpc.js'
import { api, type RequestContext } from './api.js'
import { localReplica } from './local-replica.js'

/** Behaviour of Partition.deleteRecordsOnLeader, 4.4.0. */
export const deleteRecords = api({
  rpc: DeleteRecords,
  needs: { topic: 'DELETE' },
  handle: (request, context) =>
    answer(request, (topic, index, offset) => context.faultFor(topic, index) || remove(context, topic, index, offset)),
  refuse: (request, { code }) => answer(request, () => code),
  named: ({ topics }) =>
    topics.flatMap(({ name, partitions }) => partitions.map((one) => ({ topic: name, partition: one.partitionIndex }))),
})

function remove(context: RequestContext, topic: string, index: number, offset: number): number {
  const found = localReplica(context, context.cluster.partition(topic, index))
  if (typeof found === 'number') return found
  const { partition, log } = found
  if (partition.registration.current.leader !== context.broker.id) return ErrorCode.NOT_LEADER_OR_FOLLOWER
  if (partition.topic.config.get('cleanup.policy') === 'compact') return ErrorCode.POLICY_VIOLATION
  if (offset > log.highWatermark) return ErrorCode.OFFSET_OUT_OF_RANGE
  context.controller.replication.deleteRecords(partition, offset)
  return ErrorCode.NONE
}

function answer(
  { topics }: RequestOf<typeof DeleteRecords>,
  codeOf: (topic: string, index: number, offset: number) => number,
) {
  return {
    throttleTimeMs: 0,
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex, offset }) => {
        const errorCode = codeOf(name, partitionIndex, Number(offset))
        return { partitionIndex, errorCode, lowWatermark: errorCode === ErrorCode.NONE ? offset : -1n }
      }),
    })),
  }
}
