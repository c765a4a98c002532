import {
  hasRole,
  INTERNAL_TOPICS,
  lastLeader,
  type PartitionState,
  partitionName,
  type TopicConfig,
} from '../../kafka/cluster/snapshot.js'
import type { LostRange } from '../../kafka/replication/ranges.js'
import { groupBy } from '../../lib/groups.js'
import type { Layout } from '../files/layout.js'
import { type Line, lineOf, type Role, roleOf } from './node.js'
import type { DirFacts, LogFacts, StartFacts } from './start-facts.js'

/** What is known of the broker from outside its disks. */
export interface Expected {
  readonly broker: number
  /** Null: no host is reached. */
  readonly layout: Layout | null
  /** Null: no cluster was read. */
  readonly clusterId: string | null
  /** By partitionName. While no broker answers, the incident state has only some of them. */
  readonly partitions: ReadonlyMap<string, PartitionState>
  readonly hasAllPartitions: boolean
  /** Of the topics whose configuration was read. */
  readonly topicConfigs: ReadonlyMap<string, TopicConfig>
  /** The ids of all brokers. Null: unknown. */
  readonly brokers: readonly number[] | null
  /** The directory ids that the broker last registered. Empty: unknown. */
  readonly directoryIds: readonly string[]
  /** The ids of the controllers. Null: unknown. */
  readonly voters: readonly number[] | null
  /** Whether the partitions are from the voters' disks, whose metadata ends while this broker still runs. */
  readonly ranToTheEnd: boolean
  /** partitionName of the logs whose every record a running leader holds. */
  readonly spare: ReadonlySet<string>
  /** By partitionName: the offsets that are saved, or that the operator has given up. */
  readonly saved: ReadonlyMap<string, readonly LostRange[]>
}

/** The facts of all directories, with what the checks look up in them. */
export interface Scene extends StartFacts, Expected {
  readonly line: Line | null
  readonly role: Role | null
  /** The directory in which Kafka looks for the metadata log. Undefined: it is none of those that were read. */
  readonly metadataDir: DirFacts | undefined
  /** The current logs by partitionName. */
  readonly current: ReadonlyMap<string, readonly LogFacts[]>
  /** Those of `partitions`. */
  readonly topicIds: ReadonlySet<string | null>
  /** partitionName of the logs that a checkpoint lists, and that no directory has a folder of. */
  readonly missingLogs: readonly string[]
}

/** The metadata log of the only voter is what that node will know at its start, so it stands for the cluster. */
export function sceneOf(facts: StartFacts, given: Expected): Scene {
  const { dirs } = facts
  const config = given.layout?.config ?? null
  const metadataDir = dirs.find(({ path, metadata }) => (config?.metadataDir ?? (metadata && path)) === path)
  const { voters = null, image = null, damage = null } = metadataDir?.metadata ?? {}
  const role = roleOf(given.broker, config, voters, given.voters)
  const isOwnImage = role === 'onlyVoter' && image !== null && (damage === null || damage.of === 'end')
  const expected: Expected = !isOwnImage
    ? given
    : {
        ...given,
        partitions: new Map(image.partitions.map((state) => [partitionName(state), state])),
        hasAllPartitions: true,
        topicConfigs: image.topicConfigs,
        brokers: image.brokers.map(({ id }) => id),
        directoryIds: image.history.brokers.get(given.broker)?.directories ?? [],
      }
  const versions = dirs.flatMap(({ meta, metaText }) =>
    meta === null ? [] : /^version=1/m.test(metaText ?? '') ? 1 : 0,
  )
  const hasDirectoryIds = expected.directoryIds.length > 0 || dirs.some(({ meta }) => meta?.directoryId != null)
  const logs = dirs.flatMap((dir) => (dir.isScanned ? dir.logs : []))
  const named = new Set(logs.map(partitionName))
  return {
    ...facts,
    ...expected,
    line: lineOf(config, versions, hasDirectoryIds),
    role,
    metadataDir,
    current: groupBy(
      logs.filter((log) => log.role === 'current'),
      partitionName,
    ),
    topicIds: new Set([...expected.partitions.values()].map(({ topicId }) => topicId)),
    missingLogs: dirs.flatMap(({ missingLogs }) => missingLogs.filter((name) => !named.has(name))),
  }
}

/** Without a cluster, the directory of the metadata log decides, as it does for Kafka. */
export function clusterOf({ clusterId, dirs }: Scene): string | null {
  const named = dirs.filter(({ meta }) => meta?.clusterId != null)
  return clusterId ?? (named.find(({ metadata }) => metadata !== null) ?? named[0])?.meta?.clusterId ?? null
}

export function stateOf(log: LogFacts, { partitions }: Scene): PartitionState | undefined {
  return partitions.get(partitionName(log))
}

/** The current logs of that name, this one included. */
export function namesakesOf(log: LogFacts, { current }: Scene): readonly LogFacts[] {
  return current.get(partitionName(log)) ?? []
}

export function endOf({ offsets }: LogFacts): number {
  return offsets?.logEndOffset ?? 0
}

export function isEmpty({ offsets, damage, hasSegment }: LogFacts): boolean {
  return offsets?.logEndOffset === 0 && offsets.sizeBytes === 0 && (damage.length === 0 || !hasSegment)
}

export function holdsRecords(log: LogFacts): boolean {
  return log.role === 'current' && endOf(log) > 0
}

export function mayBeAssigned(log: LogFacts, scene: Scene): boolean {
  const state = stateOf(log, scene)
  return state === undefined ? !scene.hasAllPartitions && log.hasSegment : state.replicas.includes(scene.broker)
}

/** Whether the broker was in sync when it stopped, or is the only replica. It has then had a log of the present topic. */
export function isCountedOn(log: LogFacts, scene: Scene): boolean {
  const state = stateOf(log, scene)
  if (state === undefined) return false
  return hasRole(scene.broker, state) || lastLeader(state) === scene.broker || isOnlyReplica(log, scene)
}

export function isOnlyReplica(log: LogFacts, scene: Scene): boolean {
  return stateOf(log, scene)?.replicas.every((id) => id === scene.broker) === true
}

/** Whether another broker leads the partition, and this one returns as a follower that is out of sync. */
export function isLedElsewhere(log: LogFacts, scene: Scene): boolean {
  return (stateOf(log, scene)?.leader ?? scene.broker) !== scene.broker && !isCountedOn(log, scene)
}

/** Whether a salvage reaches the end of this log. The steps save all that a start truncates, or nothing. */
export function isSaved(log: LogFacts, { saved }: Scene): boolean {
  const [last, epoch] = [endOf(log) - 1, log.offsets?.epochs.at(-1)?.epoch]
  return (saved.get(partitionName(log)) ?? []).some(
    (range) => range.from <= last && last <= range.to && (range.epoch ?? epoch) === epoch,
  )
}

/** Whether Kafka can read partition.metadata. An id has 22 characters of base64url. */
export function hasWholeId(log: LogFacts, scene: Scene): boolean {
  const id = /^version: *0\r?\ntopic_id: *([\w-]+)(\r?\n|$)/.exec(log.idText ?? '')?.[1]
  return id !== undefined && (id.length === 22 || id === stateOf(log, scene)?.topicId)
}

export function hasOtherId(log: LogFacts, scene: Scene): boolean {
  return hasWholeId(log, scene) && log.topicId !== (stateOf(log, scene)?.topicId ?? log.topicId)
}

export function hasPresentId(log: LogFacts, scene: Scene): boolean {
  return hasWholeId(log, scene) && log.topicId === stateOf(log, scene)?.topicId
}

/** Whether the topic keeps segments in remote storage. Null: unknown. */
export function isTiered({ topic }: Pick<LogFacts, 'topic'>, { layout, topicConfigs }: Scene): boolean | null {
  const ofTopic = topicConfigs.get(topic)?.remoteStorage ?? null
  if (ofTopic !== null) return ofTopic
  return layout?.config?.hasRemoteStorage === false || INTERNAL_TOPICS.has(topic) ? false : null
}

/**
 * Whether the log would begin earlier without its entry in log-start-offset-checkpoint. Kafka then starts it at its
 * first segment, and serves what DeleteRecords had removed from that segment. Example: segment 100 with a first epoch
 * that starts at 100 has nothing to bring back; with one that starts at 140, offsets 100 to 139 reappear.
 */
export function mayRevealDeleted(log: LogFacts, scene: Scene): boolean {
  if (log.offsets?.sizeBytes === 0 && isTiered(log, scene) === false) return false
  const first = isTiered(log, scene) === false ? (log.offsets?.firstSegmentOffset ?? 0) : 0
  return endOf(log) > 0 && (log.firstEpochStart === null || log.firstEpochStart > first)
}
