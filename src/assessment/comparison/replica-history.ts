import type { PartitionHistory, ReplicaHistory } from '../../kafka/cluster/controllers/facts.js'
import { type ClusterSnapshot, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { utcText } from '../../lib/text/wording.js'

/**
 * The partition's history in the controllers' metadata log. Undefined if that is unread, or all replicas are in sync.
 */
export function historyOf(
  snapshot: Pick<ClusterSnapshot, 'controllers'> | null,
  partition: TopicPartition,
): PartitionHistory | undefined {
  return snapshot?.controllers?.history?.partitions.get(partitionName(partition))
}

export function historyOn(broker: number, history: PartitionHistory | undefined): ReplicaHistory | undefined {
  return history?.replicas.find((replica) => replica.broker === broker)
}

/** Such as "broker 3 started at 2026-12-01 02:40:12 UTC without the disk that held its log". Null if it did not. */
export function replacedDiskText({ broker, emptied }: ReplicaHistory): string | null {
  if (emptied === null) return null
  const when = emptied.at === null ? '' : ` at ${utcText(emptied.at)}`
  return `broker ${broker} started${when} without the disk that held its log`
}
