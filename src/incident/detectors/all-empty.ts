import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import type { BrokerState, ClusterSnapshot, PartitionState, TopicPartition } from '../../kafka/cluster/snapshot.js'
import { isUnanswered } from './held-logs.js'

/** Fewer empty logs than this are no sign of a lost disk: their topics may never have been written to. */
const MIN_EMPTY_LOGS = 5

interface LogsOfBroker {
  readonly empty: TopicPartition[]
  mayHaveRecords: boolean
}

/**
 * Finds the running brokers that seem to have started without their data, most often because a volume is not mounted.
 * Such a broker has reported all its logs as empty, and at least five of them belong to offline partitions that have
 * had a leader change (a leader epoch above 0). A broker in the ISR of an online partition may have records there, so
 * it is left out.
 * @param partitions all partitions of the cluster
 */
export function brokersWithOnlyEmptyLogs(
  offline: readonly PartitionEvidence[],
  partitions: readonly PartitionState[],
  brokers: ReadonlyMap<number, BrokerState>,
): ReadonlyMap<number, readonly TopicPartition[]> {
  const logs = new Map<number, LogsOfBroker>()
  for (const { state, replicas } of offline) {
    for (const log of replicas) {
      if (brokers.get(log.broker) !== 'up') continue
      const read = logs.get(log.broker) ?? { empty: [], mayHaveRecords: false }
      logs.set(log.broker, read)
      if (log.kind !== 'read') read.mayHaveRecords ||= isUnanswered(log)
      else if (log.logEndOffset > 0) read.mayHaveRecords = true
      else if (state.leaderEpoch > 0) read.empty.push({ topic: state.topic, partition: state.partition })
    }
  }
  return new Map(
    [...logs]
      .filter(([, { empty, mayHaveRecords }]) => !mayHaveRecords && empty.length >= MIN_EMPTY_LOGS)
      .filter(([broker]) => !partitions.some(({ leader, isr }) => leader !== null && isr.includes(broker)))
      .sort(([a], [b]) => a - b)
      .map(([broker, { empty }]) => [broker, empty]),
  )
}

/**
 * Whether the cluster is probably new: no log of an offline partition has a record, and no internal topic exists. Empty
 * logs are normal in such a cluster, and an alarm about them would ask the operator to stop every broker. The offline
 * partitions still need the operator's decision.
 */
export function looksLikeNewCluster(
  snapshot: Pick<ClusterSnapshot, 'partitions' | 'internalTopics'>,
  offline: Iterable<PartitionEvidence>,
): boolean {
  return !anyLogHasRecords(offline) && !hasInternalTopic(snapshot)
}

export function anyLogHasRecords(evidences: Iterable<PartitionEvidence>): boolean {
  for (const { replicas } of evidences) {
    if (replicas.some((log) => log.kind === 'read' && log.logEndOffset > 0)) return true
  }
  return false
}

/** Whether an internal topic exists. If none does, the cluster may be new: most have `__consumer_offsets`. */
export function hasInternalTopic({
  partitions,
  internalTopics,
}: Pick<ClusterSnapshot, 'partitions' | 'internalTopics'>): boolean {
  return partitions.some(({ topic }) => internalTopics.has(topic))
}
