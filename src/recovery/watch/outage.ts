import type { Assessment } from '../../assessment/assessment.js'
import type { Alarm } from '../../incident/detectors/alarm.js'
import type { LogReadProgress } from '../../kafka/cluster/cluster.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import type { PartitionState, TopicPartition } from '../../kafka/cluster/snapshot.js'

/** When a partition went offline. With `before`, it was already offline at the first read, whose time is `at`. */
export interface OfflineSince {
  readonly kind: 'before' | 'at'
  readonly at: Date
}

/** A partition without a leader. It stays the same object until something about it changes. */
export interface OfflinePartition extends TopicPartition {
  /** The state in the newest snapshot. */
  readonly state: PartitionState
  readonly since: OfflineSince
  /** The logs on which its last assessment was based, or null if it has not been assessed yet. */
  readonly evidence: PartitionEvidence | null
  /** Whether the partition has changed since that assessment. */
  readonly outdated: boolean
}

/** The progress of a log read. `brokers` is null until the first broker has answered. */
export interface LogReading {
  readonly partitions: number
  readonly brokers: LogReadProgress | null
}

/** The offline partitions of the newest snapshot. They are shown at once, seconds before they are assessed. */
export interface Outage {
  readonly clusterId: string
  /** Sorted by topic and partition. */
  readonly partitions: readonly OfflinePartition[]
  /** The number of partitions that are not assessed yet, and of those whose assessment is outdated. */
  readonly notRead: number
  readonly outdated: number
  /** The last assessment for which brokers answered, or null if there has been none. */
  readonly assessment: Assessment | null
  readonly alarms: readonly Alarm[]
  readonly reading: LogReading | null
  /** What could not be read, one line each. */
  readonly problems: readonly string[]
}
