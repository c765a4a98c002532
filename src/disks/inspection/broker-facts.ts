import type { Layout, NodeConfig } from '../../hosts/layout.js'
import type { QuorumEpochs } from '../../kafka/cluster/controllers/quorum-epochs.js'
import {
  hasRole,
  INTERNAL_TOPICS,
  lastLeader,
  type PartitionState,
  partitionName,
  type TopicConfig,
} from '../../kafka/cluster/snapshot.js'
import type { OffsetRange } from '../../kafka/replication/ranges.js'
import { detectKafkaVariant, detectQuorumRole, type KafkaVariant, modeOfMetaVersions, type QuorumRole } from './node.js'
import type { DiskFactsForStart, LogDirFacts, LogFacts } from './start-facts.js'

/** What the cluster, the host and the incident state know about a broker. Its disks are checked against this. */
export interface StartCheckContext {
  readonly broker: number
  /** The broker's paths and settings on its host, or null without access to the host. */
  readonly layout: Layout | null
  /** Null if no cluster was read. */
  readonly clusterId: string | null
  /** The partitions by name. While no broker answers, they come from the incident state and may be incomplete. */
  readonly partitions: ReadonlyMap<string, PartitionState>
  readonly hasAllPartitions: boolean
  /** The configuration of each topic for which it was read. */
  readonly topicConfigs: ReadonlyMap<string, TopicConfig>
  /** The ids of all brokers, or null if they are unknown. */
  readonly brokers: readonly number[] | null
  /** The directory ids that the broker last registered. The list is empty if they are unknown. */
  readonly directoryIds: readonly string[]
  /**
   * The leader epochs of the running controllers' metadata log. It has only the present epoch if that log was not read,
   * and is empty without a quorum.
   */
  readonly quorumEpochs: QuorumEpochs
  /** Whether the comparison of all nodes' metadata logs has shown that this one must not be used. */
  readonly hasRivalMetadata: boolean
  /** The ids of the controllers, or null if they are unknown. */
  readonly voters: readonly number[] | null
  /**
   * Whether the partitions come from the metadata log on the controllers' disks, and this broker, which is now stopped,
   * was still unfenced at the end of that metadata log.
   */
  readonly ranToTheEnd: boolean
  /** The names of the partitions for which a running leader holds every record of this broker's log. */
  readonly spare: ReadonlySet<string>
  /** The offsets that are saved, or that the operator has given up, by partition name. */
  readonly saved: ReadonlyMap<string, readonly OffsetRange[]>
}

/** Everything that the start checks know about a broker: its disks, their context, and lookups built from both. */
export interface BrokerFacts extends DiskFactsForStart, StartCheckContext {
  readonly kafkaKind: KafkaVariant | null
  /** The mode that the meta.properties files show, whatever the settings say. */
  readonly formattedFor: NodeConfig['mode']
  readonly role: QuorumRole | null
  /** The directory in which Kafka looks for the metadata log, or undefined if it is not among those read. */
  readonly metadataDir: LogDirFacts | undefined
  /** The logs whose folders have no -stray, -future or -delete suffix, by partition name. */
  readonly current: ReadonlyMap<string, readonly LogFacts[]>
  /** The topic ids that occur in `partitions`. */
  readonly topicIds: ReadonlySet<string | null>
  /** The names of the partitions that a checkpoint lists, but that have no folder in any directory. */
  readonly missingLogs: readonly string[]
}

/**
 * Combines the facts from a broker's disks with their context. If the node is the only voter and its own metadata log
 * can be replayed without damage, that log replaces what the cluster reported, because it is all that the node will
 * know when it starts. The remains of a crash at the end of that log do not count as damage.
 */
export function brokerFactsOf(onDisk: DiskFactsForStart, given: StartCheckContext): BrokerFacts {
  const { dirs } = onDisk
  const config = given.layout?.config ?? null
  const metadataDir = dirs.find(({ path, metadata }) => (config?.metadataDir ?? (metadata && path)) === path)
  const { voters = null, image = null, damage = null } = metadataDir?.metadata ?? {}
  const role = detectQuorumRole(given.broker, config, voters, given.voters)
  const isOwnImage =
    role === 'onlyVoter' && !given.hasRivalMetadata && image !== null && (damage === null || damage.of === 'end')
  const expected: StartCheckContext = !isOwnImage
    ? given
    : {
        ...given,
        partitions: new Map(image.partitions.map((state) => [partitionName(state), state])),
        hasAllPartitions: true,
        topicConfigs: image.topicConfigs,
        brokers: image.brokers.map(({ id }) => id),
        directoryIds: image.history.brokers.get(given.broker)?.directories ?? [],
      }
  const versions = dirs
    .filter(({ meta }) => meta !== null)
    .map((dir) => (/^version=1/m.test(dir.metaText ?? '') ? 1 : 0))
  const hasDirectoryIds = expected.directoryIds.length > 0 || dirs.some(({ meta }) => meta?.directoryId != null)
  const logs = dirs.flatMap((dir) => (dir.isScanned ? dir.logs : []))
  const named = new Set(logs.map(partitionName))
  return {
    ...onDisk,
    ...expected,
    kafkaKind: detectKafkaVariant(config, versions, hasDirectoryIds),
    // Only KRaft writes node.id. So that key proves the mode, even in a file that is cut off before `version=1`.
    formattedFor: modeOfMetaVersions(dirs.some(({ metaText }) => /^node\.id/m.test(metaText ?? '')) ? [1] : versions),
    role,
    metadataDir,
    current: Map.groupBy(
      logs.filter((log) => log.role === 'current'),
      partitionName,
    ),
    topicIds: new Set([...expected.partitions.values()].map(({ topicId }) => topicId)),
    missingLogs: dirs.flatMap(({ missingLogs }) => missingLogs.filter((name) => !named.has(name))),
  }
}

/**
 * Returns the cluster id that the cluster reports. If there is none, it uses the id in the metadata log's directory, as
 * Kafka does, or else the id of the first directory that has one.
 */
export function expectedClusterIdOf({ clusterId, dirs }: BrokerFacts): string | null {
  const named = dirs.filter(({ meta }) => meta?.clusterId != null)
  return clusterId ?? (named.find(({ metadata }) => metadata !== null) ?? named[0])?.meta?.clusterId ?? null
}

/** Whether a directory that the node's layout names was not read. Without a layout, no such directory is known. */
export function hasUnreadDir({ layout, dirs }: BrokerFacts): boolean {
  return (layout?.logDirs ?? []).some((named) => !dirs.some(({ path, realPath }) => [path, realPath].includes(named)))
}

/** Whether a quorum works while this node is stopped. It then has all metadata that is committed. */
export function hasQuorumWithoutNode({ quorumEpochs }: BrokerFacts): boolean {
  return quorumEpochs.size > 0
}

export function partitionStateOfLog(log: LogFacts, { partitions }: BrokerFacts): PartitionState | undefined {
  return partitions.get(partitionName(log))
}

/** How far a broker's clock may be behind the active controller's. */
const CLOCK_SKEW_MS = 600_000

/**
 * Whether the log is left over from a deleted topic, as when its directory had failed at the time of the deletion.
 *
 * The metadata does not know such a topic, but neither does metadata that has lost its end. Two things tell them apart.
 * The node's metadata log may still have the record of the deletion. If retention has removed that record, the folder
 * is older than the log's first batch, while a topic that was lost with the log's end is newer than its last batch.
 * Example: the log reaches from May 3 to May 10. An unknown topic of May 1 was deleted, and one of May 11 was lost.
 */
export function isOfDeletedTopic(log: LogFacts, facts: BrokerFacts): boolean {
  const { topicId, createdAt } = log
  const { topics = null, trimmedAt = null, damage = null } = facts.metadataDir?.metadata ?? {}
  if (topics === null || topicId === null || facts.topicIds.has(topicId)) return false
  if (topics.has(topicId)) return topics.get(topicId) === 'deleted'
  if (!facts.hasAllPartitions || (damage !== null && damage.of !== 'end')) return false
  // If the partition exists, an unknown id may be damage, and the folder's age proves nothing.
  if (facts.partitions.has(partitionName(log))) return false
  return createdAt !== null && trimmedAt !== null && createdAt + CLOCK_SKEW_MS < trimmedAt
}

/** Lists the folders of this log's partition in all directories, except -stray, -future and -delete folders. */
export function currentLogsOfPartition(log: LogFacts, { current }: BrokerFacts): readonly LogFacts[] {
  return current.get(partitionName(log)) ?? []
}

export function endOffsetOfLog({ offsets }: LogFacts): number {
  return offsets?.logEndOffset ?? 0
}

export function isEmptyOnDisk({ offsets, damage, hasSegment }: LogFacts): boolean {
  return offsets?.logEndOffset === 0 && offsets.sizeBytes === 0 && (damage.length === 0 || !hasSegment)
}

export function isCurrentLogWithRecords(log: LogFacts): boolean {
  return log.role === 'current' && endOffsetOfLog(log) > 0
}

/**
 * Whether the log's partition may be assigned to this broker. For a partition in `facts.partitions`, its replicas
 * decide. If the partition is unknown and the list of the cluster's partitions is incomplete, any log with a segment
 * counts.
 */
export function mayBeAssignedToBroker(log: LogFacts, facts: BrokerFacts): boolean {
  const state = partitionStateOfLog(log, facts)
  return state === undefined ? !facts.hasAllPartitions && log.hasSegment : state.replicas.includes(facts.broker)
}

/**
 * Whether the broker is in the partition's ISR, ELR or last known ELR, was its last leader, or is its only replica. If
 * so, the broker had a log of the current topic, and not only one of a deleted topic with the same name.
 */
export function wasInSyncOrOnlyReplica(log: LogFacts, facts: BrokerFacts): boolean {
  const state = partitionStateOfLog(log, facts)
  if (state === undefined) return false
  return hasRole(facts.broker, state) || lastLeader(state) === facts.broker || isOnlyReplica(log, facts)
}

export function isOnlyReplica(log: LogFacts, facts: BrokerFacts): boolean {
  return partitionStateOfLog(log, facts)?.replicas.every((id) => id === facts.broker) === true
}

/** Whether another broker leads the partition, and this one returns as a follower that is out of sync. */
export function isLedByOtherBroker(log: LogFacts, facts: BrokerFacts): boolean {
  return (
    (partitionStateOfLog(log, facts)?.leader ?? facts.broker) !== facts.broker && !wasInSyncOrOnlyReplica(log, facts)
  )
}

/**
 * Whether the log's last record was saved, or given up by the operator. Checking that one record is enough, because the
 * recovery steps save either all of the records that will be truncated or none.
 */
export function isSavedToLogEnd(log: LogFacts, { saved }: BrokerFacts): boolean {
  const [last, epoch] = [endOffsetOfLog(log) - 1, log.offsets?.epochs.at(-1)?.epoch]
  return (saved.get(partitionName(log)) ?? []).some(
    (range) => range.from <= last && last <= range.to && (range.epoch ?? epoch) === epoch,
  )
}

/** Whether Kafka can parse partition.metadata. Its id must have 22 base64url characters, or be the topic's own id. */
export function hasParsableTopicId(log: LogFacts, facts: BrokerFacts): boolean {
  const id = /^version: *0\r?\ntopic_id: *([\w-]+)(\r?\n|$)/.exec(log.idText ?? '')?.[1]
  return id !== undefined && (id.length === 22 || id === partitionStateOfLog(log, facts)?.topicId)
}

export function hasOtherTopicId(log: LogFacts, facts: BrokerFacts): boolean {
  return hasParsableTopicId(log, facts) && log.topicId !== (partitionStateOfLog(log, facts)?.topicId ?? log.topicId)
}

export function hasCurrentTopicId(log: LogFacts, facts: BrokerFacts): boolean {
  return hasParsableTopicId(log, facts) && log.topicId === partitionStateOfLog(log, facts)?.topicId
}

/** Whether the topic keeps segments in remote storage, or null if that is unknown. */
export function isTiered({ topic }: Pick<LogFacts, 'topic'>, { layout, topicConfigs }: BrokerFacts): boolean | null {
  const ofTopic = topicConfigs.get(topic)?.remoteStorage ?? null
  if (ofTopic !== null) return ofTopic
  return layout?.config?.hasRemoteStorage === false || INTERNAL_TOPICS.has(topic) ? false : null
}

/**
 * Whether deleted records may reappear if the log loses its entry in log-start-offset-checkpoint. Kafka then starts the
 * log at its first segment, and serves the records that DeleteRecords had removed from that segment. Example: the first
 * segment has base offset 100. If the first leader epoch also starts at 100, no record reappears. If that epoch starts
 * at 140, offsets 100 to 139 reappear. If the topic may be tiered, its first segment is assumed to be remote and to
 * start at 0. If the start of the first epoch is unknown, any log with records is at risk.
 */
export function mayRevealDeletedRecords(log: LogFacts, facts: BrokerFacts): boolean {
  if (log.offsets?.sizeBytes === 0 && isTiered(log, facts) === false) return false
  const first = isTiered(log, facts) === false ? (log.offsets?.firstSegmentOffset ?? 0) : 0
  return endOffsetOfLog(log) > 0 && (log.firstEpochStart === null || log.firstEpochStart > first)
}
