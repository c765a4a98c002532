import { hasRole, lastLeader, type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import { groupBy } from '../../lib/groups.js'
import type { DirFacts, LogFacts, StartFacts } from './start-facts.js'

/** What is known of the broker from outside its disks. */
export interface Expected {
  readonly broker: number
  /** Null: no cluster was read. */
  readonly clusterId: string | null
  /** By partitionName. Null: not all partitions are known. */
  readonly partitions: ReadonlyMap<string, PartitionState> | null
  /** By topic, also those that only the incident state has while no broker answers. */
  readonly knownIds: ReadonlyMap<string, string | null>
  /** The ids of all brokers. Null: unknown. */
  readonly brokers: readonly number[] | null
  /** The directory ids that the broker last registered. Empty: unknown. */
  readonly directoryIds: readonly string[]
  /** Whether the node is also a controller. Null: unknown. */
  readonly isVoter: boolean | null
  /** partitionName of the logs whose every record a running leader holds. */
  readonly spare: ReadonlySet<string>
}

/** The facts of all directories, with what the checks look up in them. */
export interface Scene extends StartFacts, Expected {
  /** The current logs by partitionName. */
  readonly current: ReadonlyMap<string, readonly LogFacts[]>
  /** By topic: the id on which its current logs agree. */
  readonly agreedIds: ReadonlyMap<string, string>
}

export function sceneOf(facts: StartFacts, expected: Expected): Scene {
  const logs = facts.dirs.flatMap((dir) => dir.logs).filter(({ role }) => role === 'current')
  const agreed = [...groupBy(logs, ({ topic }) => topic)].flatMap(([topic, ofTopic]) => {
    const [id, other] = new Set(ofTopic.flatMap(({ topicId }) => (topicId?.length === 22 ? topicId : [])))
    return id === undefined || other !== undefined ? [] : [[topic, id] as const]
  })
  return { ...facts, ...expected, current: groupBy(logs, partitionName), agreedIds: new Map(agreed) }
}

/** Without a cluster, the directory of the metadata log decides, as it does for Kafka. */
export function clusterOf({ clusterId, dirs }: Scene): string | null {
  const named = dirs.filter(({ meta }) => meta?.clusterId != null)
  return clusterId ?? (named.find(({ metadata }) => metadata !== null) ?? named[0])?.meta?.clusterId ?? null
}

export function isBlank({ logs, metadata }: DirFacts): boolean {
  return logs.length === 0 && metadata === null
}

/** The registered id that no directory has. Null: there is none, or it is unknown which directory had it. */
export function unclaimedId({ directoryIds, dirs }: Scene): string | null {
  const claimed = new Set(dirs.flatMap(({ meta }) => meta?.directoryId ?? []))
  const [only = null, ...others] = directoryIds.filter((id) => !claimed.has(id))
  return others.length === 0 && dirs.length - claimed.size === 1 ? only : null
}

export function stateOf(log: LogFacts, { partitions }: Scene): PartitionState | undefined {
  return partitions?.get(partitionName(log))
}

/** The current logs of that name which Kafka does not set aside for their topic id. */
export function loadedOf(log: LogFacts, scene: Scene): LogFacts[] {
  const named = scene.current.get(partitionName(log)) ?? []
  const setsAside = scene.dirs.some(({ meta }) => meta?.directoryId !== null)
  return named.filter((one) => !(setsAside && one.idText === null) && !hasOtherId(one, scene))
}

/** Whether Kafka sets this log aside, and loads another of its name that has records. */
export function isSuperseded(log: LogFacts, scene: Scene): boolean {
  const loaded = loadedOf(log, scene)
  return !loaded.includes(log) && loaded.some(holdsRecords)
}

export function endOf({ offsets }: LogFacts): number {
  return offsets?.logEndOffset ?? 0
}

export function historyOf({ offsets }: LogFacts): unknown {
  return [offsets?.logStartOffset, offsets?.logEndOffset, offsets?.epochs]
}

export function isEmpty({ offsets, damage, hasSegment }: LogFacts): boolean {
  return offsets?.logEndOffset === 0 && offsets.sizeBytes === 0 && (damage.length === 0 || !hasSegment)
}

export function holdsRecords(log: LogFacts): boolean {
  return log.role === 'current' && endOf(log) > 0
}

export function mayBeAssigned(log: LogFacts, scene: Scene): boolean {
  return scene.partitions === null ? log.hasSegment : stateOf(log, scene)?.replicas.includes(scene.broker) === true
}

/** A broker that was in sync has had a log of the present topic, so a folder of that name is not of a deleted one. */
export function isCountedOn(log: LogFacts, scene: Scene): boolean {
  const state = stateOf(log, scene)
  return state !== undefined && (hasRole(scene.broker, state) || lastLeader(state) === scene.broker)
}

/** An id has 22 characters of base64url. */
export function hasWholeId(log: LogFacts, scene: Scene): boolean {
  return log.topicId !== null && (log.topicId.length === 22 || log.topicId === stateOf(log, scene)?.topicId)
}

export function hasOtherId(log: LogFacts, scene: Scene): boolean {
  return hasWholeId(log, scene) && log.topicId !== (stateOf(log, scene)?.topicId ?? log.topicId)
}
