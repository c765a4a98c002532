import type { Assessment } from '../../assessment/assessment.js'
import type { Alarm } from '../../incident/detectors/alarm.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { type PartitionState, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'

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
}

/**
 * The logs of an offline partition on which the assessment is based. Undefined if the assessment is older than the
 * partition's outage, or knows only a deleted topic of the same name.
 */
export function assessedLogsOf(state: PartitionState, assessment: Assessment | null): PartitionEvidence | undefined {
  const logs = assessment?.reading.logs.get(partitionName(state))
  return logs?.state.leader === null && logs.state.topicId === state.topicId ? logs : undefined
}

/** The offline partitions of the newest snapshot. They are shown at once, seconds before they are assessed. */
export interface Outage {
  readonly clusterId: string
  /** Sorted by topic and partition. */
  readonly partitions: readonly OfflinePartition[]
  /** The last assessment for which brokers answered, or null if there has been none. */
  readonly assessment: Assessment | null
  readonly alarms: readonly Alarm[]
  /** Whether the logs of new or changed partitions are being read. */
  readonly isReading: boolean
  /** What could not be read, one line each. */
  readonly problems: readonly string[]
}
