import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import type { BrokerState, PartitionState, TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { DirectoryWithRecords } from './led-to-read.js'

/** Whether the operator was asked for the disk with this replica's log, and no mount has it. */
export type UnreadableLogLookup = (broker: number, state: BrokerState | undefined, partition: TopicPartition) => boolean

/** The logs of online partitions that were read to detect emptied leaders. */
export interface EmptiedLeaderEvidence {
  /** All logs of the partitions whose leader may have been emptied, or that were seen with an empty log before. */
  readonly suspects: readonly PartitionEvidence[]
  /** The directories in which the leaders of the `suspects` hold records of partitions that are not suspect. */
  readonly records: readonly DirectoryWithRecords[]
  /** Whether the cluster looks new: the leaders of `suspects` have no records at all, and no internal topic exists. */
  readonly nothingWritten: boolean
  /** Whether an unavailable replica's disk is known to have no record that the leader's log lacks. Absent if no disk was read. */
  readonly holdsNothing?: (broker: number, state: PartitionState, leaderLog: ReplicaLog | null) => boolean
  /** Absent if no disk was asked for. */
  readonly isUnreadable?: UnreadableLogLookup
}

export const NO_LEADER_LOGS: EmptiedLeaderEvidence = { suspects: [], records: [], nothingWritten: false }

/**
 * A broker that leads partitions with an emptied log while other replicas are unavailable. Example: broker 1 returns
 * with a new disk and leads at offset 0, while broker 2 is down with 13 records. If broker 2 starts now, it truncates
 * all 13 (measured on 4.4.0: test/real-brokers/emptied-leader.test.ts).
 */
export interface EmptiedLeader {
  readonly broker: number
  readonly partitions: readonly TopicPartition[]
  /** The directories of the emptied logs, as far as they are known. */
  readonly directories: readonly string[]
  /** The ids of the unavailable replicas that may still hold the records and may return with them. */
  readonly whole: readonly number[]
  /** The ids of the in-sync followers, which have already truncated to the emptied log. */
  readonly cut: readonly number[]
  /** How many offsets were written to the emptied logs. Restoring the old records truncates them. */
  readonly writtenSince: number
}

/** Leaders that may have been emptied, grouped by the reason why that is uncertain. */
export interface PossiblyEmptiedLeaders {
  /**
   * - maybeEmptied: the leader's log begins in a recent epoch, and it is unknown whether older records existed.
   * - unread: the leader's log could not be read.
   * - mayLead: the broker does not lead yet, but would lead with its empty log once a broker in `away` starts.
   */
  readonly why: 'maybeEmptied' | 'unread' | 'mayLead'
  /** The ids of the leaders. */
  readonly brokers: readonly number[]
  readonly partitions: readonly TopicPartition[]
  /**
   * The brokers whose unavailable replicas may still hold the records. A replica that may itself have been emptied is
   * listed only if its partition has no other such replica.
   */
  readonly away: readonly number[]
}

export interface EmptiedLeaderFindings {
  /** The leader with the most partitions comes first. */
  readonly emptied: readonly EmptiedLeader[]
  readonly unsure: readonly PossiblyEmptiedLeaders[]
}
