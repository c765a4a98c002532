import { type ClusterSnapshot, groupByTopic, type TopicPartition } from '../../kafka/cluster/snapshot.js'

/** How far partitions that were elected are back to what they were. */
export interface AfterElection {
  /** Of those that were elected, partitions that are still there. */
  readonly partitions: number
  /** Their replicas, without the leaders. */
  readonly followers: number
  /** Followers that have cut what the leader lacks, and have copied the rest: they are in the ISR. */
  readonly inSync: number
  /** Partitions that the first replica of their assignment leads. */
  readonly preferred: number
  /** Brokers that hold a follower which is not in sync, ascending. */
  readonly missingOn: readonly number[]
}

/** In one pass over the cluster: there may be 100,000 of 200,000 partitions. */
export function afterElection(
  elected: readonly TopicPartition[],
  { partitions }: Pick<ClusterSnapshot, 'partitions'>,
): AfterElection {
  const wanted = new Map([...groupByTopic(elected)].map(([topic, of]) => [topic, new Set(of.map((p) => p.partition))]))
  const missingOn = new Set<number>()
  let [found, followers, inSync, preferred] = [0, 0, 0, 0]
  for (const { topic, partition, leader, replicas, isr } of partitions) {
    if (wanted.get(topic)?.has(partition) !== true) continue
    found += 1
    if (leader === replicas[0]) preferred += 1
    for (const broker of replicas) {
      if (broker === leader) continue
      followers += 1
      if (isr.includes(broker)) inSync += 1
      else missingOn.add(broker)
    }
  }
  return { partitions: found, followers, inSync, preferred, missingOn: [...missingOn].sort((a, b) => a - b) }
}
