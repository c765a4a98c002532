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
 * A partition for which a broker was seen with an empty log, or with a log that begins with its own leadership.
 * `leaderEpoch` is the epoch in which it was last seen empty. Records of that epoch or later were written since.
 */
export interface SeenEmptyPartition extends PartitionAtEpoch {
  /** The directory of the empty log, or null if it is unknown. */
  readonly logDir: string | null
  /** The replica assignment. It is empty if an older release stored the entry. */
  readonly replicas: readonly number[]
  /** The highest log ends that other replicas were read with. A replica that is missing here was not read. */
  readonly held: readonly ReplicaLogEnd[]
  /**
   * Set if the partition may never have been written to: no replica was read with records, and the log's directory had
   * older records of other partitions.
   */
  readonly unsure?: true
  /** The controllers showed that the replica has not led since it was emptied, and must catch up before it can. */
  readonly followsFirst?: true
  /** The leader epoch in which the loss was reported, or accepted in an election. It is not reported again. */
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
