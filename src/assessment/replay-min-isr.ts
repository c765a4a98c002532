import type { Capabilities } from '../kafka/cluster/cluster.js'
import { PartitionMap } from '../kafka/cluster/partition-map.js'
import { partitionName, type TopicConfig, type TopicPartition } from '../kafka/cluster/snapshot.js'
import type { Assessment } from './assessment.js'

/** The partitions of these topics that have fewer replicas than min.insync.replicas, once the steps have reassigned them. */
export function fewerReplicasThanMinIsr(
  { reading, steps }: Assessment,
  configs: ReadonlyMap<string, TopicConfig>,
): TopicPartition[] {
  const moved = new PartitionMap<readonly number[]>()
  for (const { action } of steps) {
    if (action.kind !== 'reassign' && action.kind !== 'recreate') continue
    for (const move of action.moves) moved.set(move, move.to)
  }
  return reading.snapshot.partitions.filter((state) => {
    const minimum = configs.get(state.topic)?.minInsyncReplicas ?? null
    if (minimum === null) return false
    return (moved.get(state) ?? reading.moveTargets.get(partitionName(state)) ?? state.replicas).length < minimum
  })
}

/**
 * Whether a broker rejects every write with acks=all to a partition with fewer replicas than min.insync.replicas.
 * Since Kafka 3.7, a leader demands no more replicas than there are. That release also added DescribeCluster 1.
 */
export function demandsFullMinIsr({ brokers }: Capabilities): boolean {
  return brokers.some(({ apis }) => (apis.get('DescribeCluster')?.[1] ?? 0) < 1)
}
