import { findPartition, type PartitionMap } from '../../kafka/cluster/partition-map.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import {
  type Broker,
  byTopicPartition,
  type ClusterSnapshot,
  type LogDir,
  type PartitionState,
  partitionName,
  sameTopic,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { isRebuilt, observeDirectories } from './observe-directories.js'
import type { Incident } from './progress.js'
import { findSeen, replicasOffDisk, type SeenCluster, type SeenDirectory } from './seen-placements.js'

/** The part of a reading that only views of log directories need. */
export interface DirectoryReading {
  /** Sorted by broker, then path. */
  readonly all: readonly Directory[]
  /** What could not be read or recorded, one line each. */
  readonly problems: readonly string[]
  /** The log ends of the partitions in which the broker that was asked about is out of sync. */
  readonly ledLogs: PartitionMap<PartitionEvidence>
}

/**
 * The state of a log directory. An online one may be `cordoned`: it takes no new replicas, which is not a failure.
 *
 * `failed` means that its broker reports it offline (error 56), and `answersError` that it reports another error, as
 * for a directory that was moved. `missing` means that its broker no longer lists it. `notAllowed` means that this user
 * may not ask, and `notTold` that it was not reported for another reason.
 */
type DirectoryStanding =
  | { readonly kind: 'online'; readonly cordoned: boolean }
  | { readonly kind: 'failed' | 'missing' | 'brokerDown' }
  | { readonly kind: 'answersError'; readonly error: string }
  | { readonly kind: 'notAllowed' | 'notTold'; readonly reason: string }

export interface ListedDirectory {
  readonly broker: number
  /** Null if the broker's directories are neither reported nor recorded. */
  readonly path: string | null
  readonly standing: DirectoryStanding
  /** The broker's report of the directory, or null if it reported none. */
  readonly dir: LogDir | null
  /** The directory as the incident state had it before this reading. */
  readonly recorded: SeenDirectory | null
}

export interface Directory extends ListedDirectory {
  readonly held: HeldPartitions
  /** When the directory was last seen online. Null if it never was, or is online now. */
  readonly seenGoodAt: Date | null
  /** Partitions that the broker still leads from a failed directory, although the metadata shows no error. */
  readonly ledFromFailed: readonly TopicPartition[]
  /** Nearly empty replicas that were in another directory of this broker, or on an earlier disk. */
  readonly madeAnew: readonly (TopicPartition & { readonly from: string })[]
}

interface HeldPartitions {
  /**
   * How the partitions are known. Normally their broker reports them. They are `derived` if the directory has failed
   * and they are in none of its broker's online directories. They are `noted` if they were recorded when the directory
   * failed or disappeared, and `seen` if they were recorded while it was online.
   */
  readonly source: 'told' | 'derived' | 'noted' | 'seen' | 'unknown'
  /** False if several directories of the broker failed, so that some of these partitions may have been in another. */
  readonly exact: boolean
  /** Their current states, sorted by topic and partition. */
  readonly partitions: readonly PartitionState[]
}

const UNKNOWN: HeldPartitions = { source: 'unknown', exact: false, partitions: [] }

/** The reported and the recorded directories of a broker, by path. */
export function listDirectories(
  { id, state }: Broker,
  snapshot: ClusterSnapshot,
  seen: SeenCluster,
): ListedDirectory[] {
  const reported = (snapshot.logDirs ?? []).filter(({ broker }) => broker === id)
  const silent = state === 'down' ? ({ kind: 'brokerDown' } as const) : whyNotReported(id, reported, snapshot)
  const paths = new Set([
    ...[...reported, ...seen.directories].flatMap(({ broker, path }) => (broker === id ? path : [])),
    ...(silent === null ? [] : (seen.brokers.find(({ broker }) => broker === id)?.logDirs ?? [])),
  ])
  return (paths.size === 0 ? [null] : [...paths].sort()).map((path) => {
    const dir = reported.find((one) => one.path === path) ?? null
    const standing = dir === null ? (silent ?? { kind: 'missing' }) : standingOf(dir)
    return { broker: id, path, standing, dir, recorded: path === null ? null : findSeen(seen, id, path) }
  })
}

/** Why a broker's directories are unknown, or null if it reported them. Every broker has at least one directory. */
function whyNotReported(
  broker: number,
  reported: readonly LogDir[],
  snapshot: ClusterSnapshot,
): DirectoryStanding | null {
  if (reported.length > 0) return null
  if (snapshot.logDirs === null) return { kind: 'notTold', reason: 'log directories were not asked for' }
  const problems = snapshot.problems.filter((problem) => problem.broker === broker)
  const hidden = problems.find(({ code }) => code === 'permission')
  if (hidden !== undefined) return { kind: 'notAllowed', reason: hidden.text }
  return { kind: 'notTold', reason: problems[0]?.text ?? `broker ${broker} reported no log directories` }
}

function standingOf({ state, cordoned, error }: LogDir): DirectoryStanding {
  switch (state) {
    case 'online':
      return { kind: 'online', cordoned }
    case 'offline':
      return { kind: 'failed' }
    case 'unknown':
      return { kind: 'answersError', error: error ?? 'an unknown error' }
  }
}

/** The directories of all brokers, or of one, with their contents. `seen` is what was stored before this snapshot. */
export function describeDirectories(
  snapshot: ClusterSnapshot,
  seen: SeenCluster,
  only: number | null = null,
): Directory[] {
  // The snapshot itself may show that a directory has failed or gone, or was emptied.
  const observed = observeDirectories(seen, snapshot)
  return snapshot.brokers.flatMap((broker) => {
    if (only !== null && broker.id !== only) return []
    const listed = listDirectories(broker, snapshot, seen)
    const isUp = broker.state === 'up'
    const failed = listed.filter(({ dir }) => dir !== null && dir.state !== 'online')
    const ledFromFailed = (isUp && failed.length > 0 ? replicasOffDisk(broker.id, snapshot) : [])
      .filter(({ leader, offlineReplicas }) => leader === broker.id && !offlineReplicas.includes(broker.id))
      .map(({ topic, partition }) => ({ topic, partition }))
    // The replicas of a directory that is still offline cannot have been rebuilt.
    const lost = observed.directories.filter(
      (dir) => dir.broker === broker.id && failed.every(({ path }) => path !== dir.path),
    )
    return listed.map((one) => {
      const { path, dir, recorded } = one
      return {
        ...one,
        held: heldIn(one, path === null ? null : findSeen(observed, broker.id, path), isUp, snapshot),
        seenGoodAt: dir?.state === 'online' || recorded?.replicas == null ? null : recorded.seenAt,
        ledFromFailed: one === failed[0] ? ledFromFailed : [],
        madeAnew: dir?.state === 'online' ? rebuiltIn(dir, lost, snapshot) : [],
      }
    })
  })
}

function heldIn(
  { broker, dir, recorded }: ListedDirectory,
  observed: SeenDirectory | null,
  isUp: boolean,
  snapshot: ClusterSnapshot,
): HeldPartitions {
  // Fall back to the stored list, so that the replicas of a repair are still shown when this snapshot has them in sync.
  const lost = observed?.lost ?? recorded?.lost ?? null
  const replicas = lost?.replicas ?? observed?.replicas ?? null
  if (replicas === null) return UNKNOWN
  const partitions = replicas.flatMap((replica) => {
    const state = findPartition(snapshot.partitions, replica)
    return state !== undefined && sameTopic(replica, state.topicId) && state.replicas.includes(broker) ? state : []
  })
  const held = { partitions: partitions.sort(byTopicPartition), exact: lost?.exact ?? true }
  if (lost !== null) return { ...held, source: isUp && dir !== null && dir.state !== 'online' ? 'derived' : 'noted' }
  return { ...held, source: dir?.state === 'online' && dir.replicas !== null ? 'told' : 'seen' }
}

function rebuiltIn(dir: LogDir, origins: readonly SeenDirectory[], snapshot: ClusterSnapshot): Directory['madeAnew'] {
  if (origins.every(({ lost }) => lost === null)) return []
  const sizes = new Map(
    (dir.replicas ?? []).flatMap((one) => (one.isFuture ? [] : [[partitionName(one), one.sizeBytes]])),
  )
  return origins.flatMap(({ path, lost }) =>
    (lost?.replicas ?? [])
      .filter((old) =>
        isRebuilt(old, dir.broker, sizes.get(partitionName(old)), findPartition(snapshot.partitions, old)),
      )
      .map(({ topic, partition }) => ({ topic, partition, from: path })),
  )
}

/** A directory that was seen failed or emptied before its broker went down: the cluster reports nothing of it now. */
export interface SeenFailure {
  readonly broker: number
  readonly path: string
  readonly kind: 'failed' | 'emptied'
  readonly since: Date
  /** The number of partitions that the directory was seen to hold. Null if unknown. */
  readonly partitions: number | null
}

/**
 * The failures that were seen on brokers that are not up, by broker and path. Empty if the incident state was loaded
 * without its `directories`.
 */
export function seenFailures({ brokers }: ClusterSnapshot, { remembered, directories }: Incident): SeenFailure[] {
  return (directories?.directories ?? []).flatMap(({ broker, path, lost, replicas }): SeenFailure[] => {
    if (brokers.some(({ id, state }) => id === broker && state === 'up')) return []
    const emptied = remembered.seenEmpty.find((one) => one.broker === broker)
    const names = new Set([...(emptied?.partitions ?? []), ...(emptied?.elected ?? [])].map(partitionName))
    if (emptied !== undefined && replicas?.some((one) => names.has(partitionName(one))) === true) {
      return [{ broker, path, kind: 'emptied', since: emptied.seenAt, partitions: replicas.length }]
    }
    return lost === null ? [] : [{ broker, path, kind: 'failed', since: lost.since, partitions: lost.replicas.length }]
  })
}
