import type { QuorumEpochs } from './quorum-epochs.js'

/** The facts that the KRaft controllers report and the brokers do not. */
export interface ControllerFacts {
  /**
   * The controllers' own unclean.leader.election.enable. True if any of them has it on. Otherwise null if one of them
   * did not report it.
   */
  readonly uncleanLeaderElection: boolean | null
  /** Null if the metadata log could not be read, or has a record of an unknown version. */
  readonly history: MetadataHistory | null
}

/**
 * An election of a replica that was in neither the ISR nor the ELR. This includes Kafka's fallback on a last known
 * leader that stopped uncleanly.
 */
export interface UncleanElection {
  readonly topicId: string
  readonly partition: number
  readonly leader: number
  readonly at: Date
}

/** The past of brokers and partitions, according to a metadata snapshot and the log after it. */
export interface MetadataHistory {
  /** The time at which this history starts. Null if it goes back to the cluster's creation. */
  readonly since: Date | null
  /** The log's leader epochs. Absent unless the active controller served the log, since a voter's disk may lag. */
  readonly epochs?: QuorumEpochs
  readonly brokers: ReadonlyMap<number, BrokerHistory>
  /** Keyed by `partitionName`. A partition whose replicas are all in sync has no entry. */
  readonly partitions: ReadonlyMap<string, PartitionHistory>
}

export interface BrokerHistory {
  /** The broker epoch, which rises with each start of the broker. */
  readonly epoch: number
  /** The time of the broker's last start. Null if that was before `since`. */
  readonly registeredAt: Date | null
  /** The ids of the log directories that the broker started with. Empty if this version of Kafka records none. */
  readonly directories: readonly string[]
  /** Directories that the broker once registered and later started without. `at` is null if that was before `since`. */
  readonly replaced: readonly { readonly directory: string; readonly at: Date | null }[]
}

export interface PartitionHistory {
  /** The current leader, or the last one if the partition is offline. Null if unknown. */
  readonly lastLeader: { readonly broker: number; readonly leaderEpoch: number | null } | null
  /** When a follower last caught up and completed the ISR. Absent if the metadata log does not show that. */
  readonly caughtUpAt?: Date
  /** In the order of the assignment. */
  readonly replicas: readonly ReplicaHistory[]
}

export interface ReplicaHistory {
  readonly broker: number
  /** The id of the replica's log directory. Null if none is recorded, or if the directory has failed. */
  readonly directory: string | null
  /** When the replica left the ISR. Null if it is in the ISR, never was, or left before `since`. */
  readonly leftIsrAt: Date | null
  /** Set if the replica left the ISR and is back. The brokers' metadata may not show that yet. */
  readonly hasRejoined?: true
  /**
   * Set if an unclean election has taken place since this replica was last in sync. `leaderEpoch` is the epoch before
   * that election.
   */
  readonly passedOver?: { readonly leaderEpoch: number }
  /**
   * Set if the replica has had successors: the partition has always had a leader from the ISR since this replica left
   * it. No leader can then lack the replica's committed records.
   */
  readonly isSucceeded?: true
  /**
   * Set if the broker started without the replica's directory, and the replica has not been in sync under another
   * leader since. Its log then began empty, in `leaderEpoch` or later. Only following another leader can have refilled
   * it.
   *
   * The metadata records directories, not files, so a log that someone copied into the new directory looks the same.
   * `unreported` means that the broker has a new directory, but has not yet reported the replica in it.
   */
  readonly emptied: { readonly at: Date | null; readonly leaderEpoch: number; readonly unreported?: true } | null
}
