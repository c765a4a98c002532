import {
  type ClusterSnapshot,
  type PartitionState,
  partitionName,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { unionBy } from '../../lib/groups.js'

/**
 * The remembered contents of log directories. A failed directory reports no replicas, and once its broker is stopped
 * nothing shows which it had (measured on 4.4.0), so they are recorded in advance. They describe the past, and prove
 * nothing about the present.
 */
export interface SeenCluster {
  readonly brokers: readonly SeenBroker[]
  /** Sorted by broker, then path. */
  readonly directories: readonly SeenDirectory[]
}

/** A broker's own configuration: it cannot be asked for while the broker is stopped. */
export interface SeenBroker {
  readonly broker: number
  readonly seenAt: Date
  readonly logDirs: readonly string[]
  readonly metadataLogDir: string | null
  readonly processRoles: readonly string[]
}

export interface SeenReplica extends TopicPartition {
  readonly topicId: string | null
  /** The replica's size on this disk. Null if it was not reported. */
  readonly sizeBytes: number | null
  /** Only in files of earlier releases. log-origin.ts now decides without it whether a log was emptied. */
  readonly logEndOffset: number | null
}

export interface SeenDirectory {
  readonly broker: number
  readonly path: string
  /** When its replicas were reported last. */
  readonly seenAt: Date
  /** Null if they are unknown, or too many to keep. */
  readonly replicas: readonly SeenReplica[] | null
  /**
   * What it held when it was first seen failed, or missing from its broker's response. It is kept until all those
   * replicas are in sync again.
   */
  readonly lost: LostReplicas | null
  /** The file system's capacity when the replicas were last reported. Null or absent if it is unknown. */
  readonly room?: Room | null
}

export interface Room {
  readonly totalBytes: number
  readonly usableBytes: number
}

export interface LostReplicas {
  readonly since: Date
  /** False if several directories of the broker failed, so that some of these replicas may have been in another. */
  readonly exact: boolean
  readonly replicas: readonly SeenReplica[]
}

export const NOTHING_SEEN: SeenCluster = { brokers: [], directories: [] }

export function findSeen(seen: SeenCluster, broker: number, path: string): SeenDirectory | null {
  return seen.directories.find((dir) => dir.broker === broker && dir.path === path) ?? null
}

/**
 * The replicas of a running broker that are in its failed log directories. The metadata may not list them as offline
 * yet. So if the online directories' contents were read, a replica that none of them holds counts too.
 */
export function replicasOffDisk(broker: number, snapshot: ClusterSnapshot): PartitionState[] {
  const dirs = (snapshot.logDirs ?? []).filter((dir) => dir.broker === broker)
  const good = dirs.filter(({ state }) => state === 'online')
  const placed =
    good.length === 0 || good.some(({ replicas }) => replicas === null)
      ? null
      : new Set(
          good.flatMap(({ replicas }) => replicas ?? []).flatMap((one) => (one.isFuture ? [] : partitionName(one))),
        )
  return snapshot.partitions.filter(
    (state) =>
      state.replicas.includes(broker) &&
      (state.offlineReplicas.includes(broker) || (placed !== null && !placed.has(partitionName(state)))),
  )
}

/** What two machines have seen of the log directories. A replica that either saw in a directory counts as held by it. */
export function mergePlacements(local: SeenCluster, imported: SeenCluster): SeenCluster {
  return {
    brokers: unionBy(local.brokers, imported.brokers, ({ broker }) => broker, laterSeen).sort(
      (a, b) => a.broker - b.broker,
    ),
    directories: unionBy(
      local.directories,
      imported.directories,
      ({ broker, path }) => `${broker} ${path}`,
      mergeDirectory,
    ).sort((a, b) => a.broker - b.broker || (a.path < b.path ? -1 : 1)),
  }
}

function laterSeen<Seen extends { readonly seenAt: Date }>(local: Seen, imported: Seen): Seen {
  return imported.seenAt > local.seenAt ? imported : local
}

function mergeDirectory(local: SeenDirectory, imported: SeenDirectory): SeenDirectory {
  const [ours, theirs] = [local.lost, imported.lost]
  return {
    ...laterSeen(local, imported),
    replicas:
      local.replicas === null || imported.replicas === null
        ? (local.replicas ?? imported.replicas)
        : mergeReplicas(local.replicas, imported.replicas),
    lost:
      ours === null || theirs === null
        ? (ours ?? theirs)
        : {
            since: new Date(Math.min(ours.since.getTime(), theirs.since.getTime())),
            exact: ours.exact && theirs.exact,
            replicas: mergeReplicas(ours.replicas, theirs.replicas),
          },
  }
}

/**
 * Of two entries for one replica, the local one stays. Only files of earlier releases have log ends, and there the
 * entry with the higher end wins.
 */
function mergeReplicas(local: readonly SeenReplica[], imported: readonly SeenReplica[]): SeenReplica[] {
  return unionBy(
    local,
    imported,
    (replica) => `${partitionName(replica)} ${replica.topicId}`,
    (ours, theirs) => ((theirs.logEndOffset ?? -1) > (ours.logEndOffset ?? -1) ? theirs : ours),
  )
}
