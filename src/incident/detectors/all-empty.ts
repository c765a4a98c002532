import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import type { BrokerState, ClusterSnapshot, PartitionState, TopicPartition } from '../../kafka/cluster/snapshot.js'

/** Fewer empty logs are no sign: topics that were never written to. */
const LEAST_LOGS = 5

interface Read {
  readonly empty: TopicPartition[]
  records: boolean
}

/**
 * Brokers that are up, whose logs of at least five partitions without a leader were read, and are all empty, though those partitions were
 * led before (a leader epoch above 0): most often a volume that is not mounted. In sync with another leader it has records, or may have: then it is none.
 * @param partitions of the whole cluster
 */
export function allEmptyBrokers(
  offline: readonly PartitionEvidence[],
  partitions: readonly PartitionState[],
  brokers: ReadonlyMap<number, BrokerState>,
): ReadonlyMap<number, readonly TopicPartition[]> {
  const logs = new Map<number, Read>()
  for (const { state, replicas } of offline) {
    for (const log of replicas) {
      if (log.kind !== 'read' || brokers.get(log.broker) !== 'up') continue
      const read = logs.get(log.broker) ?? { empty: [], records: false }
      logs.set(log.broker, read)
      if (log.logEndOffset > 0) read.records = true
      else if (state.leaderEpoch > 0) read.empty.push({ topic: state.topic, partition: state.partition })
    }
  }
  return new Map(
    [...logs]
      .filter(([, { empty, records }]) => !records && empty.length >= LEAST_LOGS)
      .filter(([broker]) => !partitions.some(({ leader, isr }) => leader !== null && isr.includes(broker)))
      .sort(([a], [b]) => a - b)
      .map(([broker, { empty }]) => [broker, empty]),
  )
}

/**
 * No log that was read has a record, and no internal topic was ever needed: most probably a new cluster, which an alarm would stop whole. Its partitions
 * still need a decision. `offline`: of partitions without a leader.
 */
export function looksNew(
  snapshot: Pick<ClusterSnapshot, 'partitions' | 'internalTopics'>,
  offline: Iterable<PartitionEvidence>,
): boolean {
  return !hasRecords(offline) && !hasInternalTopic(snapshot)
}

export function hasRecords(evidences: Iterable<PartitionEvidence>): boolean {
  for (const { replicas } of evidences) {
    if (replicas.some((log) => log.kind === 'read' && log.logEndOffset > 0)) return true
  }
  return false
}

/** A cluster that was ever used has one: of its consumer groups, mostly. */
export function hasInternalTopic({
  partitions,
  internalTopics,
}: Pick<ClusterSnapshot, 'partitions' | 'internalTopics'>): boolean {
  return partitions.some(({ topic }) => internalTopics.has(topic))
}
