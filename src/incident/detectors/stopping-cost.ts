import type { PartitionState, TopicConfig } from '../../kafka/cluster/snapshot.js'
import { neededInSync } from '../../kafka/replication/in-sync.js'

/** What stopping a broker takes from partitions that are well without it. */
export interface StoppingCost {
  /** Partitions that would lose their leader: no other replica is in their ISR. */
  readonly offline: number
  /** Partitions that keep a leader, and would come below min.insync.replicas. At least so many. */
  readonly underMinIsr: number
  /** The configuration of some of their topics was not read, so that there may be more. */
  readonly minIsrUnknown: boolean
}

/** Works out from the cluster as it is what stopping these together takes; ELR aside, which only helps once the ISR is below its minimum. */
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
