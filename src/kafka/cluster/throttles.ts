import type { TopicPartition } from './snapshot.js'

/** A follower, and the leader from which it copies. */
export interface CopyingReplica extends TopicPartition {
  readonly leader: number
  readonly follower: number
}

export interface ReplicationThrottle {
  /** Null if the throttle is the default of all brokers. */
  readonly broker: number | null
  readonly setting: string
  /** Null if the broker hides the value. */
  readonly bytesPerSecond: number | null
}
