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
  let offline = 0
  let underMinIsr = 0
  let minIsrUnknown = false
  for (const state of partitions) {
    const { leader, isr } = state
    if (leader === null) continue
    const remaining = isr.reduce((count, id) => (brokers.has(id) ? count : count + 1), 0)
    if (remaining === isr.length) continue
    const minimum = neededInSync(state, topicConfigs)
    if (remaining === 0) offline += 1
    else if (minimum === null) minIsrUnknown = true
    else if (remaining < minimum && isr.length >= minimum) underMinIsr += 1
  }
  return { offline, underMinIsr, minIsrUnknown }
}
