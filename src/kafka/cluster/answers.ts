import type { ClusterSnapshot, LogDir } from './snapshot.js'

// What the port (cluster.ts) answers, as types: the readers that make them import these, and not the port its readers.

/** Kafka's AclOperations that matter here (org.apache.kafka.common.acl.AclOperation). */
export type AclOperation =
  'READ' | 'WRITE' | 'ALTER' | 'DESCRIBE' | 'CLUSTER_ACTION' | 'DESCRIBE_CONFIGS' | 'ALTER_CONFIGS' | 'IDEMPOTENT_WRITE'

/** Whether each operation is allowed on a resource; one that is missing here was not reported. */
export type AllowedOperations = ReadonlyMap<AclOperation, boolean>

/** What this user may do, as the brokers' own authorizer says; without an authorizer everything. Nothing that writes is tried. */
export interface Permissions {
  /** It includes IDEMPOTENT_WRITE only if the broker demands that of a producer. */
  readonly cluster: AllowedOperations
  /** By topic, of those asked for. */
  readonly topics: ReadonlyMap<string, AllowedOperations>
  /** On a topic that no one has: what is allowed on every topic, and not just on some by name. */
  readonly everyTopic: AllowedOperations
  /** On the cluster, for the controllers' login. Absent: no controller was named. */
  readonly controllers?: AllowedOperations
}

/** What of a broker's own configuration a repair depends on. */
export interface BrokerConfig {
  /** log.dirs, in its order; without it the single log.dir. */
  readonly logDirs: readonly string[]
  /** metadata.log.dir; where it is not set Kafka takes the first of log.dirs. Null in ZooKeeper mode: there is none. */
  readonly metadataLogDir: string | null
  /** `broker`, `controller`; empty in ZooKeeper mode. */
  readonly processRoles: readonly string[]
}

export type BrokerConfigRead =
  /** `voters`: the ids in controller.quorum.voters. Absent: it is not set, as with a dynamic quorum. */
  | {
      readonly kind: 'read'
      readonly config: BrokerConfig
      readonly voters?: readonly number[]
      /** The `host:port` of each ZooKeeper server. Absent in KRaft mode. */
      readonly zookeeper?: readonly string[]
      /** Set during a migration from ZooKeeper to KRaft. */
      readonly isMigrating?: true
      /** Its default of min.insync.replicas, if it enforces that even on partitions with fewer replicas, as before Kafka 3.7. */
      readonly strictMinIsr?: number
    }
  /** One line: what is not known, and what would help. */
  | { readonly kind: 'notRead'; readonly text: string }

export type LogDirsRead =
  /** `topics`: names of all that have a replica there, also of those that this user may not see. */
  | { readonly kind: 'read'; readonly logDirs: readonly LogDir[]; readonly topics: ReadonlySet<string> }
  | { readonly kind: 'notAllowed' }
  | { readonly kind: 'error'; readonly text: string }

/** A snapshot brought up to date in part. */
export interface RefreshedSnapshot {
  readonly snapshot: ClusterSnapshot
  /**
   * Something outside of what was read must have changed too: a broker came or went, a log directory failed or came back, a
   * partition was deleted. Only reading everything again shows what.
   */
  readonly fullReadNeeded: boolean
}

/**
 * What is known of GetReplicaLogInfo on one broker. `notConfigured`: no key was named, and no release defines one. `notOffered`: the
 * broker lacks ElectLeaders 3 or that key. `unknown`: not asked, or not reached. `proven`: it answered about a known partition. `refused`:
 * it closed the connection, stayed silent, or answered something else; it is never asked again.
 */
export type ReplicaLogInfoState = 'notConfigured' | 'notOffered' | 'unknown' | 'proven' | 'refused'
