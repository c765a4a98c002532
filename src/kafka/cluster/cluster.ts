import type { BrokerConfigRead, LogDirsRead, Permissions, RefreshedSnapshot, ReplicaLogInfoState } from './answers.js'
import type { GroupOffsetsRead, IdempotentProducer, OpenInLog, PartitionOffset, TransactionsRead } from './consumers.js'
import type { PartitionMap } from './partition-map.js'
import type { ClusterRecords } from './records.js'
import type { LogStart, PartitionEvidence } from './replica-log.js'
import type { UnloadedPartition } from './service.js'
import type { ClusterSnapshot, PartitionState, TopicConfig, TopicPartition } from './snapshot.js'
import type { CopyingReplica, ReplicationThrottle } from './throttles.js'

/**
 * A connected cluster: the port through which recovery/, repair/ and the front ends see and change one. Implemented by
 * connect.ts over the wire protocol. Nothing here retries: the caller decides.
 */
export interface Cluster {
  readonly records: ClusterRecords
  /** Reads brokers and all partitions; with what `options` names besides. Fails only if no broker could be reached. */
  snapshot(options: SnapshotOptions): Promise<ClusterSnapshot>
  /** Brings a snapshot up to date in what is wrong in it, cheaply: for watching. */
  refresh(previous: ClusterSnapshot): Promise<RefreshedSnapshot>
  /**
   * Reads just these partitions again, ELR included, from a broker whose view is fresh. For re-checks right before a write. `elr: false`: one request,
   * however many partitions their topics have; never before a write: which replica Kafka would elect depends on it.
   */
  readPartitions(partitions: readonly TopicPartition[], options?: { readonly elr: boolean }): Promise<PartitionsRead>
  /** Asks every replica's broker for its log. Never fails as a whole: a replica that was not read says why. */
  readReplicaLogs(partitions: readonly PartitionState[], options: ReplicaLogOptions): Promise<PartitionEvidence[]>
  /**
   * Where the logs of these partitions' leaders begin; what is missing was not read. Asks leaders alone, one request for 2,000 partitions, so it is cheap for
   * many. Never fails as a whole. @param durationMs ms
   * @param since asks for the first record that is not older instead. A log without one is missing too
   */
  leaderStarts(partitions: readonly PartitionState[], durationMs: number, since?: Date): Promise<PartitionMap<LogStart>>
  /**
   * When the last record of these partitions was written to the log on this broker: its greatest timestamp. One for each, in their order. The broker reads its
   * disk for it, so only when the operator asks; refused where it has a failed directory, and before Kafka 3.0. @throws TransportError
   */
  lastRecordTimes(broker: number, partitions: readonly TopicPartition[]): Promise<LastRecordTime[]>
  /** What consumer groups have committed for these partitions. Never fails as a whole. @param durationMs for all of it. ms */
  groupOffsets(partitions: readonly TopicPartition[], durationMs: number): Promise<GroupOffsetsRead>
  /** Asks these brokers whether they coordinate what they lead. `partitions` has the whole internal topics. Never fails. */
  unloadedCoordinators(
    partitions: readonly PartitionState[],
    brokers: readonly number[],
  ): Promise<{ readonly unloaded: readonly UnloadedPartition[]; readonly notChecked: readonly string[] }>
  /** OffsetCommit for a group without members. @throws RequestFailedError */
  commitOffsets(group: string, offsets: readonly PartitionOffset[], timeoutMs: number): Promise<PartitionAnswer[]>
  /** DeleteRecords below each offset, for partitions that this broker leads. @throws RequestFailedError */
  deleteRecords(leader: number, offsets: readonly PartitionOffset[], timeoutMs: number): Promise<PartitionAnswer[]>
  /** WriteTxnMarkers with an ABORT marker, for a transaction that is open in a leader's log. @throws RequestFailedError */
  abortTransaction(open: OpenInLog, timeoutMs: number): Promise<PartitionAnswer[]>
  /** Whether these replicas know a transactional producer, by topic. A topic is absent if none of its replicas has answered. */
  transactionalTopics(
    replicas: readonly (TopicPartition & { readonly broker: number })[],
    durationMs: number,
  ): Promise<ReadonlyMap<string, boolean>>
  /** Those that these replicas remember. A replica that does not answer adds none. */
  idempotentProducers(
    replicas: readonly (TopicPartition & { readonly broker: number })[],
    durationMs: number,
  ): Promise<readonly IdempotentProducer[]>
  /**
   * Unfinished transactions on these partitions, by their coordinators and in the log of the replica on `broker`. Never fails as a whole.
   * @param durationMs for all of it. ms
   */
  transactions(
    replicas: readonly (TopicPartition & { readonly broker: number })[],
    durationMs: number,
  ): Promise<TransactionsRead>
  /** Reassignments in progress among these partitions, by partitionName, with what each adds and removes, as the controller reports them. */
  pendingMoves(partitions: readonly TopicPartition[]): Promise<ReadonlyMap<string, PendingMove>>
  /** Which brokers offer what; asks every broker for its versions. */
  capabilities(): Promise<Capabilities>
  /** What this user may do on the cluster and on these topics (KIP-430). Writes nothing, tries nothing out. */
  permissions(topics: readonly string[]): Promise<Permissions>
  /** The log directories of one broker, with which replicas lie in each: a cheap part of a snapshot. @throws TransportError */
  directories(broker: number): Promise<LogDirsRead>
  /** log.dirs, metadata.log.dir and process.roles of one broker, as that broker reports them. Never fails. */
  brokerConfig(broker: number): Promise<BrokerConfigRead>
  /** The throttles that slow these followers. Null if the settings cannot be read. */
  replicationThrottles(replicas: readonly CopyingReplica[]): Promise<readonly ReplicationThrottle[] | null>
  /** The configuration of these topics, healthy ones too; those that could not be read are missing. @throws TransportError */
  topicConfigs(topics: readonly string[]): Promise<ReadonlyMap<string, TopicConfig>>
  /** Each topic's own unclean.leader.election.enable. Every topic is in the result. @throws TransportError */
  uncleanOverrides(topics: readonly string[]): Promise<ReadonlyMap<string, OverrideRead>>
  /** IncrementalAlterConfigs of that one setting; null deletes the override. At most 1,000 topics. */
  alterUncleanOverrides(values: ReadonlyMap<string, boolean | null>, timeoutMs: number): Promise<TopicAnswer[]>
  /**
   * Asks every server that was named for its cluster: where they belong to more than one, nothing is written (by `reorder` and `elect` neither).
   * To be called before anyone is asked to confirm a write. @throws RequestFailedError, NoBrokerReachableError
   */
  refuseMixedClusters(): Promise<void>
  /** AlterPartitionReassignments with exactly these orders. At most 1,000 partitions. */
  reorder(orders: readonly AssignmentOrder[], timeoutMs: number): Promise<PartitionAnswer[]>
  /** Cancels pending reassignments: Kafka drops the replicas that they were adding. At most 1,000 partitions. */
  cancelMoves(partitions: readonly TopicPartition[], timeoutMs: number): Promise<PartitionAnswer[]>
  /** ElectLeaders for exactly these partitions. At most 1,000. */
  elect(election: Election | PreferredElection, timeoutMs: number): Promise<PartitionAnswer[]>
  /** Who would take these two requests now, and in which versions. Sends neither. */
  writingTarget(): Promise<WritingTarget>
  close(): Promise<void>
}

export interface SnapshotOptions {
  /** Log directories of every live broker (DescribeLogDirs). */
  readonly logDirs: boolean
  /** With logDirs: which replicas lie in each directory, not just how many. Some 100 bytes of memory for each. */
  readonly placements?: boolean
  /** With logDirs: keep `offlinePlacements`, for logs that are read right afterwards. */
  readonly offlinePlacements?: boolean
  /** ELR of topics with something wrong (DescribeTopicPartitions), where offered. */
  readonly elr: boolean
  /** Configuration of topics with something wrong (DescribeConfigs). */
  readonly configs: boolean
  /** DescribeQuorum. */
  readonly quorum: boolean
  /** The one read before, if any: partitions that are as they were are its objects. */
  readonly previous?: ClusterSnapshot | null
}

export interface ReplicaLogOptions {
  /** A broker that has not reported a log within this time is late. ms */
  readonly durationMs: number
  /** The whole epoch history, not just the last epochs: needed for losses. */
  readonly history: boolean
  /** Log directory and size of each replica, too (DescribeLogDirs). Default: with the history. */
  readonly placements?: boolean
  /** The `offlinePlacements` of the snapshot that the partitions come from: what they give is not asked again. */
  readonly offlinePlacements?: ClusterSnapshot['offlinePlacements']
  /** What was read before (a plan's evidence): the epochs are looked for there first, which saves rounds. Never believed. */
  readonly expected?: readonly PartitionEvidence[]
  /** A broker has answered, or will not. */
  readonly onProgress?: (progress: LogReadProgress) => void
}

/** Brokers; those that are known to be down are not asked, and not counted. */
export interface LogReadProgress {
  /** Reported their logs. */
  readonly answered: number
  /** Timed out, refused, or lost. */
  readonly failed: number
  readonly asked: number
}

/** none: it has no record with a timestamp. refused: it was not looked for; one line, why. */
export type LastRecordTime =
  | { readonly kind: 'time'; readonly offset: number; readonly at: Date }
  | { readonly kind: 'none' }
  | { readonly kind: 'refused'; readonly reason: string }

export interface PartitionsRead {
  readonly found: readonly PartitionState[]
  /** Named partitions that the cluster does not have, or does not show us. */
  readonly missing: readonly (TopicPartition & {
    readonly code: 'unknownTopic' | 'unknownPartition' | 'permission' | 'error'
    readonly text: string
  })[]
  /** Brokers that the controller counts on, as this same read reported; those that serve on another listener alone, as the last snapshot did. */
  readonly brokersUp: ReadonlySet<number>
  readonly clusterId: string
}

export interface AssignmentOrder extends TopicPartition {
  readonly replicas: readonly number[]
  /** The number of replicas may differ from the present target's. Without it a broker refuses that, where it can. */
  readonly resizes?: true
}

/** A reassignment in progress. */
export interface PendingMove {
  /** The assignment once it is complete. */
  readonly target: readonly number[]
  readonly adding: readonly number[]
  readonly removing: readonly number[]
}

/** A topic's own value of a setting (null: it has none), or Kafka's name of the error that it was answered with. */
export type OverrideRead = { readonly value: boolean | null } | { readonly error: string }

export type TopicAnswer = Omit<PartitionAnswer, 'partition'>

export type Election =
  | { readonly kind: 'unclean'; readonly partitions: readonly TopicPartition[] }
  | { readonly kind: 'designated'; readonly partitions: readonly (TopicPartition & { readonly leader: number })[] }

/** Makes the first replica of each assignment the leader, if it is in sync. */
export interface PreferredElection {
  readonly kind: 'preferred'
  readonly partitions: readonly TopicPartition[]
}

/** Which broker a writing request goes to. */
export interface WritingTarget {
  /** Null: the bootstrap connection, whose broker is not known. */
  readonly broker: number | null
  /** `host:port` of the connection. */
  readonly address: string
  /** KRaft: it hands the request on to the controller. ZooKeeper mode: it is the controller. */
  readonly forwards: boolean
  /** Versions that would be used. */
  readonly alterVersion: number
  readonly electVersion: number
}

/** What the cluster answered for one partition; code 0 is no proof that anything was done (measured). */
export interface PartitionAnswer extends TopicPartition {
  readonly code: number
  /** Kafka's name of the code, ELECTION_NOT_NEEDED for 84. */
  readonly name: string
  readonly message: string | null
  readonly retriable: boolean
}

/**
 * A request as a whole came to nothing. `sent` false: it never left, nothing was changed. `sent` true: it may have been
 * carried out; read the state before anything else.
 */
export class RequestFailedError extends Error {
  override readonly name: string = 'RequestFailedError'
  constructor(
    message: string,
    readonly sent: boolean,
    readonly reason:
      | 'timeout'
      | 'connection'
      | 'refusedReadOnly'
      | 'mixedClusters'
      | 'malformed'
      | 'unsupported'
      | 'errorCode',
    readonly retriable: boolean,
    /** Kafka's name of the error, where an error code was the reason. */
    readonly code: string | null = null,
  ) {
    super(message)
  }
}

export interface BrokerCapabilities {
  readonly id: number
  /** ElectLeaders 3 is advertised. */
  readonly designatedElection: boolean
  /** It answered GetReplicaLogInfo about a known partition. */
  readonly replicaLogInfo: boolean
  readonly replicaLogInfoState: ReplicaLogInfoState
  /** Api name to version range. */
  readonly apis: ReadonlyMap<string, readonly [min: number, max: number]>
}

export interface Capabilities {
  /** By what the brokers advertise; unknown: nothing of it proves one or the other. */
  readonly mode: 'kraft' | 'zookeeper' | 'unknown'
  readonly brokers: readonly BrokerCapabilities[]
  /** The key that GetReplicaLogInfo was configured with; null: none, it is not used. */
  readonly replicaLogInfoApiKey: number | null
  /**
   * designated where every reachable broker offers it and has answered GetReplicaLogInfo, reorder on stock brokers, null where the mode is unknown (needs
   * naming).
   */
  readonly method: 'designated' | 'reorder' | null
  /** This user may send what elects (ALTER and DESCRIBE on the cluster), as the brokers report it; null: not reported. */
  readonly mayElect: boolean | null
  /** The finalized feature eligible.leader.replicas.version is above 0. */
  readonly elr: boolean
}

/**
 * So many partitions a writing request names at most. Controllers serve no more of a KIP-1275 request; Kafka limits no other. One
 * batch is also what a failure can leave half done, so that more would make one mistake larger.
 */
export const PARTITIONS_PER_WRITE = 1_000

/** A snapshot with all that a situation needs. `previous`: its unchanged partitions are not kept twice. */
export function takeSnapshot(
  cluster: Pick<Cluster, 'snapshot'>,
  logDirs: boolean,
  previous: ClusterSnapshot | null = null,
): Promise<ClusterSnapshot> {
  return cluster.snapshot({ logDirs, offlinePlacements: logDirs, elr: true, configs: true, quorum: true, previous })
}
