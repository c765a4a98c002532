import { ErrorCode } from '../../../kafka/protocol/error-codes.js'
import { ListGroups } from '../../../kafka/protocol/rpc/list-groups.js'
import { MANY_GROUPS_FROM, OffsetFetch } from '../../../kafka/protocol/rpc/offset-fetch.js'
import type { RequestOf } from '../../../kafka/protocol/schema/rpc.js'
import { groupBy } from '../../../lib/groups.js'
import { api, type RequestContext } from './api.js'
import { coordinates } from './coordinator.js'

/** Groups whose partition of __consumer_offsets this broker leads. With DESCRIBE on the cluster all of them are listed, whatever is refused on the group. */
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
      groups: own.map(({ id, type = 'classic' }) => ({
        groupId: id,
        protocolType: type === 'share' ? 'share' : 'consumer',
        groupState: 'Empty',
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
  const committed = groupBy(group?.offsets ?? [], ({ topic }) => topic)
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
