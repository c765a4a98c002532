import {
  byTopicPartition,
  type ClusterSnapshot,
  type PartitionState,
  partitionName,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import type { SkippedPartition } from './plan.js'

/** The partitions that a job works on. They are identified by name, never by position in a list that may change. */
export type Selection =
  { readonly kind: 'allOffline' } | { readonly kind: 'named'; readonly partitions: readonly TopicPartition[] }

export interface SelectedPartitions {
  /** The partitions that exist, with or without a leader, sorted by topic and partition. */
  readonly found: readonly PartitionState[]
  /** The named partitions that the cluster does not have, as skipped entries of a plan. */
  readonly missing: readonly SkippedPartition[]
}

/** Finds the selected partitions in a snapshot. It sends no request, so it cannot auto-create a missing topic. */
export function selectPartitions(selection: Selection, snapshot: ClusterSnapshot): SelectedPartitions {
  if (selection.kind === 'allOffline') {
    return { found: snapshot.partitions.filter(({ leader }) => leader === null), missing: [] }
  }
  const named = new Map(selection.partitions.map((partition) => [partitionName(partition), partition]))
  const topics = new Set(selection.partitions.map(({ topic }) => topic))
  const found: PartitionState[] = []
  const known = new Set<string>()
  for (const state of snapshot.partitions) {
    if (!topics.has(state.topic)) continue
    known.add(state.topic)
    if (named.delete(partitionName(state))) found.push(state)
  }
  return {
    found: found.sort(byTopicPartition),
    missing: [...named.values()].sort(byTopicPartition).map((partition) => missing(partition, known)),
  }
}

function missing({ topic, partition }: TopicPartition, known: ReadonlySet<string>): SkippedPartition {
  const unknownTopic = !known.has(topic)
  return {
    topic,
    partition,
    code: unknownTopic ? 'unknownTopic' : 'unknownPartition',
    reason: unknownTopic
      ? `the cluster has no topic ${topic}, or does not show it to this user (DESCRIBE on the topic)`
      : `the topic ${topic} has no partition ${partition}`,
    blockedBy: null,
    kafkaWouldElect: null,
    leader: null,
    evidence: null,
    ranking: [],
  }
}
