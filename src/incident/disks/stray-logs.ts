import { findPartition } from '../../kafka/cluster/partition-map.js'
import {
  type ClusterSnapshot,
  hasReplicas,
  isCountedOn,
  type PartitionState,
  partitionName,
  type StrayLogs,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { countUp } from '../../lib/groups.js'
import { anyLogHasRecords } from '../detectors/all-empty.js'
import { type Declaration, declaresAllDisksLost } from '../detectors/declarations.js'
import type { Incident } from '../state/progress.js'
import type { Reading } from '../state/reading.js'
import { brokerDisksLookup } from './disks.js'

/**
 * A running broker that holds records of offline partitions which are not assigned to it, or that may hold some.
 *
 * Example: broker 1 loses its meta.properties, and returns on its disks as broker 1004. Its partitions stay assigned to
 * broker 1, so they are offline, and no replica seems to be left. Broker 1004 reports only the names and sizes of these
 * logs, so they cannot be compared or saved, and they look the same as the leftovers of a deleted topic.
 *
 * A broker is also a holder of its own replicas, if their records are in a directory that was taken out of log.dirs.
 */
export interface StrayHolder {
  readonly broker: number
  /** False if its log directories could not be listed, so that it only may hold `partitions`. */
  readonly isKnown: boolean
  /** Whether it is a KRaft broker, which has renamed the logs to -stray folders and will not touch them again. */
  readonly isRenamed: boolean
  readonly partitions: readonly PartitionState[]
  /**
   * The stopped brokers whose whole assignment these logs match, so that this broker may have had their id. There are
   * several if they have the same partitions.
   */
  readonly formerIds: readonly number[]
  /** Whether partitions are assigned to its present id, which would lose a replica if the id changed. */
  readonly hasOwnReplicas: boolean
  /** The directories with these logs, if the broker has started without them. */
  readonly leftOutDirs?: readonly string[]
}

/**
 * Finds the holders of stray logs from the brokers' reports and from their hosts. An empty log holds nothing to keep,
 * so it only helps to identify the former broker id.
 */
export function strayHoldersIn({ snapshot, strayFolders }: Pick<Reading, 'snapshot' | 'strayFolders'>): StrayHolder[] {
  const { strayLogs, partitions, brokers } = snapshot
  const renamed = [...(strayFolders ?? [])].filter(([, found]) => found?.logs.length !== 0)
  if (strayLogs === undefined && renamed.length === 0) return []
  const offline = partitions.filter(({ leader }) => leader === null)
  const [assigned, assignedOffline] = [replicasPerBroker(partitions), replicasPerBroker(offline)]

  function holderOf(broker: number, found: StrayLogs | null, isRenamed: boolean): StrayHolder {
    const { logs, count } = found ?? { logs: null, count: 0 }
    const isStray = ({ replicas }: PartitionState): boolean => !replicas.includes(broker)
    const statesOf = (some: StrayLogs['logs']): PartitionState[] =>
      [...new Set(some.flatMap((log) => findPartition(offline, log) ?? []))].filter(isStray)
    const shared = replicasPerBroker(statesOf(logs ?? []))
    const most = Math.max(...shared.values())
    const isMatch = (id: number): boolean =>
      shared.get(id) === most && assignedOffline.get(id) === most && count >= (assigned.get(id) ?? 0)
    return {
      broker,
      isKnown: logs !== null,
      isRenamed,
      partitions: logs === null ? offline.filter(isStray) : statesOf(logs.filter(({ sizeBytes }) => sizeBytes > 0)),
      formerIds: brokers.filter(({ id, state }) => !isCountedOn(state) && isMatch(id)).map(({ id }) => id),
      hasOwnReplicas: assigned.has(broker),
    }
  }

  return [
    ...[...(strayLogs ?? [])].map(([id, logs]) => holderOf(id, logs, false)),
    ...renamed.map(([id, folders]) => holderOf(id, folders, true)),
  ]
}

function holdersOfLeftOutDirs({ snapshot, leftOutDirs }: Reading): StrayHolder[] {
  return [...(leftOutDirs ?? [])].map(([broker, dirs]) => ({
    broker,
    isKnown: true,
    isRenamed: false,
    partitions: [
      ...new Set(dirs.flatMap((dir) => dir.partitions.flatMap((one) => findPartition(snapshot.partitions, one) ?? []))),
    ],
    formerIds: [],
    hasOwnReplicas: true,
    leftOutDirs: dirs.map(({ path }) => path),
  }))
}

/**
 * Whether to search a broker's host for directories that were taken out of log.dirs. A disk that was declared lost is
 * left out on purpose, and reading it may hang.
 */
export function mayHaveLeftOutDirs(broker: number, declarations: readonly Declaration[] = []): boolean {
  return declarations.every((fact) => fact.broker !== broker || fact.disks === 'intact')
}

function replicasPerBroker(partitions: readonly PartitionState[]): Map<number, number> {
  const counts = new Map<number, number>()
  for (const { replicas } of partitions) for (const id of replicas) countUp(counts, id)
  return counts
}

type StepOfHolder = Pick<StrayHolder, 'broker' | 'isKnown' | 'leftOutDirs'>

export function isStrayStepSkipped({ progress }: Incident, holder: StepOfHolder): boolean {
  return progress.timeline.some(({ step }) => step?.result === 'skipped' && step.id === strayStepId(holder))
}

/** The id of a holder's step. It differs for an unknown holder, so that a skip does not cover logs that are found later. */
export function strayStepId({ broker, isKnown, leftOutDirs }: StepOfHolder): string {
  if (leftOutDirs !== undefined) return `returnDirs-${broker}`
  return `${isKnown ? 'returnLogs' : 'findLogs'}-${broker}`
}

/**
 * The holders that the recovery waits for until the operator skips their steps, each with the partitions at stake.
 *
 * A directory that was left out of log.dirs always counts, and so do logs that match a stopped broker's whole
 * assignment. Other stray logs are common leftovers, and count only once a replica's own data is declared not to
 * return. A broker whose logs could not be listed counts only for partitions that have no other records left.
 */
export function awaitedStrayHolders(reading: Reading, incident: Incident): StrayHolder[] {
  const { partitions: watched } = incident.progress
  return [...holdersOfLeftOutDirs(reading), ...strayHoldersIn(reading)].flatMap((holder) => {
    if (isStrayStepSkipped(incident, holder)) return []
    if (holder.leftOutDirs !== undefined) return holder
    const disks = brokerDisksLookup(incident)
    const partitions = holder.partitions.filter((state) => {
      const seenOn = (id: number) => findPartition(watched, state)?.logs.find(({ log }) => log.broker === id)
      const isLost = (id: number): boolean => disks(id).fateOf(state, seenOn(id)) !== 'kept'
      if (holder.isKnown) return holder.formerIds.length > 0 || state.replicas.some(isLost)
      const evidence = reading.logs.get(partitionName(state))
      const isAnswered = (id: number) => evidence?.replicas.some(({ broker, kind }) => broker === id && kind === 'read')
      return state.replicas.every((id) => isLost(id) || isAnswered(id)) && !(evidence && anyLogHasRecords([evidence]))
    })
    return partitions.length === 0 ? [] : { ...holder, partitions }
  })
}

/** The running brokers without any replica. Each may be an old broker that has returned under a new id. */
export function brokersWithPossiblyNewIds(snapshot: ClusterSnapshot): number[] {
  return snapshot.brokers.filter(({ id, state }) => state === 'up' && !hasReplicas(snapshot, id)).map(({ id }) => id)
}

/** The running brokers on which records of a partition can remain when it is recreated. */
export interface StrayLogsLeftOut {
  /** The holders whose steps were skipped. */
  readonly skipped: readonly number[]
  /** The KRaft brokers that may have a new id, and whose hosts were not searched for want of host access. */
  readonly unsearched: readonly number[]
}

export function strayLogsLeftOut(reading: Reading, recreated: readonly TopicPartition[]): StrayLogsLeftOut {
  const { snapshot, strayFolders } = reading
  const names = new Set(recreated.map(partitionName))
  return {
    skipped: strayHoldersIn(reading)
      .filter((holder) => holder.isKnown && holder.partitions.some((state) => names.has(partitionName(state))))
      .map(({ broker }) => broker),
    unsearched:
      snapshot.quorum === null ? [] : brokersWithPossiblyNewIds(snapshot).filter((id) => !strayFolders?.has(id)),
  }
}

/**
 * Expires the declarations that a broker's disks are lost if another broker seems to run on those disks. Otherwise the
 * partitions would be recreated as soon as the operator stops that broker to give it its old id.
 */
export function withoutRefutedLosses(incident: Incident, reading: Reading): Incident {
  const found = new Set(awaitedStrayHolders(reading, incident).flatMap(({ formerIds }) => formerIds))
  const { remembered } = incident
  if (found.size === 0 || remembered.declarations === undefined) return incident
  const declarations = remembered.declarations.map((fact) =>
    found.has(fact.broker) && declaresAllDisksLost(fact) ? { ...fact, phase: 'past' as const } : fact,
  )
  return { ...incident, remembered: { ...remembered, declarations } }
}
