import { ErrorCode } from '../../../kafka/protocol/error-codes.js'
import { ListGroups } from '../../../kafka/protocol/rpc/list-groups.js'
import { OffsetCommit } from '../../../kafka/protocol/rpc/offset-commit.js'
import { MANY_GROUPS_FROM, OffsetFetch } from '../../../kafka/protocol/rpc/offset-fetch.js'
import type { RequestOf } from '../../../kafka/protocol/schema/rpc.js'
import { api, type RequestContext } from './api.js'
import { coordinates } from './coordinator.js'

/** Lists the groups that this broker coordinates. DESCRIBE on the cluster reveals even the refused ones. */
export const listGroups = api({
  rpc: ListGroups,
  handle(_request, context) {
    const { groups, authorizer } = context.cluster
    const all = authorizer.allowsOnCluster('DESCRIBE')
    const own = [...groups.values()].filter(
      ({ id, refused }) => (all || !refused) && coordinates(context, '__consumer_offsets', id),
    )
    return {
      throttleTimeMs: 0,
      errorCode: ErrorCode.NONE,
      groups: own.map(({ id, type = 'classic', active }) => ({
        groupId: id,
        protocolType: type === 'share' ? 'share' : 'consumer',
        groupState: active ? 'Stable' : 'Empty',
        groupType: type,
      })),
    }
  },
  refuse: (_request, { code }) => ({ throttleTimeMs: 0, errorCode: code, groups: [] }),
})

export const offsetFetch = api({
  rpc: OffsetFetch,
  handle(request, context) {
    if (context.version < MANY_GROUPS_FROM) return { throttleTimeMs: 0, ...committedOf(request, context) }
    return { throttleTimeMs: 0, groups: request.groups.map((group) => committedOf(group, context)) }
  },
  refuse: (request, { code }) => ({
    throttleTimeMs: 0,
    errorCode: code,
    groups: request.groups.map(({ groupId }) => refusedGroup(groupId, code)),
  }),
})

type GroupAsked = Pick<RequestOf<typeof OffsetFetch>, 'groupId' | 'topics'>

function committedOf({ groupId, topics: asked }: GroupAsked, context: RequestContext) {
  if (!coordinates(context, '__consumer_offsets', groupId)) return refusedGroup(groupId, ErrorCode.NOT_COORDINATOR)
  const group = context.cluster.groups.get(groupId)
  if (group?.refused === true) return refusedGroup(groupId, ErrorCode.GROUP_AUTHORIZATION_FAILED)
  const committed = Map.groupBy(group?.offsets ?? [], ({ topic }) => topic)
  const names = asked === null ? [...committed.keys()] : asked.map(({ name }) => name)
  const topics = names.map((name) => {
    const known = committed.get(name) ?? []
    const wanted = asked?.find((topic) => topic.name === name)?.partitionIndexes
    return {
      name,
      partitions: (wanted ?? known.map(({ partition }) => partition)).map((partitionIndex) => {
        const found = known.find(({ partition }) => partition === partitionIndex)
        return {
          partitionIndex,
          committedOffset: BigInt(found?.offset ?? -1),
          committedLeaderEpoch: found?.leaderEpoch ?? -1,
          metadata: '',
          errorCode: ErrorCode.NONE,
        }
      }),
    }
  })
  return { groupId, topics, errorCode: ErrorCode.NONE }
}

function refusedGroup(groupId: string, errorCode: number) {
  return { groupId, topics: [], errorCode }
}

/** A commit from outside the group, as an administrator sends it. */
export const offsetCommit = api({
  rpc: OffsetCommit,
  handle(request, context) {
    const { groups, authorizer } = context.cluster
    const group = groups.get(request.groupId) ?? { id: request.groupId, offsets: [] }
    const codeOf = (topic: string): number => {
      if (group.refused) return ErrorCode.GROUP_AUTHORIZATION_FAILED
      if (!authorizer.allowsOnTopic('READ', topic)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED
      if (!coordinates(context, '__consumer_offsets', group.id)) return ErrorCode.NOT_COORDINATOR
      return group.active ? ErrorCode.UNKNOWN_MEMBER_ID : ErrorCode.NONE
    }
    const committed = request.topics
      .filter(({ name }) => codeOf(name) === ErrorCode.NONE)
      .flatMap(({ name: topic, partitions }) =>
        partitions.map(({ partitionIndex: partition, committedOffset }) => ({
          topic,
          partition,
          offset: Number(committedOffset),
        })),
      )
    const kept = group.offsets.filter(
      (old) => !committed.some(({ topic, partition }) => topic === old.topic && partition === old.partition),
    )
    if (committed.length > 0) groups.set(group.id, { ...group, offsets: [...kept, ...committed] })
    return commitAnswer(request, codeOf)
  },
  refuse: (request, { code }) => commitAnswer(request, () => code),
})

function commitAnswer({ topics }: RequestOf<typeof OffsetCommit>, codeOf: (topic: string) => number) {
  return {
    throttleTimeMs: 0,
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: codeOf(name) })),
    })),
  }
}
