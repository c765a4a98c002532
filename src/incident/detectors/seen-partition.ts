import { type ClusterSnapshot, type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'

/** A partition as it was when something about it was noted. */
export type SeenPartition = Pick<PartitionState, 'topic' | 'topicId' | 'partition' | 'leaderEpoch'>

export function seenPartition({ topic, topicId, partition, leaderEpoch }: SeenPartition): SeenPartition {
  return { topic, topicId, partition, leaderEpoch }
}

/** By partitionName, how these topics' partitions are now. There may be 200,000 partitions, and this is looked at again and again. */
export function statesOfTopics(
  { partitions }: Pick<ClusterSnapshot, 'partitions'>,
  topics: ReadonlySet<string>,
): ReadonlyMap<string, PartitionState> {
  const states = new Map<string, PartitionState>()
  for (const state of partitions) if (topics.has(state.topic)) states.set(partitionName(state), state)
  return states
}

/** How far a log went when it was read. 0: it was empty. */
export interface HeldLog {
  readonly broker: number
  readonly logEndOffset: number
}

/**
 * A partition of which a broker was seen with an empty log, or with one that begins with its own leadership. `leaderEpoch`: when it was last seen
 * empty; records of that epoch or a later one were written after it was emptied.
 */
export interface SeenEmptyPartition extends SeenPartition {
  /** The directory of the empty log. Null: unknown. */
  readonly logDir: string | null
  /** The assignment. Empty: unknown (noted by an older version). */
  readonly replicas: readonly number[]
  /** The highest log ends that other replicas were read with. A replica that is missing here was not read. */
  readonly held: readonly HeldLog[]
  /** Perhaps nothing was ever written to it: its directory had older records of other partitions, and no other log with records was read. */
  readonly unsure?: true
  /** The controllers showed that it has not led since it was emptied, and can do so only after copying from a leader. */
  readonly followsFirst?: true
  /** The leader epoch in which the loss of `held` was reported, or chosen by an election. It is not reported again. */
  readonly lossKnownEpoch?: number
}

/** A partition whose records are lost from every replica in sync: an empty log became its leader, and the others were truncated to it. */
export interface WipedPartition extends SeenPartition {
  /** Whose log was seen empty. */
  readonly broker: number
  /** What other replicas held when they were last read. Empty, or all 0: what they held is unknown. */
  readonly held: readonly HeldLog[]
  /** When the empty log was last seen. */
  readonly seenAt: Date
  /** When it was first seen that the records are lost. */
  readonly noticedAt: Date
}
