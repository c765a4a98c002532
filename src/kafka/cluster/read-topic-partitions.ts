import pLimit from 'p-limit'
import { ErrorCode } from '../protocol/error-codes.js'
import { DescribeTopicPartitions } from '../protocol/rpc/describe-topic-partitions.js'
import type { ResponseOf } from '../protocol/schema/rpc.js'
import { ZERO_UUID } from '../protocol/schema/types.js'
import { TransportError } from '../protocol/transport/transport-error.js'
import type { BrokerLink } from './broker-link.js'
import { PartitionMap } from './partition-map.js'
import type { MetadataRead } from './read-metadata.js'
import type { PartitionState, ReadProblem } from './snapshot.js'

export interface DescribedTopic {
  readonly name: string
  readonly errorCode: number
  readonly partitions: readonly PartitionState[]
}

/** A broker returns at most this many partitions per response (max.request.partition.size.limit). */
const PAGE = 2000
/** Allows for two million partitions, more than any cluster has. */
const MAX_PAGES = 1000
/** All pages together get this many timeouts. Otherwise a broker that answers each just in time could take hours. */
const TIMEOUTS_FOR_ALL_PAGES = 3

/**
 * Maximum requests in flight. The broker answers them in turn anyway, and each response takes about 100 KB of memory.
 */
const REQUESTS_AT_ONCE = 16

/**
 * Describes many topics. Each request names enough topics to fill one page, and several are sent at once, because the
 * pages of a single request each need a round trip. `partitions` is each topic's expected partition count.
 * @throws TransportError
 */
export async function describeManyTopics(
  link: BrokerLink,
  topics: Iterable<{ readonly name: string; readonly partitions: number }>,
  timeoutMs: number,
  onDescribed: (topics: readonly DescribedTopic[]) => void,
): Promise<void> {
  const limit = pLimit(REQUESTS_AT_ONCE)
  const reads = inPages(topics).map((names) =>
    limit(async () => onDescribed(await describeTopicPartitions(link, names, timeoutMs))),
  )
  await Promise.all(reads)
}

function inPages(topics: Iterable<{ readonly name: string; readonly partitions: number }>): string[][] {
  const pages: string[][] = []
  let size = PAGE
  for (const { name, partitions } of topics) {
    if (size + partitions > PAGE) {
      pages.push([])
      size = 0
    }
    pages.at(-1)?.push(name)
    size += partitions
  }
  return pages
}

/**
 * Reads partitions with their ELR and last known ELR (KIP-966), page by page. A leader without an address on this
 * listener is reported as no leader, without an error; only Metadata distinguishes the two (measured on 4.4.0). Brokers
 * sort the topics of a page by name, so the request does too.
 * @param timeoutMs the limit for each page; all pages together get three times as long
 * @throws TransportError
 */
async function describeTopicPartitions(
  link: BrokerLink,
  topics: readonly string[],
  timeoutMs: number,
): Promise<DescribedTopic[]> {
  const found = new Map<string, { errorCode: number; partitions: PartitionState[] }>()
  const names = [...topics].sort().map((name) => ({ name }))
  const endsAt = performance.now() + TIMEOUTS_FOR_ALL_PAGES * timeoutMs
  let cursor: Cursor | null = null
  for (let page = 0; ; page++) {
    if (page === MAX_PAGES) throw new TransportError('malformed', `the answer has more than ${MAX_PAGES} pages`, true)
    const body: ResponseOf<typeof DescribeTopicPartitions> = (
      await link.request(
        DescribeTopicPartitions,
        { topics: remainingTopics(names, cursor), responsePartitionLimit: PAGE, cursor },
        { timeoutMs: Math.max(1, Math.min(timeoutMs, endsAt - performance.now())) },
      )
    ).body
    for (const topic of body.topics) {
      const name = topic.name ?? ''
      const known = found.get(name) ?? { errorCode: topic.errorCode, partitions: [] }
      known.partitions.push(...topic.partitions.map((partition) => stateOf(name, topic.topicId, partition)))
      found.set(name, known)
    }
    if (body.nextCursor === null || !hasAdvanced(cursor, body.nextCursor)) break
    cursor = body.nextCursor
  }
  return [...found].map(([name, topic]) => ({ name, ...topic }))
}

interface Cursor {
  readonly topicName: string
  readonly partitionIndex: number
}

/** Topics before the cursor were answered: naming them again would only make the request longer. */
function remainingTopics(names: readonly { name: string }[], cursor: Cursor | null): { name: string }[] {
  return cursor === null ? [...names] : names.filter(({ name }) => name >= cursor.topicName)
}

/** Whether the cursor has advanced. A broker whose cursor went back would be asked forever. */
function hasAdvanced(before: Cursor | null, next: Cursor): boolean {
  if (before === null) return true
  if (next.topicName !== before.topicName) return next.topicName > before.topicName
  return next.partitionIndex > before.partitionIndex
}

type WirePartition = ResponseOf<typeof DescribeTopicPartitions>['topics'][number]['partitions'][number]

function stateOf(topic: string, topicId: string, partition: WirePartition): PartitionState {
  return {
    topic,
    topicId: topicId === ZERO_UUID ? null : topicId,
    partition: partition.partitionIndex,
    leader: partition.leaderId < 0 ? null : partition.leaderId,
    leaderEpoch: partition.leaderEpoch,
    replicas: partition.replicaNodes,
    isr: partition.isrNodes,
    elr: partition.eligibleLeaderReplicas,
    lastKnownElr: partition.lastKnownElr,
    offlineReplicas: partition.offlineReplicas,
  }
}

export interface ElrRead {
  /**
   * The state with ELR and last known ELR, where they were reported. An offline partition may have a leader by then.
   */
  withElr(state: PartitionState): PartitionState
  readonly problems: readonly ReadProblem[]
}

/** The partitions that Metadata calls offline, each with the whole state from the last response that had it. */
type Described = PartitionMap<PartitionState>

/** Reads the ELR of the topics that have an offline partition. Nothing depends on that of other topics. */
export async function readElr(link: BrokerLink, metadata: MetadataRead, timeoutMs: number): Promise<ElrRead> {
  const problems: ReadProblem[] = []
  const described: Described = new PartitionMap()
  const leaderless = metadata.topics.filter((topic) => topic.partitions.some((partition) => partition.leader === null))
  for (const { partitions } of leaderless) {
    for (const state of partitions) if (state.leader === null) described.set(state, state)
  }
  try {
    if (leaderless.length > 0 && (await link.versionFor(DescribeTopicPartitions, timeoutMs)) !== null) {
      const topics = leaderless.map(({ name, partitions }) => ({ name, partitions: partitions.length }))
      await describeManyTopics(link, topics, timeoutMs, (reported) => collect(reported, described, problems))
    }
  } catch (error) {
    if (!(error instanceof TransportError)) throw error
    problems.push({ code: 'unreadable', broker: null, text: `ELR could not be read: ${error.message}` })
  }
  return { problems, withElr: (state) => described.get(state) ?? state }
}

function collect(topics: readonly DescribedTopic[], described: Described, problems: ReadProblem[]): void {
  for (const topic of topics) {
    for (const partition of topic.partitions) {
      if (described.get(partition) !== undefined) described.set(partition, partition)
    }
    if (topic.errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
      problems.push({ code: 'permission', broker: null, text: `topic ${topic.name}: not allowed to read its ELR` })
    }
  }
}
