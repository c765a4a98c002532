import type { MetadataRead } from './read-metadata.js'
import type { Broker, PartitionState } from './snapshot.js'

// During a migration to KRaft, brokers in ZooKeeper mode keep listing a broker that the controller has fenced (measured on
// 3.9.2). The controller elects as if it were down, so every reading leaves it out.

/** The listed brokers that do not answer, and that the controller has taken out of each ISR that has a leader. */
export function possiblyFenced(brokers: readonly Broker[], partitions: readonly PartitionState[]): number[] {
  return brokers.flatMap(({ id, state }) => (state === 'unreachable' && !isInSync(id, partitions) ? id : []))
}

export function isInSync(broker: number, partitions: readonly PartitionState[]): boolean {
  return partitions.some(({ leader, isr }) => leader !== null && isr.includes(broker))
}

/** The metadata as a KRaft broker would give it: fenced brokers are not listed, and their replicas are offline. */
export function withoutFenced(metadata: MetadataRead, fenced: ReadonlySet<number>): MetadataRead {
  if (fenced.size === 0) return metadata
  const brokers = metadata.brokers.filter(({ id }) => !fenced.has(id))
  const corrected = (state: PartitionState): PartitionState => ({
    ...state,
    offlineReplicas: state.replicas.filter((id) => fenced.has(id) || state.offlineReplicas.includes(id)),
  })
  return {
    ...metadata,
    brokers,
    // Any listed broker is named as the controller, and forwards to the real one.
    controller: fenced.has(metadata.controller ?? -1) ? (brokers[0]?.id ?? null) : metadata.controller,
    topics: metadata.topics.map((topic) => ({ ...topic, partitions: topic.partitions.map(corrected) })),
  }
}
