import { chunks } from '../../lib/groups.js'
import { count, counted } from '../../lib/text/wording.js'
import { errorName } from '../protocol/error-codes.js'
import { ListGroups } from '../protocol/rpc/list-groups.js'
import { MANY_GROUPS_FROM, OffsetFetch } from '../protocol/rpc/offset-fetch.js'
import type { RequestInput, ResponseOf } from '../protocol/schema/rpc.js'
import type { BrokerLink } from './broker-link.js'
import type { CommittedOffset, GroupOffsetsRead, ShareOffset } from './consumers.js'
import { type CoordinatorReading, onceLoaded, readCoordinators, refusedGroupsText } from './coordinators.js'
import { BEYOND_EVERY_LOG } from './log-reading.js'
import { offsetFromWire } from './offset.js'
import { PartitionMap } from './partition-map.js'
import { readClusterOperations } from './read-permissions.js'
import { fetchShareOffsets } from './read-share-offsets.js'
import type { ClusterSession } from './session.js'
import { byTopicPartition, groupByTopic, type TopicPartition } from './snapshot.js'

/** Groups in one request: each answer brings all that they have committed. */
const GROUPS_PER_REQUEST = 100
/** Of more partitions a group's offsets are asked for as a whole: naming them for each group would be longer than the answers. */
const NAMED_PARTITIONS = 100
/** Most groups whose offsets are read: 10,000 take some 100 requests. */
export const MAXIMUM_GROUPS = 10_000

/**
 * What consumer groups have committed for these partitions: one ListGroups to each coordinator, then one OffsetFetch for 100 groups, one after
 * the other. Never fails as a whole. Share groups are read likewise, with DescribeShareGroupOffsets.
 * @param durationMs for all of it; groups that are not read by then are counted in `notRead`. ms
 */
export async function readGroupOffsets(
  session: ClusterSession,
  partitions: readonly TopicPartition[],
  durationMs: number,
): Promise<GroupOffsetsRead> {
  const wanted = new PartitionMap<true>()
  for (const partition of partitions) wanted.set(partition, true)
  const topics =
    partitions.length > NAMED_PARTITIONS
      ? null
      : [...groupByTopic(partitions)].map(([name, some]) => ({
          name,
          partitionIndexes: some.map(({ partition }) => partition),
        }))
  const offsets: CommittedOffset[] = []
  const shareOffsets: ShareOffset[] = []
  let listed = 0
  let read = 0
  let mayHide = false
  const readBroker = async (reading: CoordinatorReading): Promise<void> => {
    const { link, timeLeft, notRead } = reading
    const allowed = await readClusterOperations(link, timeLeft())
    if (allowed.get('DESCRIBE') === false) mayHide = true
    const body = await onceLoaded(timeLeft, () =>
      link.request(ListGroups, { statesFilter: [] }, { timeoutMs: timeLeft() }),
    )
    if (body.errorCode !== 0) return notRead(`ListGroups answered ${errorName(body.errorCode)}`)
    const idsOf = (share: boolean): string[] =>
      body.groups.filter(({ groupType }) => (groupType === 'share') === share).map(({ groupId }) => groupId)
    const inChunks = async (
      noun: string,
      groups: readonly string[],
      readChunk: (chunk: readonly string[]) => Promise<void>,
    ): Promise<void> => {
      const taken = groups.slice(0, Math.max(0, MAXIMUM_GROUPS - listed))
      listed += taken.length
      let left = groups.length
      try {
        for (const chunk of chunks(taken, GROUPS_PER_REQUEST)) {
          await readChunk(chunk)
          left -= chunk.length
        }
      } finally {
        if (left > 0) notRead(`offsets of ${count(left)} of ${counted(groups.length, noun)} were not read`)
      }
    }
    await inChunks('consumer group', idsOf(false), async (chunk) => {
      const answer = await fetchOffsets(reading, chunk, topics)
      for (const offset of answer.offsets) if (wanted.get(offset) === true) offsets.push(offset)
      read += answer.read
    })
    // Share groups come last: their coordinator asks other brokers, which can use up the time in an outage.
    await inChunks('share group', idsOf(true), async (chunk) => {
      for (const offset of await fetchShareOffsets(session, reading, chunk, wanted)) shareOffsets.push(offset)
    })
  }
  const coordinators = await readCoordinators(session, '__consumer_offsets', durationMs, readBroker)
  const hidden = mayHide ? ['groups may be hidden: listing all of them needs Describe on the cluster'] : []
  for (const list of [offsets, shareOffsets])
    list.sort((a, b) => byTopicPartition(a, b) || (a.group < b.group ? -1 : 1))
  return { ...coordinators, notRead: [...coordinators.notRead, ...hidden], offsets, shareOffsets, groups: read }
}

type WantedTopics = NonNullable<RequestInput<typeof OffsetFetch>['groups']>[number]['topics']

/** In one request, or one for each group where brokers are older than Kafka 3.0. @throws TransportError */
async function askOffsets(
  link: BrokerLink,
  groups: readonly string[],
  topics: WantedTopics,
  timeLeft: () => number,
): Promise<ResponseOf<typeof OffsetFetch>['groups']> {
  const version = await link.versionFor(OffsetFetch, timeLeft())
  if (version === null || version >= MANY_GROUPS_FROM) {
    const named = groups.map((groupId) => ({ groupId, topics }))
    return (await link.request(OffsetFetch, { groups: named }, { timeoutMs: timeLeft() })).body.groups
  }
  return Promise.all(
    groups.map(async (groupId) => {
      const { body } = await link.request(OffsetFetch, { groupId, topics }, { timeoutMs: timeLeft() })
      return { groupId, topics: body.topics, errorCode: body.errorCode }
    }),
  )
}

/** @throws TransportError */
async function fetchOffsets(
  { link, timeLeft, notRead }: CoordinatorReading,
  groups: readonly string[],
  topics: WantedTopics,
): Promise<{ readonly offsets: CommittedOffset[]; readonly read: number }> {
  const answers = await askOffsets(link, groups, topics, timeLeft)
  const offsets: CommittedOffset[] = []
  const refused = new Map<number, string[]>()
  for (const { groupId, errorCode, topics: committed } of answers) {
    if (errorCode !== 0) {
      refused.set(errorCode, [...(refused.get(errorCode) ?? []), groupId])
      continue
    }
    for (const { name, partitions } of committed) {
      for (const { partitionIndex, committedOffset, committedLeaderEpoch, errorCode: code } of partitions) {
        if (code !== 0 || committedOffset < 0n) continue
        if (committedOffset > BEYOND_EVERY_LOG) {
          notRead(`group ${groupId}: committed an offset beyond every log for ${name}-${partitionIndex}`)
          continue
        }
        offsets.push({
          topic: name,
          partition: partitionIndex,
          group: groupId,
          offset: offsetFromWire(committedOffset),
          leaderEpoch: committedLeaderEpoch < 0 ? null : committedLeaderEpoch,
        })
      }
    }
  }
  for (const [code, ids] of refused) notRead(refusedGroupsText('group', OffsetFetch.name, code, ids))
  return { offsets, read: groups.length - [...refused.values()].flat().length }
}
