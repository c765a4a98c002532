import type { DecidedPartition } from '../../assessment/plan/plan.js'
import type { PartitionState, TopicPartition } from '../../kafka/cluster/snapshot.js'

/**
 * By what can be decided of a partition:
 * A can be elected: no missing replica may hold more (missingWithMore). B should wait: one may. C needs a decision.
 * D blocked: Kafka would take another. waits-N: comes back with broker N, which was stopped for a repair. reading: its logs
 * were not read yet.
 */
export type GroupId = 'A' | 'B' | 'C' | 'D' | 'reading' | `waits-${number}`

/** N of waits-N; null for any other. */
export function waitsFor(id: GroupId): number | null {
  return id.startsWith('waits-') ? Number(id.slice('waits-'.length)) : null
}

/** Since when a partition has been without a leader. before: it was already when the first read was made, at `at`. */
export interface OfflineSince {
  readonly kind: 'before' | 'at'
  readonly at: Date
}

/** One partition without a leader, with all that is known and decided of it. Immutable: a new one where anything changed. */
export interface DiagnosedPartition extends TopicPartition {
  /** As the cluster shows it now; never with a leader. */
  readonly state: PartitionState
  readonly since: OfflineSince
  /** Null: its logs were not read yet. Made from its evidence, whose state may be an older one where `outdated`. */
  readonly decided: DecidedPartition | null
  readonly group: GroupId
  /** It changed after its logs were read; they are being read again. */
  readonly outdated: boolean
}
