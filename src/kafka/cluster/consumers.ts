import type { TopicPartition } from './snapshot.js'

// The state of consumer groups and transactions, as `Cluster` (cluster.ts) reports it.

export const OFFSETS_TOPIC = '__consumer_offsets'

/**
 * The partition of __consumer_offsets that stores a group: Java's hash of its id, as in GroupCoordinator.partitionFor.
 */
export function coordinatingPartition(group: string, partitions: number): number {
  let hash = 0
  for (let index = 0; index < group.length; index += 1) hash = (Math.imul(hash, 31) + group.charCodeAt(index)) | 0
  return hash === -(2 ** 31) ? 0 : Math.abs(hash) % partitions
}

export interface PartitionOffset extends TopicPartition {
  readonly offset: number
}

/** A consumer group's committed offset in one partition. */
export interface CommittedOffset extends TopicPartition {
  readonly group: string
  /** The offset of the next record to consume. */
  readonly offset: number
  /** The leader epoch of the last consumed record. Null if the client committed none. */
  readonly leaderEpoch: number | null
  /** The text that the client stored with the offset, if any. */
  readonly metadata?: string
}

/** A commit as __consumer_offsets stores it. */
export interface LoggedCommit extends PartitionOffset {
  /** When the coordinator has stored it, in ms since 1970. No request reports that. */
  readonly timestamp: number
}

/** Where a share group continues in one partition that it reads. */
export interface ShareOffset extends TopicPartition {
  readonly group: string
  /** The stored start offset, or null if unknown. All records below it are done, but it trails the acknowledgements. */
  readonly startOffset: number | null
  /**
   * `startOffset` plus the records completed above it, or null if unknown. Records produced during the read inflate it.
   */
  readonly offset: number | null
  /** Why `offset` is unknown; null when it is known. */
  readonly offsetReason: string | null
}

/** How completely the coordinators, which lead the partitions of an internal topic, could be read. */
export interface CoordinatorsRead {
  /** The internal topic's partition count. It is 0 if the topic does not exist, and null if it is unknown. */
  readonly partitions: number | null
  /** The partitions without a leader. Their groups or transactions can be neither listed nor read. */
  readonly offline: readonly number[]
  /** One line for each other reason why something was not read. */
  readonly notRead: readonly string[]
}

export interface GroupOffsetsRead extends CoordinatorsRead {
  /** The offsets in the requested partitions, sorted by topic, partition and group. */
  readonly offsets: readonly CommittedOffset[]
  /** The same for share groups. */
  readonly shareOffsets: readonly ShareOffset[]
  /** The number of consumer groups whose offsets were read. */
  readonly groups: number
  /** Every group that a coordinator has listed. Kafka before 2.6 does not report whether it has members (null). */
  readonly listed: ReadonlyMap<string, { readonly hasMembers: boolean | null }>
}

/** A transaction that its coordinator has not ended. */
export interface CoordinatedTransaction {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
  /** As Kafka names it: Ongoing, PrepareCommit, PrepareAbort. */
  readonly state: string
  /** Its partitions among those requested. During a commit or an abort, only those that still lack the marker. */
  readonly partitions: readonly TopicPartition[]
}

/** A transactional producer, as one replica's log knows it. */
export interface ProducerInLog extends TopicPartition {
  readonly broker: number
  readonly producerId: number
  readonly producerEpoch: number
}

/** A transaction that is open in one replica's log. */
export interface OpenInLog extends ProducerInLog {
  /** Offset of its first record. */
  readonly startOffset: number
  /**
   * The coordinator epoch of the producer's last marker in this log. A marker with a lower one is rejected. Absent if
   * it is 0, or there is no marker.
   */
  readonly coordinatorEpoch?: number
}

export interface TransactionsRead extends CoordinatorsRead {
  readonly coordinated: readonly CoordinatedTransaction[]
  readonly openInLogs: readonly OpenInLog[]
  readonly producersInLogs: readonly ProducerInLog[]
  /** The partitions whose replica has not reported its producers. */
  readonly unreadLogs: readonly TopicPartition[]
}

/** A producer without transactions that a replica remembers, by default for a day after its newest timestamp. */
export interface IdempotentProducer extends TopicPartition {
  readonly id: bigint
  readonly epoch: number
}
