import type { Plan } from '../../assessment/plan/plan.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import { delayBeforeRetry, type RetryPolicy } from '../../lib/retry.js'
import { errorText } from '../../lib/text/error-text.js'
import type { JournalEntry } from '../journal/entry.js'
import type { Journal } from '../journal/journal.js'
import type { OrderLeft, OrderReplaced, RecoveryEvent, RecoveryPhase } from './outcome.js'
import type { ApplyOptions, ApplyPorts, ClusterToRecover } from './ports.js'
import { type FreshStates, readStates, readStatesAlone } from './reading.js'

/** The state that the steps share while one plan is applied. */
export interface Run {
  readonly cluster: ClusterToRecover
  readonly plan: Plan
  readonly ports: ApplyPorts
  readonly options: ApplyOptions
  readonly policy: RetryPolicy
  readonly visibleWithinMs: number
  readonly lateWriteMs: number
  readonly journal: Journal
  readonly batches: number
  /** Why the run must stop, or null. After that no batch may send its first write. */
  readonly stopReason: () => { readonly code: string; readonly text: string } | null
  readonly emit: (event: RecoveryEvent) => void
  readonly ordersLeft: OrderLeft[]
  readonly ordersReplaced: OrderReplaced[]
}

export function readNow(run: Run, partitions: readonly TopicPartition[]): Promise<FreshStates> {
  return readStates(run.cluster, partitions, run.plan.clusterId, run.ports.clock, run.policy)
}

/** Reads only the partition states, to poll for leaders. That is not enough for the check before a write. */
export function readStatesNow(run: Run, partitions: readonly TopicPartition[]): Promise<FreshStates['states']> {
  return readStatesAlone(run.cluster, partitions, run.plan.clusterId, run.ports.clock, run.policy)
}

export function enterPhase(run: Run, phase: RecoveryPhase, batch: number): void {
  run.emit({ type: 'phase', phase, batch, batches: run.batches })
}

/** Reports retry `n`, counted from 1, and waits for its backoff. */
export async function pauseBeforeRetry(run: Run, n: number, reason: string): Promise<void> {
  run.emit({ type: 'retry', attempt: n, of: run.policy.retries, reason })
  await run.ports.clock.sleep(delayBeforeRetry(run.policy, n))
}

/**
 * Appends an entry that no write depends on. A failure is only reported, since `restore` can read the same facts from
 * the cluster.
 */
export async function noteInJournal(run: Run, entry: JournalEntry): Promise<void> {
  try {
    await run.journal.append(entry)
  } catch (error) {
    run.emit({ type: 'notice', text: `the journal ${run.journal.path} could not be written: ${errorText(error)}` })
  }
}
