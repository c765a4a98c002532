import { addTo, chunks } from '../../lib/groups.js'
import { count, counted } from '../../lib/text/wording.js'
import { ErrorCode, errorName, isRetriable } from '../protocol/error-codes.js'
import { DescribeShareGroupOffsets } from '../protocol/rpc/describe-share-group-offsets.js'
import { ListGroups } from '../protocol/rpc/list-groups.js'
import { LATEST_TIMESTAMP } from '../protocol/rpc/list-offsets.js'
import { MANY_GROUPS_FROM, OffsetFetch } from '../protocol/rpc/offset-fetch.js'
import type { RequestInput, ResponseOf } from '../protocol/schema/rpc.js'
import type { BrokerLink } from './broker-link.js'
import type { CommittedOffset, GroupOffsetsRead, ShareOffset } from './consumers.js'
import {
  type CoordinatorReading,
  groupsText,
  type LedPartitions,
  onceLoaded,
  probeIdsOf,
  readCoordinators,
  refusedGroupsText,
} from './coordinators.js'
import { BEYOND_EVERY_LOG } from './log-reading.js'
import { offsetFromWire } from './offset.js'
import { PartitionMap } from './partition-map.js'
import { readLeaderOffsets } from './read-leader-starts.js'
import { readMetadata } from './read-metadata.js'
import { readClusterOperations } from './read-permissions.js'
import type { ClusterSession } from './session.js'
import { byTopicPartition, groupByTopic, partitionName, type TopicPartition } from './snapshot.js'

/** Maximum groups per request. The response may include all their committed offsets. */
const GROUPS_PER_REQUEST = 100
/**
 * Above this many partitions, all of a group's offsets are requested. Naming them would take more than the response.
 */
const NAMED_PARTITIONS = 100
/** Maximum groups whose offsets are read, which takes about 100 requests. */
export const MAXIMUM_GROUPS = 10_000

/**
 * Reads the committed offsets of consumer groups in these partitions. Each coordinator gets one ListGroups, and then
 * one OffsetFetch at a time for every 100 groups. Share groups are read likewise, with DescribeShareGroupOffsets. A
 * broker's failure is reported in the result, and is not thrown.
 * @param durationMs the time limit for the whole read; groups that are not read by then are counted in `notRead`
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
  const listed = new Map<string, { readonly hasMembers: boolean | null }>()
  let asked = 0
  let read = 0
  let mayHide = false
  const readBroker = async (reading: CoordinatorReading, led: LedPartitions): Promise<void> => {
    const { link, timeLeft, notRead } = reading
    const allowed = await readClusterOperations(link, timeLeft())
    if (allowed.get('DESCRIBE') === false) mayHide = true
    if (!allowed.has('DESCRIBE')) notRead('it did not report whether this user may list all groups')
    if (!(await hasLoadedGroups(reading, led))) return notRead('it is still loading its groups')
    const body = await onceLoaded(timeLeft, () =>
      link.request(ListGroups, { statesFilter: [] }, { timeoutMs: timeLeft() }),
    )
    if (body.errorCode !== 0) return notRead(`ListGroups answered ${errorName(body.errorCode)}`)
    for (const { groupId, groupState } of body.groups)
      listed.set(groupId, { hasMembers: groupState === '' ? null : !['Empty', 'Dead'].includes(groupState) })
    const idsOf = (share: boolean): string[] =>
      body.groups.filter(({ groupType }) => (groupType === 'share') === share).map(({ groupId }) => groupId)
    const inChunks = async (
      noun: string,
      groups: readonly string[],
      readChunk: (chunk: readonly string[]) => Promise<void>,
    ): Promise<void> => {
      const taken = groups.slice(0, Math.max(0, MAXIMUM_GROUPS - asked))
      asked += taken.length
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
  return { ...coordinators, notRead: [...coordinators.notRead, ...hidden], offsets, shareOffsets, groups: read, listed }
}

/**
 * Waits until a broker coordinates all the partitions that it leads. Just after its election, ListGroups leaves out
 * their groups without an error. OffsetFetch does report one, so it asks for an unused group id of each partition.
 * @throws TransportError
 */
async function hasLoadedGroups({ link, timeLeft }: CoordinatorReading, led: LedPartitions): Promise<boolean> {
  const probes = probeIdsOf(led)
  const { errorCode } = await onceLoaded(timeLeft, async () => {
    const isLoading = (await askOffsets(link, probes, [], timeLeft)).some((answer) => isRetriable(answer.errorCode))
    return { body: { errorCode: isLoading ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : ErrorCode.NONE } }
  })
  return errorCode === ErrorCode.NONE
}

type WantedTopics = NonNullable<RequestInput<typeof OffsetFetch>['groups']>[number]['topics']

/** Sends one OffsetFetch for all groups, or one for each group before Kafka 3.0. @throws TransportError */
export async function askOffsets(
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
      for (const { partitionIndex, committedOffset, committedLeaderEpoch, metadata, errorCode: code } of partitions) {
        if (code !== 0) notRead(`offsets of topic ${name}: OffsetFetch answered ${errorName(code)}`)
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
          ...(metadata ? { metadata } : {}),
        })
      }
    }
  }
  for (const [code, ids] of refused) notRead(refusedGroupsText('group', OffsetFetch.name, code, ids))
  return { offsets, read: groups.length - [...refused.values()].flat().length }
}

/** One partition of a coordinator's answer. */
interface ReportedShare extends TopicPartition {
  readonly group: string
  readonly errorCode: number
  readonly startOffset: bigint
  readonly lag: bigint
}

/** Kafka's value for an unknown lag. A group that is one offset past the log end reports it too. */
const UNKNOWN_LAG = -1n

/**
 * Where these share groups stand in the wanted partitions. The start offset alone does not say: it is stored before it
 * moves, so it can be 0 after ten acknowledged records (measured on 4.4.0). The leader's log end minus the lag does.
 * @throws TransportError
 */
async function fetchShareOffsets(
  session: ClusterSession,
  reading: CoordinatorReading,
  groups: readonly string[],
  wanted: PartitionMap<true>,
): Promise<ShareOffset[]> {
  const shares = (await askCoordinator(reading, groups)).filter((share) => wanted.get(share) === true)
  // Read after the lags, so that records produced meanwhile cannot hide a group that is past the end.
  const ends = await leaderEnds(
    session,
    reading,
    shares.filter(({ lag }) => lag !== UNKNOWN_LAG),
  )
  return shares.map((share) => positionOf(share, ends.get(share)?.offset ?? null))
}

/**
 * Start offsets and lags of these share groups, in one request to their coordinator. It names no partitions: for a
 * named one, Kafka answers -1 both where the group does not read it and where the group's state is unavailable.
 * @throws TransportError
 */
async function askCoordinator(
  { link, timeLeft, notRead }: CoordinatorReading,
  groups: readonly string[],
): Promise<ReportedShare[]> {
  if ((await link.versionFor(DescribeShareGroupOffsets, timeLeft())) === null) {
    notRead(`${groupsText('share group', groups)}: this broker does not support DescribeShareGroupOffsets`)
    return []
  }
  const request = { groups: groups.map((groupId) => ({ groupId, topics: null })) }
  const { body } = await link.request(DescribeShareGroupOffsets, request, { timeoutMs: timeLeft() })
  const refused = new Map<number, string[]>()
  for (const { groupId, errorCode } of body.groups) if (errorCode !== 0) addTo(refused, errorCode, groupId)
  for (const [code, ids] of refused)
    notRead(refusedGroupsText('share group', DescribeShareGroupOffsets.name, code, ids))
  return body.groups.flatMap(({ groupId: group, topics }) =>
    topics.flatMap(({ topicName: topic, partitions }) =>
      partitions.map(({ partitionIndex: partition, ...reported }) => ({ topic, partition, group, ...reported })),
    ),
  )
}

async function leaderEnds(
  session: ClusterSession,
  { link, timeLeft }: CoordinatorReading,
  partitions: readonly TopicPartition[],
): Promise<PartitionMap<{ readonly offset: number }>> {
  if (partitions.length === 0) return new PartitionMap()
  const names = new Set(partitions.map(partitionName))
  const { topics } = await readMetadata(link, [...new Set(partitions.map(({ topic }) => topic))], timeLeft())
  const states = topics.flatMap((topic) => topic.partitions).filter((state) => names.has(partitionName(state)))
  return readLeaderOffsets(session, states, LATEST_TIMESTAMP, timeLeft())
}

function positionOf(share: ReportedShare, logEndOffset: number | null): ShareOffset {
  const { topic, partition, group, lag } = share
  const unknown = { topic, partition, group, startOffset: null, offset: null }
  const offsetReason = whyUnknown(share.errorCode, share.startOffset)
  if (offsetReason !== null) return { ...unknown, offsetReason }
  const started = { ...unknown, startOffset: offsetFromWire(share.startOffset) }
  if (lag === UNKNOWN_LAG) return { ...started, offsetReason: 'Kafka did not report its lag' }
  if (logEndOffset === null) return { ...started, offsetReason: 'the leader did not report its log end' }
  return { ...started, offset: Math.max(started.startOffset, logEndOffset - Number(lag)), offsetReason: null }
}

function whyUnknown(errorCode: number, startOffset: bigint): string | null {
  // The coordinator asks the leader for the lag, and drops the start offset if that fails (measured on 4.4.0).
  if (errorCode === ErrorCode.LEADER_NOT_AVAILABLE) return 'Kafka reports it only once the partition has a leader'
  if (errorCode !== 0) return `the coordinator answered ${errorName(errorCode)}`
  if (startOffset < 0n) return 'the group has not fetched yet, or __share_group_state is unavailable'
  return startOffset > BEYOND_EVERY_LOG ? 'the reported offset is beyond every log' : null
}
