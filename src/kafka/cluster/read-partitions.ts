import { ErrorCode, errorName } from '../protocol/error-codes.js'
import { DescribeTopicPartitions } from '../protocol/rpc/describe-topic-partitions.js'
import type { PartitionsRead } from './cluster.js'
import { describeManyTopics } from './read-topic-partitions.js'
import type { ClusterSession } from './session.js'
import { groupByTopic, type PartitionState, servedReplicas, type TopicPartition } from './snapshot.js'

interface TopicRead {
  readonly name: string
  readonly errorCode: number
  readonly partitions: readonly PartitionState[]
}

/**
 * Reads these partitions from a broker with fresh metadata, and never causes a topic to be created. Without ELR it
 * takes one request, however many partitions the topics have.
 * @throws NoBrokerReachableError, TransportError, ClusterChangedError
 */
export async function readPartitions(
  session: ClusterSession,
  partitions: readonly TopicPartition[],
  { elr }: { readonly elr: boolean } = { elr: true },
): Promise<PartitionsRead> {
  const byTopic = groupByTopic(partitions)
  const names = [...byTopic.keys()]
  const { link } = await session.freshView()
  const offersElr = elr && (await link.versionFor(DescribeTopicPartitions, session.requestTimeoutMs)) !== null
  const topics = new Map<string, TopicRead>()
  const take = (reported: readonly TopicRead[]) => {
    for (const topic of reported) topics.set(topic.name, topic)
  }
  const wanted = [...byTopic].map(([name, some]) => ({ name, partitions: some.length }))
  const [metadata] = await Promise.all([
    session.metadata(offersElr ? [] : names),
    offersElr ? describeManyTopics(link, wanted, session.requestTimeoutMs, take) : null,
  ])
  if (!offersElr) take(metadata.topics)
  else await findHiddenLeaders(session, topics)
  return {
    ...pickPartitions(byTopic, topics, session.notOnListener),
    clusterId: metadata.clusterId,
    brokersUp: new Set([...metadata.brokers.map(({ id }) => id), ...session.notOnListener]),
  }
}

/** The wanted partitions among the topics that were read, and why the others are missing. */
export function pickPartitions(
  byTopic: ReadonlyMap<string, readonly TopicPartition[]>,
  topics: ReadonlyMap<string, TopicRead>,
  notOnListener: ReadonlySet<number>,
): Pick<PartitionsRead, 'found' | 'missing'> {
  const found: PartitionState[] = []
  const missing: PartitionsRead['missing'][number][] = []
  for (const [name, wanted] of byTopic) {
    const topic = topics.get(name)
    const states = new Map(topic?.partitions.map((state) => [state.partition, state]))
    for (const { partition } of wanted) {
      const state = states.get(partition)
      if (state !== undefined) found.push(servedReplicas(state, notOnListener))
      else missing.push({ topic: name, partition, ...whyMissing(topic, name, partition) })
    }
  }
  return { found, missing }
}

/**
 * Finds leaders that have no address on this listener, which DescribeTopicPartitions reports as no leader. With ELR, an
 * offline partition has an empty ISR (KIP-966). So a partition with an ISR but no leader is read again with Metadata,
 * which distinguishes the two cases.
 */
async function findHiddenLeaders(session: ClusterSession, topics: Map<string, TopicRead>): Promise<void> {
  const doubtful = ({ leader, isr }: PartitionState) => leader === null && isr.length > 0
  const names = [...topics.values()].filter(({ partitions }) => partitions.some(doubtful)).map(({ name }) => name)
  if (names.length === 0) return
  for (const { name, partitions } of (await session.metadata(names)).topics) {
    const topic = topics.get(name)
    if (topic === undefined) continue
    const byMetadata = new Map(partitions.map((state) => [state.partition, state]))
    topics.set(name, {
      ...topic,
      partitions: topic.partitions.map((state) => {
        const other = doubtful(state) ? byMetadata.get(state.partition) : undefined
        if (other === undefined || other.leader === null) return state
        return { ...other, elr: state.elr, lastKnownElr: state.lastKnownElr }
      }),
    })
  }
}

function whyMissing(
  topic: TopicRead | undefined,
  name: string,
  partition: number,
): Pick<PartitionsRead['missing'][number], 'code' | 'text'> {
  if (topic === undefined || topic.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
    return { code: 'unknownTopic', text: `the cluster has no topic ${name}, or this user may not see it` }
  }
  if (topic.errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
    return { code: 'permission', text: `not allowed to see topic ${name} (needs Describe on it)` }
  }
  if (topic.errorCode !== 0) {
    return { code: 'error', text: `topic ${name}: the cluster answered ${errorName(topic.errorCode)}` }
  }
  return { code: 'unknownPartition', text: `topic ${name} has no partition ${partition}` }
}
