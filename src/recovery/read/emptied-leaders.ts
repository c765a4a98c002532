import { hasInternalTopic } from '../../incident/detectors/all-empty.js'
import { type EmptiedLeaderEvidence, NO_LEADER_LOGS } from '../../incident/detectors/led-by-emptied.js'
import {
  directoriesWithRecords,
  type LogDirsOfBroker,
  needsAllLogsRead,
  partitionsToCheckForEmptiedLeader,
  seenEmptyPartitionsWithLeader,
  unavailableReplicasOf,
} from '../../incident/detectors/led-to-read.js'
import type { RememberedFacts } from '../../incident/detectors/remembered.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import { type ClusterSnapshot, type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import { clusterContext } from '../../kafka/replication/planning-context.js'
import type { LeaderStarts } from './leader-starts.js'

export type LedCluster = Pick<Cluster, 'leaderStarts' | 'readReplicaLogs' | 'directories'>

export interface EmptiedLeaderOptions extends Pick<EmptiedLeaderEvidence, 'holdsNothing' | 'isUnreadable'> {
  readonly leaderStarts: LeaderStarts
}

/**
 * Looks for emptied leaders: replicas that lead with a log which began again on a new disk, so that the others truncate
 * theirs when they return. It reads in two rounds. First, the leaders of partitions with unavailable replicas are asked
 * where their logs start. Then all logs are read for the few partitions that remain in doubt, and for those with a log
 * that was seen empty.
 */
export async function readEmptiedLeaderEvidence(
  cluster: LedCluster,
  snapshot: ClusterSnapshot,
  { seenEmpty }: Pick<RememberedFacts, 'seenEmpty'>,
  durationMs: number,
  { leaderStarts, holdsNothing = () => false, isUnreadable = () => false }: EmptiedLeaderOptions,
): Promise<EmptiedLeaderEvidence> {
  const { brokers } = clusterContext(snapshot)
  const isAtStake = (state: PartitionState): boolean =>
    !unavailableReplicasOf(state, brokers).every((id) => holdsNothing(id, state, null))
  const atStake = partitionsToCheckForEmptiedLeader(snapshot, brokers).filter(isAtStake)
  const startOf = await leaderStarts.ofSuspects(cluster, snapshot, atStake, durationMs)
  const suspects = new Map<string, PartitionState>()
  for (const state of atStake) if (needsAllLogsRead(state, startOf(state))) suspects.set(partitionName(state), state)
  const doubtful = suspects.size > 0
  for (const state of seenEmptyPartitionsWithLeader(snapshot, seenEmpty)) suspects.set(partitionName(state), state)
  if (suspects.size === 0) return NO_LEADER_LOGS
  const leaders = new Set([...suspects.values()].flatMap(({ leader }) => (typeof leader === 'number' ? [leader] : [])))
  const [read, disks] = await Promise.all([
    cluster.readReplicaLogs([...suspects.values()], { durationMs, history: true }),
    doubtful ? disksOf(cluster, leaders) : [],
  ])
  return {
    suspects: read,
    holdsNothing,
    isUnreadable,
    // If the leaders' directories were not read, assume that they have records.
    records: doubtful
      ? directoriesWithRecords(disks, snapshot, suspects)
      : [...leaders].map((broker) => ({ broker, logDir: null })),
    nothingWritten: doubtful && !hasInternalTopic(snapshot) && disks.every(({ logDirs }) => isBlank(logDirs)),
  }
}

async function disksOf(
  cluster: Pick<Cluster, 'directories'>,
  brokers: ReadonlySet<number>,
): Promise<LogDirsOfBroker[]> {
  return Promise.all(
    [...brokers].map(async (broker) => {
      const read = await cluster.directories(broker).catch(() => null)
      return { broker, logDirs: read?.kind === 'read' ? read.logDirs : null }
    }),
  )
}

/** Whether all directories of a broker are reported, and all replicas in them are empty. */
function isBlank(logDirs: LogDirsOfBroker['logDirs']): boolean {
  return logDirs?.every(({ replicas }) => replicas?.every(({ sizeBytes }) => sizeBytes === 0) === true) === true
}
