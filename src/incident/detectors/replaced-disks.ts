import {
  type ClusterSnapshot,
  hasRole,
  isInSyncFollower,
  type PartitionState,
  partitionName,
} from '../../kafka/cluster/snapshot.js'
import { utcText } from '../../lib/text/wording.js'
import type { Declaration } from './declarations.js'
import { type SeenEmpty, seenEmptyIndex } from './seen-empty.js'
import { type SeenEmptyPartition, seenPartition } from './seen-partition.js'

/** A log directory that its broker registered earlier, and then started without. */
export interface ReplacedDisk {
  readonly broker: number
  /** Its id, as in its meta.properties. The controllers do not know its path. */
  readonly directory: string
  /** The start without it. Null: before the oldest change in the metadata log. */
  readonly at: Date | null
}

/** The newest first. Null: the controllers' metadata log was not read. */
export function replacedDisks({ controllers }: Pick<ClusterSnapshot, 'controllers'>): ReplacedDisk[] | null {
  const history = controllers?.history ?? null
  if (history === null) return null
  return [...history.brokers]
    .flatMap(([broker, { replaced }]) => replaced.map(({ directory, at }) => ({ broker, directory, at })))
    .sort((a, b) => (b.at?.getTime() ?? 0) - (a.at?.getTime() ?? 0) || a.broker - b.broker)
}

/**
 * Whether the metadata log goes back to when the partition's replicas fell out of sync, and shows that none of their
 * brokers has lost a directory. That answers what the operator would be asked.
 */
export function haveKeptDisks(state: PartitionState, controllers: ClusterSnapshot['controllers']): boolean {
  const history = controllers?.history
  const replicas = history?.partitions.get(partitionName(state))?.replicas
  return (
    replicas?.every(({ broker, leftIsrAt }) => {
      const { directories = [], replaced = [] } = history?.brokers.get(broker) ?? {}
      return directories.length > 0 && replaced.length === 0 && (leftIsrAt !== null || state.isr.includes(broker))
    }) === true
  )
}

/** "at 2026-01-31 02:15:00 UTC" */
export function replacedWhen({ at }: ReplacedDisk): string {
  return at === null ? 'at an unknown time' : `at ${utcText(at)}`
}

/** A sentence that names the disk. */
export function replacedDiskText(disk: ReplacedDisk): string {
  return `Broker ${disk.broker} started without its disk ${disk.directory} ${replacedWhen(disk)}.`
}

/**
 * The replicas that the controllers know to have lost their directory, and that this machine has not seen empty. They
 * count as seen empty from then on, so the same rules raise the alarms and end them: a log with older records shows that
 * the files were moved to the new disk.
 */
export function emptiedByReplacement(
  {
    controllers,
    partitions,
    brokers,
    readAt,
  }: Pick<ClusterSnapshot, 'controllers' | 'partitions' | 'brokers' | 'readAt'>,
  known: readonly SeenEmpty[],
  declarations: readonly Declaration[] = [],
): SeenEmpty[] {
  const history = controllers?.history
  if (history == null || ![...history.brokers.values()].some(({ replaced }) => replaced.length > 0)) return []
  const isKnown = seenEmptyIndex(known)
  const up = new Set(brokers.filter(({ state }) => state === 'up').map(({ id }) => id))
  const restored = new Set(
    declarations.filter(({ isOldDiskBack, phase }) => isOldDiskBack && phase !== 'past').map(({ broker }) => broker),
  )
  const found = new Map<number, SeenEmpty & { readonly elected: SeenEmptyPartition[] }>()
  for (const state of partitions) {
    if (state.isr.length === state.replicas.length && state.leader !== null) continue
    for (const { broker, emptied } of history.partitions.get(partitionName(state))?.replicas ?? []) {
      if (emptied === null || restored.has(broker) || isKnown(broker, state) !== undefined) continue
      // The brokers' metadata can be newer than what the controllers were read with.
      if (isInSyncFollower(broker, state)) continue
      // A running broker that has not created the log again still has the directory, as a failed one.
      if (up.has(broker) && state.offlineReplicas.includes(broker)) continue
      const entry = found.get(broker) ?? { broker, seenAt: emptied.at ?? readAt, partitions: [], elected: [] }
      found.set(broker, entry)
      const { leaderEpoch } = emptied
      entry.elected.push({ ...seenPartition(state), leaderEpoch, replicas: state.replicas, logDir: null, held: [] })
    }
  }
  return [...found.values()]
}

/**
 * Whether an emptied replica has been out of the ISR ever since, and has no role by which Kafka would elect it as it is.
 * Null: the controllers do not show it as emptied, as they no longer do once it has caught up.
 */
export function followsFirst(
  broker: number,
  state: PartitionState,
  { controllers, topicConfigs }: Pick<ClusterSnapshot, 'controllers' | 'topicConfigs'>,
): boolean | null {
  const replicas = controllers?.history?.partitions.get(partitionName(state))?.replicas
  const { emptied = null, leftIsrAt = null } = replicas?.find((replica) => replica.broker === broker) ?? {}
  if (emptied === null || isInSyncFollower(broker, state)) return null
  const mayBeElected = hasRole(broker, state) || topicConfigs.get(state.topic)?.uncleanLeaderElection === true
  return !mayBeElected && emptied.at !== null && (leftIsrAt === null || leftIsrAt <= emptied.at)
}
