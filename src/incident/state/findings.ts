import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { OffsetRange } from '../../kafka/replication/ranges.js'

// The findings of the checks after a recovery, as the incident state stores them. The closing steps act on them.

export interface ServedAgain {
  readonly from: number
  /** Exclusive. Null if unknown. */
  readonly end: number | null
  /**
   * The exclusive ends of the leader's records that are `proven` and `likely` deleted (see `DeletionEvidence`). Each is
   * absent if there are none.
   */
  readonly provenEnd?: number
  readonly likelyEnd?: number
}

/** The seemingly deleted offsets that are known to be on the deleting replica's branch. */
export interface DeletionEvidence {
  /** The offsets below a log start that a running broker has reported. */
  readonly proven: readonly OffsetRange[]
  /**
   * `proven`, plus the offsets whose deletion only a disk or a shortened epoch history suggests. Lost files look the
   * same.
   */
  readonly likely: readonly OffsetRange[]
}

/** The result of comparing the batches of a partition's replicas after a recovery. See replica-checks.ts. */
export interface ReplicaCheck {
  readonly leaderEpoch: number
  /** The replicas that were compared. */
  readonly compared: readonly number[]
  /** The replicas that are still to be compared. Those whose records are gone are left out. */
  readonly pending: readonly number[]
  readonly differences: readonly ReplicaDifference[]
}

/** A replica has records of a truncated branch, at least at these offsets. Both are inclusive. */
export interface ReplicaDifference {
  readonly broker: number
  readonly from: number
  readonly to: number
  /**
   * Set if the replica instead has a damaged batch there, which is intact on another. Comparing epochs does not show
   * that.
   */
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
  /** Set once the brokers have deleted their logs, so that the replicas may be added again. */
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
   * - unread: it may be `open` or `stuck`, because the leader or the coordinators have not shown otherwise.
   * - unsearched: it may be `merged`, because the batches around the outage could not be read.
   * - unsupported: a broker is older than Kafka 2.8, and cannot be asked.
   */
  readonly kind: 'open' | 'stuck' | 'merged' | 'maybeMerged' | 'ending' | 'unread' | 'unsearched' | 'unsupported'
  /** Present if the transaction is stuck. */
  readonly transactionalId?: string
  /** The transaction's first offset that was read. Null if unknown. */
  readonly offset: number | null
}
