import type { PartitionState } from '../../kafka/cluster/snapshot.js'
import type { LogSource } from './log-source.js'
import type { ClusterToSave } from './take.js'

/**
 * Wraps a source that is not a broker in the interface through which records are saved from brokers. A save needs topic
 * configs and log bounds only to explain gaps. They are empty here, so `records` must explain each gap itself.
 */
export function sourceAsCluster(
  clusterId: string,
  states: readonly PartitionState[],
  records: LogSource,
): ClusterToSave {
  return {
    readPartitions: async () => ({ found: states, missing: [], brokersUp: new Set(), clusterId }),
    directories: async () => ({ kind: 'read', logDirs: [], topics: new Set() }),
    topicConfigs: async () => new Map(),
    readReplicaLogs: async () => [],
    records,
  }
}
