import type { PartitionMap } from '../../kafka/cluster/partition-map.js'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import type { PartitionState, TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { Commit } from './truncation.js'

/** The commits of one partition. Its state and its leader's log were read after them, so no commit is newer. */
export interface PartitionCommits {
  readonly state: PartitionState
  readonly log: Pick<ReplicaLog, 'logStartOffset' | 'logEndOffset'> | null
  readonly commits: readonly Commit[]
}

export interface GroupsReading {
  readonly partitions: PartitionMap<PartitionCommits>
  /** The groups of each partition of __consumer_offsets. */
  readonly coordinated: ReadonlyMap<number, readonly string[]>
  /** Why some groups are unknown, one line for each cause. */
  readonly notRead: readonly string[]
}

/** The move of one group in one partition, from its commit back to the offset `to`. */
export interface GroupMove extends TopicPartition {
  readonly from: Commit
  readonly to: number
}

/**
 * A torn log, which its broker has loaded with the end `offset`. `leaderEpoch` is the last epoch that the lost records
 * can have.
 */
export interface TornAt extends TopicPartition {
  /** The partition's current state. */
  readonly state: PartitionState
  readonly offset: number
  readonly leaderEpoch: number
}
