import type { TopicPartition } from './snapshot.js'

// What consumers and transactions depend on, as the port (cluster.ts) answers it.

export const OFFSETS_TOPIC = '__consumer_offsets'

/** The partition of __consumer_offsets that stores a group: Java's hash of its id, as in GroupCoordinator.partitionFor. */
export function coordinatingPartition(group: string, partitions: number): number {
  let hash = 0
  for (let index = 0; index < group.length; index += 1) hash = (Math.imul(hash, 31) + group.charCodeAt(index)) | 0
  return hash === -(2 ** 31) ? 0 : Math.abs(hash) % partitions
}

export interface PartitionOffset extends TopicPartition {
  readonly offset: number
}

/** Where a consumer group goes on reading one partition. */
export interface CommittedOffset extends TopicPartition {
  readonly group: string
  /** Of the next record that it wants. */
  readonly offset: number
  /** Of the last record before that; null: its client committed none. */
  readonly leaderEpoch: number | null
  /** What its client has stored with the offset. Absent: nothing. */
  readonly metadata?: string
}

/** Where a share group continues in one partition that it reads. */
export interface ShareOffset extends TopicPartition {
  readonly group: string
  /** The stored start offset. Every record below it is done, but it trails the last acknowledgements. Null: unknown. */
  readonly startOffset: number | null
  /** `startOffset` plus the records completed above it; too high by what was produced during the read. Null: unknown. */
  readonly offset: number | null
  /** Why `offset` is unknown; null when it is known. */
  readonly offsetReason: string | null
}

/** How far the coordinators could be read that lead an internal topic. */
export interface CoordinatorsRead {
  /** Partitions of the internal topic; 0: the cluster does not have it, so nothing is coordinated. Null: unknown. */
  readonly partitions: number | null
  /** Those without a leader: what they coordinate can neither be listed nor read. */
  readonly offline: readonly number[]
  /** One line for each other cause why something was not read. Empty: everything was read but for `offline`. */
  readonly notRead: readonly string[]
}

export interface GroupOffsetsRead extends CoordinatorsRead {
  /** Of the partitions that were asked for, by topic, partition and group. */
  readonly offsets: readonly CommittedOffset[]
  /** The same for share groups. */
  readonly shareOffsets: readonly ShareOffset[]
  /** Consumer groups whose offsets were read. */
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
  /** Of those asked for; while it is being ended only those that lack its end marker. */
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
  /** Of the producer's last marker in this log, which rejects a marker with a lower one. Absent: it is 0, or there is no marker. */
  readonly coordinatorEpoch?: number
}

export interface TransactionsRead extends CoordinatorsRead {
  readonly coordinated: readonly CoordinatedTransaction[]
  readonly openInLogs: readonly OpenInLog[]
  readonly producersInLogs: readonly ProducerInLog[]
}

/** A producer without transactions that a replica remembers, by default for a day after its newest timestamp. */
export interface IdempotentProducer extends TopicPartition {
  readonly id: bigint
  readonly epoch: number
}
