import type { Assessment } from '../../assessment/assessment.js'
import type { Alarm } from '../../incident/detectors/alarm.js'
import type { LogReadProgress } from '../../kafka/cluster/cluster.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import type { PartitionState, TopicPartition } from '../../kafka/cluster/snapshot.js'

/** before: it was offline already at the first read, which was made `at`. */
export interface OfflineSince {
  readonly kind: 'before' | 'at'
  readonly at: Date
}

/** A partition without a leader. It stays the same object until something about it changes. */
export interface OfflinePartition extends TopicPartition {
  /** From the newest snapshot. */
  readonly state: PartitionState
  readonly since: OfflineSince
  /** The logs that its verdict rests on. Null: it has no verdict yet. */
  readonly evidence: PartitionEvidence | null
  /** It has changed since its verdict. */
  readonly outdated: boolean
}

/** A log read in progress. `brokers` null: none has answered yet. */
export interface LogReading {
  readonly partitions: number
  readonly brokers: LogReadProgress | null
}

/** The offline partitions of the newest snapshot, which arrives seconds before their verdicts do. */
export interface Outage {
  readonly clusterId: string
  /** By topic, then partition. */
  readonly partitions: readonly OfflinePartition[]
  /** The number of partitions without a verdict, and of those whose verdict is outdated. */
  readonly notRead: number
  readonly outdated: number
  /** The last assessment for which brokers answered. Null: there was none yet. */
  readonly assessment: Assessment | null
  readonly alarms: readonly Alarm[]
  readonly reading: LogReading | null
  /** What could not be read, one line each. */
  readonly problems: readonly string[]
}
