import { type ClusterSnapshot, type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'

/** Identifies a partition, and the leader epoch in which something was observed about it. */
export type PartitionAtEpoch = Pick<PartitionState, 'topic' | 'topicId' | 'partition' | 'leaderEpoch'>

export function partitionAtEpoch({ topic, topicId, partition, leaderEpoch }: PartitionAtEpoch): PartitionAtEpoch {
  return { topic, topicId, partition, leaderEpoch }
}

/** Indexes partition states by name. It covers only these topics, since it runs often on up to 200,000 partitions. */
export function partitionStatesOfTopics(
  { partitions }: Pick<ClusterSnapshot, 'partitions'>,
  topics: ReadonlySet<string>,
): ReadonlyMap<string, PartitionState> {
  const states = new Map<string, PartitionState>()
  for (const state of partitions) if (topics.has(state.topic)) states.set(partitionName(state), state)
  return states
}

/** The log end offset that a replica had when it was read. */
export interface ReplicaLogEnd {
  readonly broker: number
  readonly logEndOffset: number
}

/**
 * A partition for which a broker was seen with an empty log, or with only records written since it became leader.
 * `leaderEpoch` is the epoch in which the log was last known to be empty. Records of that epoch or later are new.
 */
export interface SeenEmptyPartition extends PartitionAtEpoch {
  /** The directory of the empty log, or null if it is unknown. */
  readonly logDir: string | null
  /** The replica assignment. It is empty if an older release stored the entry. */
  readonly replicas: readonly number[]
  /** The highest log end that was read on each other replica. What a replica that is not listed held is unknown. */
  readonly held: readonly ReplicaLogEnd[]
  /**
   * Set if the log may not have been emptied, because the partition may never have had older records. In the typical
   * case, no replica was read with records, and the log's directory holds older records of other partitions. Those
   * records suggest that the disk was not replaced.
   */
  readonly unsure?: true
  /** The controllers showed that the replica has not led since it was emptied, and must catch up before it can. */
  readonly followsFirst?: true
  /** The leader epoch in which the loss was reported, or accepted in an election. The loss is not reported again. */
  readonly lossKnownEpoch?: number
}

/** A partition that lost its records: an empty log became leader, and the other replicas truncated to it. */
export interface WipedPartition extends PartitionAtEpoch {
  /** The broker whose log was seen empty. */
  readonly broker: number
  /** The log ends of the other replicas before the wipe. If none is above 0, what they held is unknown. */
  readonly held: readonly ReplicaLogEnd[]
  /** When the empty log was last seen. */
  readonly seenAt: Date
  /** When the loss of the records was first detected. */
  readonly noticedAt: Date
}
