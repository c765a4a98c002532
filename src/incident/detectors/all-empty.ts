import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import type { BrokerState, ClusterSnapshot, PartitionState, TopicPartition } from '../../kafka/cluster/snapshot.js'

/** Fewer empty logs are no sign: topics that were never written to. */
const LEAST_LOGS = 5

interface Read {
  readonly empty: TopicPartition[]
  records: boolean
}

/** Collects, partition by partition, whose logs are all empty. */
export interface AllEmptyCollector {
  /** A partition without a leader. */
  add(evidence: PartitionEvidence): void
  /** `partitions`: of the whole cluster. */
  found(partitions: readonly PartitionState[]): ReadonlyMap<number, readonly TopicPartition[]>
}

/**
 * Brokers that are up, whose logs of at least five partitions without a leader were read, and are all empty, though those partitions were
 * led before (a leader epoch above 0): most often a volume that is not mounted. In sync with another leader it has records, or may have: then it is none.
 */
export function allEmptyCollector(brokers: ReadonlyMap<number, BrokerState>): AllEmptyCollector {
  const logs = new Map<number, Read>()
  return {
    add({ state, replicas }) {
      for (const log of replicas) {
        if (log.kind !== 'read' || brokers.get(log.broker) !== 'up') continue
        const read = logs.get(log.broker) ?? { empty: [], records: false }
        logs.set(log.broker, read)
        if (log.logEndOffset > 0) read.records = true
        else if (state.leaderEpoch > 0) read.empty.push({ topic: state.topic, partition: state.partition })
      }
    },
    found(partitions) {
      const suspects = [...logs].filter(([, { empty, records }]) => !records && empty.length >= LEAST_LOGS)
      if (suspects.length === 0) return new Map()
      const inSyncWithNone = upAndInSyncWithNone(partitions, brokers)
      return new Map(
        suspects
          .filter(([broker]) => inSyncWithNone.has(broker))
          .sort(([a], [b]) => a - b)
          .map(([broker, { empty }]) => [broker, empty]),
      )
    },
  }
}

/**
 * Only of these can every log be empty. What they hold of partitions without a leader is to be read whole: the few that are remembered with an empty log
 * would make any broker look so.
 */
export function upAndInSyncWithNone(
  partitions: readonly PartitionState[],
  brokers: ReadonlyMap<number, BrokerState>,
): ReadonlySet<number> {
  const found = new Set([...brokers].flatMap(([id, state]) => (state === 'up' ? [id] : [])))
  for (const { leader, isr } of partitions) {
    if (found.size === 0) break
    if (leader !== null) for (const broker of isr) found.delete(broker)
  }
  return found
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

export function allEmptyBrokers(
  evidences: Iterable<PartitionEvidence>,
  partitions: readonly PartitionState[],
  brokers: ReadonlyMap<number, BrokerState>,
): ReadonlyMap<number, readonly TopicPartition[]> {
  const collector = allEmptyCollector(brokers)
  for (const evidence of evidences) if (evidence.state.leader === null) collector.add(evidence)
  return collector.found(partitions)
}
