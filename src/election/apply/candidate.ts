import type { PlannedPartition } from '../../assessment/plan/plan.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import type { JournalledOrder } from '../journal/entry.js'
import type { Reordering } from './order-to-restore.js'

/** How it stands with one partition; decided once, and made into its outcome when its batch has been tidied up. */
export type Verdict =
  | { readonly kind: 'elected'; readonly leader: number }
  /** Null: a broker that has no address on this listener. */
  | { readonly kind: 'alreadyHasLeader'; readonly leader: number | null }
  | { readonly kind: 'failed'; readonly code: string; readonly text: string; readonly leader: number | null }
  | { readonly kind: 'stale' | 'notAttempted' | 'unknown'; readonly code: string; readonly text: string }

/** A planned partition on its way through its batch. */
export class Candidate {
  readonly name: string
  verdict: Verdict | null = null
  /** Its logs, read in this batch. */
  evidence: PartitionEvidence | null = null
  /** Null: its assignment is not to be changed, or not yet known. */
  reordering: Reordering | null = null
  /** The assignment as it was before anything was sent. */
  original: readonly number[] = []
  /** The target of the reassignment that was pending before anything was sent; null: none was. */
  target: readonly number[] | null = null
  /** An order that is neither the original nor ours, seen after ours was sent: someone else changed it at the same time. */
  othersOrder: readonly number[] | null = null
  /** Election requests that named it and may have left. */
  attempts = 0
  /** Something that writes was sent, or may have been. */
  touched = false
  lastState: PartitionState | null = null
  /** Until then (ms, monotonic) an election, or re-ordering, without an answer may still be applied. */
  lateElectionUntil = 0
  lateReorderingUntil = 0
  /** The controller answered an election with ELECTION_NOT_NEEDED: it has a leader, also where no broker's view shows one. */
  hasLeader = false
  /** Re-ordering requests that named it and may have left. */
  reorderings = 0

  constructor(readonly planned: PlannedPartition) {
    this.name = partitionName(planned)
  }

  get topic(): string {
    return this.planned.topic
  }
  get partition(): number {
    return this.planned.partition
  }

  /** The order that must stand when the election is sent. */
  get orderForElection(): readonly number[] {
    return this.planned.method === 'reorder' ? this.planned.electionOrder : this.original
  }

  /** What the journal records of its re-ordering. */
  get journalled(): JournalledOrder {
    const { topic, topicId, partition, electionOrder } = this.planned
    return { topic, topicId, partition, original: this.target ?? this.original, election: electionOrder }
  }

  /** The first verdict stands. */
  decide(verdict: Verdict): void {
    this.verdict ??= verdict
  }
}

export function undecided(candidates: readonly Candidate[]): Candidate[] {
  return candidates.filter(({ verdict }) => verdict === null)
}
