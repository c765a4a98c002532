import { addTo } from '../../lib/groups.js'
import { ErrorCode, errorName } from '../protocol/error-codes.js'
import { DescribeShareGroupOffsets } from '../protocol/rpc/describe-share-group-offsets.js'
import { LATEST_TIMESTAMP } from '../protocol/rpc/list-offsets.js'
import type { ShareOffset } from './consumers.js'
import { type CoordinatorReading, groupsText, refusedGroupsText } from './coordinators.js'
import { BEYOND_EVERY_LOG } from './log-reading.js'
import { offsetFromWire } from './offset.js'
import { PartitionMap } from './partition-map.js'
import { readLeaderOffsets } from './read-leader-starts.js'
import { readMetadata } from './read-metadata.js'
import type { ClusterSession } from './session.js'
import { partitionName, type TopicPartition } from './snapshot.js'

/** One partition of a coordinator's answer. */
interface ReportedShare extends TopicPartition {
  readonly group: string
  readonly errorCode: number
  readonly startOffset: bigint
  readonly lag: bigint
}

/** Also what a group that is one offset past the end reports. */
const UNKNOWN_LAG = -1n

/**
 * Where these share groups stand in the wanted partitions. The start offset alone does not say: it is stored before it
 * moves, so it can be 0 after ten acknowledged records (measured on 4.4.0). The leader's log end minus the lag does.
 * @throws TransportError
 */
export async function fetchShareOffsets(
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
 * Start offsets and lags of these share groups, in one request to their coordinator. It names no partitions: for a named one,
 * Kafka answers -1 both where the group does not read it and where the group's state is unavailable.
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
