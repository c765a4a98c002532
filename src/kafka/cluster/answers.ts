import type { ClusterSnapshot, LogDir } from './snapshot.js'
import type { VoterEntry } from './voter-set.js'

// The result types of `Cluster` (cluster.ts). They are separate so that its readers need not import it.

/** Kafka's AclOperations that matter here (org.apache.kafka.common.acl.AclOperation). */
export type AclOperation =
  'READ' | 'WRITE' | 'ALTER' | 'DESCRIBE' | 'CLUSTER_ACTION' | 'DESCRIBE_CONFIGS' | 'ALTER_CONFIGS' | 'IDEMPOTENT_WRITE'

/** Whether each operation is allowed on a resource. An operation without an entry was not reported. */
export type AllowedOperations = ReadonlyMap<AclOperation, boolean>

/** What the brokers' authorizer reports that this user may do. Without one, all is allowed. No write is attempted. */
export interface Permissions {
  /** Includes IDEMPOTENT_WRITE only if the broker demands that of a producer. */
  readonly cluster: AllowedOperations
  /** The operations on each topic that was asked about. */
  readonly topics: ReadonlyMap<string, AllowedOperations>
  /** The operations on a topic that does not exist, which shows what is allowed on all topics rather than by name. */
  readonly everyTopic: AllowedOperations
  /** The operations of the controllers' login on the cluster. Absent if no controller was named. */
  readonly controllers?: AllowedOperations
}

/** The broker settings on which a repair depends. */
export interface BrokerConfig {
  /** The entries of log.dirs in order, or else log.dir. */
  readonly logDirs: readonly string[]
  /** metadata.log.dir, which defaults to the first of log.dirs. Null in ZooKeeper mode. */
  readonly metadataLogDir: string | null
  /** The entries of process.roles: `broker`, `controller` or both. Empty in ZooKeeper mode. */
  readonly processRoles: readonly string[]
}

export type BrokerConfigRead =
  /** `voters` has the entries of controller.quorum.voters. It is absent if that is not set, as with a dynamic quorum. */
  | {
      readonly kind: 'read'
      readonly config: BrokerConfig
      readonly voters?: readonly VoterEntry[]
      /** The `host:port` of each ZooKeeper server. Absent in KRaft mode. */
      readonly zookeeper?: readonly string[]
      /** Set during a migration from ZooKeeper to KRaft. */
      readonly isMigrating?: true
      /**
       * The broker's default of min.insync.replicas. Set only if it enforces that even on partitions with fewer
       * replicas, as before Kafka 3.7.
       */
      readonly strictMinIsr?: number
      /** The broker's offsets.topic.replication.factor. */
      readonly offsetsReplicas?: number
    }
  /** `text` says in one line what is unknown, and what would help. */
  | { readonly kind: 'notRead'; readonly text: string }

export type LogDirsRead =
  /** `topics` names every topic with a replica on the broker, including those that this user may not describe. */
  | { readonly kind: 'read'; readonly logDirs: readonly LogDir[]; readonly topics: ReadonlySet<string> }
  | { readonly kind: 'notAllowed' }
  | { readonly kind: 'error'; readonly text: string }

/** A snapshot of which only a part was read again. */
export interface RefreshedSnapshot {
  readonly snapshot: ClusterSnapshot
  /**
   * Whether something outside that part must have changed too, because a broker came or went, a log directory failed or
   * returned, or a partition was deleted. Only a full read shows what.
   */
  readonly fullReadNeeded: boolean
}

/**
 * Whether one broker supports GetReplicaLogInfo (KIP-1275).
 * - notConfigured: no API key was configured, and no Kafka release defines one.
 * - notOffered: the broker lacks ElectLeaders 3 or that key.
 * - unknown: the broker was not asked, or not reached.
 * - proven: it answered for a known partition.
 * - refused: it closed the connection, stayed silent, or answered something else. It is never asked again.
 */
export type ReplicaLogInfoState = 'notConfigured' | 'notOffered' | 'unknown' | 'proven' | 'refused'
