import type { Capabilities, Cluster } from '../../kafka/cluster/cluster.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import type { Clock } from '../../lib/clock.js'
import type { JournalPlace } from '../journal/journal.js'

/** The cluster operations that restoring replica orders needs. */
export type OrdersOfCluster = Pick<Cluster, 'readPartitions' | 'pendingMoves' | 'reorder'>
/** The cluster operations that applying a plan needs. */
export type ClusterToRecover = OrdersOfCluster & Pick<Cluster, 'readReplicaLogs' | 'elect'>

export interface ApplyPorts {
  readonly journals: Omit<JournalPlace, 'now'>
  readonly clock: Clock
}

export interface ApplyOptions {
  /** The context in which the plan was made. Brokers and reassignments are read again. */
  readonly context: Pick<PlanningContext, 'strategy' | 'topicConfigs'>
  /** In ZooKeeper mode a mere re-ordering may raise the leader epoch. */
  readonly mode: Capabilities['mode']
  readonly readOnly: boolean
  /** --recovery-election-attempts: the number of retries after transient failures, besides the first request. */
  readonly electionAttempts: number
  /** --recovery-duration-ms: the time limit for reading a replica's log. */
  readonly recoveryDurationMs: number
  /** The timeout that each write request passes to the cluster. */
  readonly requestTimeoutMs: number
  /** No batch begins later than this after the start. Null means no limit. */
  readonly timeLimitMs: number | null
  /** Once this is aborted, no batch begins. The running batch is finished, and its orders are restored. */
  readonly stop: AbortSignal | null
  /** The folder with the saved records, if any. The journal names it in case the run is interrupted. */
  readonly salvageFolder?: string | null
  /** Partitions per batch. The default and the maximum is 1,000. */
  readonly batchSize?: number
  /** How long an acknowledged change may take to become visible. The default is DEFAULT_VISIBLE_WITHIN_MS. */
  readonly visibleWithinMs?: number
  /** How long an unanswered write may still take effect after it was given up. The default is LATE_WRITE_MS. */
  readonly lateWriteMs?: number
}

/** A batch must fit into one write request. */
export { PARTITIONS_PER_WRITE as MAX_BATCH } from '../../kafka/cluster/cluster.js'
export const DEFAULT_VISIBLE_WITHIN_MS = 10_000
