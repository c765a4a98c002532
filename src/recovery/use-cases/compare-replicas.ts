import type { SkippedPartition } from '../../assessment/plan/plan.js'
import type { Cluster, LogReadProgress } from '../../kafka/cluster/cluster.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import type { ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import type { Strategy } from '../../kafka/replication/planning-context.js'
import type { RankedReplica } from '../../kafka/replication/rank.js'
import { rankReplicas } from '../../kafka/replication/rank.js'
import { type Selection, selectPartitions } from './select-partitions.js'

interface ComparedPartition {
  readonly evidence: PartitionEvidence
  /** In assignment order. */
  readonly ranking: readonly RankedReplica[]
}

export interface ComparedReplicas {
  readonly snapshot: ClusterSnapshot
  /** By topic, then partition; also of partitions that have a leader. */
  readonly partitions: readonly ComparedPartition[]
  readonly missing: readonly SkippedPartition[]
}

/** Every replica's log of the selected partitions, side by side, with its rank. Sends nothing that writes. */
export async function compareReplicas(
  cluster: Cluster,
  selection: Selection,
  options: {
    readonly durationMs: number
    readonly strategy: Strategy
    readonly onProgress?: (progress: LogReadProgress) => void
  },
): Promise<ComparedReplicas> {
  const snapshot = await cluster.snapshot({ logDirs: true, elr: true, configs: true, quorum: true })
  const { found, missing } = selectPartitions(selection, snapshot)
  const evidences =
    found.length === 0
      ? []
      : await cluster.readReplicaLogs(found, {
          durationMs: options.durationMs,
          history: true,
          ...(options.onProgress ? { onProgress: options.onProgress } : {}),
        })
  const context = {
    brokers: new Map(snapshot.brokers.map(({ id, state }) => [id, state])),
    strategy: options.strategy,
  }
  return {
    snapshot,
    missing,
    partitions: evidences.map((evidence) => ({ evidence, ranking: rankReplicas(evidence, context).replicas })),
  }
}
