import type { RequestContext } from './api.js'

/**
 * Whether this broker is the coordinator of the group or transactional id. The coordinator leads the partition of the
 * internal topic that the id's Java hash selects (GroupMetadataManager.partitionFor and
 * TransactionStateManager.partitionFor).
 */
export function coordinates(
  { cluster, broker }: RequestContext,
  topic: '__consumer_offsets' | '__transaction_state',
  id: string,
): boolean {
  const partitions = cluster.topics.get(topic)?.partitions ?? []
  if (partitions.length === 0) return false
  return partitions[javaHash(id) % partitions.length]?.registration.current.leader === broker.id
}

/** Java's String.hashCode, made non-negative as Kafka's Utils.abs does. */
function javaHash(text: string): number {
  let hash = 0
  for (let index = 0; index < text.length; index += 1) hash = (Math.imul(hash, 31) + text.charCodeAt(index)) | 0
  return hash === -(2 ** 31) ? 0 : Math.abs(hash)
}
