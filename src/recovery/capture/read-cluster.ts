import type { BrokerConfig, Permissions } from '../../kafka/cluster/answers.js'
import { reportsReassignments } from '../../kafka/cluster/capabilities.js'
import type { Capabilities, Cluster, LogReadProgress } from '../../kafka/cluster/cluster.js'
import { PartitionMap } from '../../kafka/cluster/partition-map.js'
import { replicaDirs } from '../../kafka/cluster/replica-dirs.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import {
  type ClusterSnapshot,
  isUnderReplicated,
  type PartitionState,
  type TopicConfig,
} from '../../kafka/cluster/snapshot.js'
import { configuredVoters } from '../read/configured-voters.js'

export interface CaptureOptions {
  /** The time limit for reading the logs of all replicas. */
  readonly durationMs: number
  readonly onProgress?: (progress: LogReadProgress) => void
}

/** Everything that a capture is made from. It lacks whatever could not be read. */
export interface ClusterReading {
  readonly snapshot: ClusterSnapshot
  readonly capabilities: Capabilities
  readonly permissions: Permissions
  readonly topicConfigs: ReadonlyMap<string, TopicConfig>
  /** By broker id. */
  readonly brokerConfigs: ReadonlyMap<number, BrokerConfig>
  /** Present only without a quorum. */
  readonly configuredVoters?: readonly { readonly id: number }[]
  readonly evidences: readonly PartitionEvidence[]
  /** The log directories of replicas whose logs were not read, by broker id, if their brokers reported them. */
  readonly unreadPlaces: ReadonlyMap<number, PartitionMap<string>>
  /** The names of the offline partitions that are being reassigned. */
  readonly reassigning: ReadonlySet<string>
}

/** Reads metadata, every replica's log, directories, configurations and permissions. Sends nothing that writes. */
export async function readForCapture(cluster: Cluster, options: CaptureOptions): Promise<ClusterReading> {
  const [snapshot, capabilities] = await Promise.all([
    cluster.snapshot({ logDirs: true, elr: true, configs: false, quorum: true }),
    cluster.capabilities(),
  ])
  const { partitions } = snapshot
  const names = [...new Set(partitions.map(({ topic }) => topic))]
  // Read the logs first, so that they match the partition states of the snapshot as closely as possible.
  const read =
    partitions.length === 0
      ? []
      : await cluster.readReplicaLogs(partitions, {
          durationMs: options.durationMs,
          history: true,
          ...(options.onProgress ? { onProgress: options.onProgress } : {}),
        })
  const [evidences, unreadPlaces, permissions, topicConfigs, brokerConfigs, reassigning, voters] = await Promise.all([
    withElr(cluster, read, capabilities),
    readUnreadPlaces(cluster, read, snapshot),
    cluster.permissions(names),
    cluster.topicConfigs(names).catch(() => new Map<string, TopicConfig>()),
    readBrokerConfigs(cluster, snapshot),
    readReassigning(cluster, partitions, snapshot, capabilities),
    configuredVoters(cluster, snapshot),
  ])
  return {
    snapshot,
    capabilities,
    permissions,
    topicConfigs,
    brokerConfigs,
    evidences,
    unreadPlaces,
    reassigning,
    ...voters,
  }
}

/**
 * Adds the ELR of under-replicated partitions. A snapshot has it only for offline ones, but it matters for the others
 * as soon as their leader stops.
 */
async function withElr(
  cluster: Cluster,
  evidences: readonly PartitionEvidence[],
  { elr }: Capabilities,
): Promise<readonly PartitionEvidence[]> {
  const wanted = evidences.flatMap(({ state }) => (state.leader !== null && isUnderReplicated(state) ? [state] : []))
  if (!elr || wanted.length === 0) return evidences
  const read = await cluster.readPartitions(wanted).catch(() => null)
  const found = new PartitionMap<PartitionState>()
  for (const state of read?.found ?? []) found.set(state, state)
  return evidences.map((evidence) => {
    const { state } = evidence
    const now = found.get(state)
    if (now === undefined || now.leaderEpoch !== state.leaderEpoch) return evidence
    return { ...evidence, state: { ...state, isr: now.isr, elr: now.elr, lastKnownElr: now.lastKnownElr } }
  })
}

/**
 * Finds the log directories of unread replicas. Only their brokers are asked, because the response lists every replica
 * of a broker.
 */
async function readUnreadPlaces(
  cluster: Cluster,
  evidences: readonly PartitionEvidence[],
  { logDirs }: ClusterSnapshot,
): Promise<ReadonlyMap<number, PartitionMap<string>>> {
  const reported = new Set(logDirs?.map(({ broker }) => broker))
  const wanted = new Set<number>()
  for (const { replicas } of evidences) {
    for (const replica of replicas) {
      if (replica.kind === 'read' || replica.shown !== undefined || replica.cause === 'offlineLogDir') continue
      if (reported.has(replica.broker)) wanted.add(replica.broker)
    }
  }
  const places = new Map<number, PartitionMap<string>>()
  await Promise.all(
    [...wanted].map(async (broker) => {
      const read = await cluster.directories(broker).catch(() => null)
      if (read?.kind === 'read') places.set(broker, replicaDirs(read.logDirs))
    }),
  )
  return places
}

async function readBrokerConfigs(
  cluster: Cluster,
  { brokers }: ClusterSnapshot,
): Promise<ReadonlyMap<number, BrokerConfig>> {
  const answering = brokers.filter(({ state }) => state === 'up' || state === 'fenced')
  const read = await Promise.all(answering.map(async ({ id }) => ({ id, config: await cluster.brokerConfig(id) })))
  return new Map(read.flatMap(({ id, config }) => (config.kind === 'read' ? [[id, config.config] as const] : [])))
}

async function readReassigning(
  cluster: Cluster,
  partitions: readonly PartitionState[],
  snapshot: ClusterSnapshot,
  capabilities: Capabilities,
): Promise<ReadonlySet<string>> {
  const offline = partitions.filter(({ leader }) => leader === null)
  if (offline.length === 0 || !reportsReassignments(snapshot, capabilities)) return new Set()
  return new Set((await cluster.pendingMoves(offline)).keys())
}
