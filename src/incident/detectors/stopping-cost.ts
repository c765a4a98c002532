import type { PartitionState, TopicConfig } from '../../kafka/cluster/snapshot.js'
import { neededInSync } from '../../kafka/replication/in-sync.js'

/** How stopping some brokers would affect the partitions that are online now. */
export interface StoppingCost {
  /** Partitions that would lose their leader: no other replica is in their ISR. */
  readonly offline: number
  /** Partitions that would keep a leader but fall below min.insync.replicas. This is a lower bound. */
  readonly underMinIsr: number
  /** Whether `underMinIsr` may be too low, because the configuration of some topics was not read. */
  readonly minIsrUnknown: boolean
}

/** Computes the cost of stopping these brokers together. The ELR is ignored, as it only matters below min ISR. */
export function costOfStopping(
  brokers: ReadonlySet<number>,
  partitions: readonly PartitionState[],
  topicConfigs: ReadonlyMap<string, TopicConfig>,
): StoppingCost {
  const byEffect = Map.groupBy(partitions, (state) => effectOfStopping(brokers, state, topicConfigs))
  return {
    offline: byEffect.get('offline')?.length ?? 0,
    underMinIsr: byEffect.get('underMinIsr')?.length ?? 0,
    minIsrUnknown: byEffect.has('minIsrUnknown'),
  }
}

/** What a stop does to one partition. Null: it serves its clients as well, or as badly, as before. */
export type StopEffect = keyof StoppingCost | null

export function effectOfStopping(
  brokers: ReadonlySet<number>,
  state: PartitionState,
  topicConfigs: ReadonlyMap<string, TopicConfig>,
): StopEffect {
  const { leader, isr } = state
  const remaining = isr.reduce((count, id) => (brokers.has(id) ? count : count + 1), 0)
  if (leader === null || remaining === isr.length) return null
  if (remaining === 0) return 'offline'
  const minimum = neededInSync(state, topicConfigs)
  if (minimum === null) return 'minIsrUnknown'
  return remaining < minimum && isr.length >= minimum ? 'underMinIsr' : null
}
