import { ErrorCode } from '../protocol/error-codes.js'
import { DescribeTopicPartitions } from '../protocol/rpc/describe-topic-partitions.js'
import { TransportError } from '../protocol/transport/transport-error.js'
import type { BrokerLink } from './broker-link.js'
import { PartitionMap } from './partition-map.js'
import type { MetadataRead } from './read-metadata.js'
import { type DescribedTopic, describeManyTopics } from './read-topic-partitions.js'
import type { PartitionState, ReadProblem } from './snapshot.js'

export interface ElrRead {
  /** The state with ELR and last known ELR, where they were reported. An offline partition may have a leader by then. */
  withElr(state: PartitionState): PartitionState
  readonly problems: readonly ReadProblem[]
}

/** The partitions that Metadata calls offline, each with the whole state from the last response that had it. */
type Described = PartitionMap<PartitionState>

/** ELR of the topics that have a partition without a leader: elsewhere nothing depends on it. */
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
