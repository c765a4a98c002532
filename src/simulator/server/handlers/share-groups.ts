import { ErrorCode } from '../../../kafka/protocol/error-codes.js'
import { DescribeShareGroupOffsets } from '../../../kafka/protocol/rpc/describe-share-group-offsets.js'
import type { RequestOf, ResponseInput } from '../../../kafka/protocol/schema/rpc.js'
import { ZERO_UUID } from '../../../kafka/protocol/schema/types.js'
import { api, type RequestContext } from './api.js'
import { coordinates } from './coordinator.js'

type GroupAsked = RequestOf<typeof DescribeShareGroupOffsets>['groups'][number]
type GroupAnswer = ResponseInput<typeof DescribeShareGroupOffsets>['groups'][number]

export const describeShareGroupOffsets = api({
  rpc: DescribeShareGroupOffsets,
  handle: ({ groups }, context) => ({ throttleTimeMs: 0, groups: groups.map((group) => startOffsets(group, context)) }),
  refuse: ({ groups }, { code }) => ({
    throttleTimeMs: 0,
    groups: groups.map(({ groupId }) => ({ groupId, topics: [], errorCode: code })),
  }),
})

function startOffsets({ groupId, topics: asked }: GroupAsked, context: RequestContext): GroupAnswer {
  const refusal = (errorCode: number): GroupAnswer => ({ groupId, topics: [], errorCode })
  const group = context.cluster.groups.get(groupId)
  if (group?.refused === true) return refusal(ErrorCode.GROUP_AUTHORIZATION_FAILED)
  if (!coordinates(context, '__consumer_offsets', groupId)) return refusal(ErrorCode.NOT_COORDINATOR)
  const stored = Map.groupBy(group?.type === 'share' ? group.offsets : [], ({ topic }) => topic)
  const wanted =
    asked ??
    [...stored].map(([topicName, offsets]) => ({ topicName, partitions: offsets.map(({ partition }) => partition) }))
  const topics = wanted.map(({ topicName, partitions }) => {
    const topic = context.cluster.topics.get(topicName)
    return {
      topicName,
      topicId: topic?.id ?? ZERO_UUID,
      partitions: partitions.map((partitionIndex) => {
        const position = stored.get(topicName)?.find(({ partition }) => partition === partitionIndex)
        const answer = { partitionIndex, startOffset: -1n, leaderEpoch: 0, errorCode: ErrorCode.NONE }
        if (position === undefined) return answer
        const partition = topic?.partitions[partitionIndex]
        const leader = partition?.registration.current.leader ?? -1
        const end = leader < 0 ? undefined : partition?.log(leader)?.logEndOffset
        // Kafka 4.4.0 needs the leader for the lag, and without one reports no start offset either.
        if (end === undefined) return { ...answer, startOffset: 0n, errorCode: ErrorCode.LEADER_NOT_AVAILABLE }
        const { offset, startOffset = offset } = position
        return { ...answer, startOffset: BigInt(startOffset), lag: BigInt(end - offset) }
      }),
    }
  })
  return { groupId, topics, errorCode: ErrorCode.NONE }
}
