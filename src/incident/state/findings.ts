import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { LostRange } from '../../kafka/replication/ranges.js'

// What the checks after a recovery have found, as the incident state keeps it. The closing steps act on it.

export interface ServedAgain {
  readonly from: number
  /** Exclusive. Null: unknown. */
  readonly end: number | null
  /**
   * The exclusive ends of the leader's records that are `proven` and `likely` deleted (see `DeletionEvidence`). Each is
   * absent if there are none.
   */
  readonly provenEnd?: number
  readonly likelyEnd?: number
}

/** Of the offsets that seem deleted, those that are known to be of the deleting replica's branch. */
export interface DeletionEvidence {
  /** A running broker has reported a log start above them. */
  readonly proven: readonly LostRange[]
  /** The proven ones, and those that only a disk or a shortened epoch history suggests. Lost files look the same. */
  readonly likely: readonly LostRange[]
}

/** What the batches of a partition's replicas have shown after a recovery. See replica-checks.ts. */
export interface ReplicaCheck {
  readonly leaderEpoch: number
  /** The replicas that were compared. */
  readonly compared: readonly number[]
  /** The other replicas, without those whose records are gone. */
  readonly pending: readonly number[]
  readonly differences: readonly ReplicaDifference[]
}

/** A replica has records of a truncated branch, at least at these offsets. Both are inclusive. */
export interface ReplicaDifference {
  readonly broker: number
  readonly from: number
  readonly to: number
  /** It has a damaged batch there instead, which another replica has whole. Comparing epochs does not show that. */
  readonly isDamaged?: true
}

/** The replicas of one partition that are removed from it and added again, so that they copy the leader's log. */
export interface ReplicaRepair extends TopicPartition {
  readonly topicId: string | null
  readonly differences: readonly ReplicaDifference[]
  /** The assignments before the repair, while the replicas are removed, and afterwards. */
  readonly from: readonly number[]
  readonly kept: readonly number[]
  readonly to: readonly number[]
  /** The brokers have deleted their logs, so that they may be added again. */
  readonly isRemoved?: true
}

/** A transaction that has lost its end marker, or may have. */
export interface TransactionFinding extends TopicPartition {
  /**
   * - open: no coordinator will end it, so it blocks read_committed consumers.
   * - stuck: the leader rejects its coordinator's marker, so its transactional id is blocked.
   * - merged: it has become a part of its producer's next transaction.
   * - maybeMerged: its records continue after the outage, and the old transaction protocol does not show whether it had ended.
   * - ending: it is still open, and its coordinator may end it. That is normal, and is only checked again.
   * - unread: the partition could not be checked.
   * - unsupported: a broker is older than Kafka 2.8, and cannot be asked.
   */
  readonly kind: 'open' | 'stuck' | 'merged' | 'maybeMerged' | 'ending' | 'unread' | 'unsupported'
  /** Present if the transaction is stuck. */
  readonly transactionalId?: string
  /** Its first offset that was read. Null: unknown. */
  readonly offset: number | null
}
