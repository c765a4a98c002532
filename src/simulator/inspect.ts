import type { BrokerState } from './model/broker.js'
import type { SimulatedCluster } from './model/cluster.js'
import type { Registration } from './model/registration.js'
import type { ReplicaLog } from './model/replica-log.js'

export interface InspectedPartition extends Registration {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  /** The logs by broker id, including those of brokers that are down. */
  readonly logs: ReadonlyMap<number, ReplicaLog>
}

/** A read-only view of a simulated cluster's true state, for tests. */
export interface Inspection {
  readonly brokers: ReadonlyMap<number, BrokerState>
  /** The active controller's id, or -1 if there is none. */
  readonly controller: number
  /** The voters whose process runs. */
  readonly runningVoters: ReadonlySet<number>
  /** Returns null if the partition does not exist. */
  partition(topic: string, partition: number): InspectedPartition | null
  partitions(): Iterable<InspectedPartition>
}

export function inspect(cluster: SimulatedCluster): Inspection {
  const inspectPartition = (topic: string, index: number): InspectedPartition | null => {
    const partition = cluster.partition(topic, index)
    if (partition === null) return null
    const { current } = partition.registration
    const logs = new Map<number, ReplicaLog>()
    for (const broker of current.replicas) {
      const log = partition.log(broker)
      if (log !== null) logs.set(broker, log)
    }
    return { ...current, topic, topicId: partition.topic.id, partition: index, logs }
  }
  return {
    brokers: new Map([...cluster.brokers.values()].map(({ id, state }) => [id, state.current])),
    controller: cluster.quorum.leader,
    runningVoters: new Set(cluster.quorum.running),
    partition: inspectPartition,
    *partitions() {
      for (const partition of cluster.partitions()) {
        const found = inspectPartition(partition.topic.name, partition.index)
        if (found !== null) yield found
      }
    },
  }
}
