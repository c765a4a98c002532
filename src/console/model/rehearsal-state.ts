import type { Plan } from '../../assessment/plan/plan.js'
import type { LogReadProgress } from '../../kafka/cluster/cluster.js'
import type { Capture } from '../../recovery/rehearsal/capture/scenario-of.js'
import type { ElectionOnCopy, Rehearsal } from '../../recovery/rehearsal/rehearse.js'
import type { ChangeResult } from '../../recovery/rehearsal/what-if/apply-change.js'
import type { Change } from '../../recovery/rehearsal/what-if/change.js'

/** A plan on a simulated copy of the cluster. */
export interface RehearsalState {
  readonly plan: Plan
  /** What the plan is for, in words. */
  readonly title: string
  /** When it began, or ended. */
  readonly at: Date
  readonly result:
    | { readonly kind: 'running' }
    | { readonly kind: 'failed'; readonly text: string }
    | {
        readonly kind: 'done'
        readonly rehearsal: Rehearsal
        /** How it was applied: what is tried afterwards begins with the same. */
        readonly election: Pick<ElectionOnCopy, 'context' | 'mode'>
      }
}

/**
 * Brokers that are started and stopped on a copy of the whole cluster, after a plan was applied there. For each change the copy is made again from what was
 * captured, with the changes before it: nothing goes on running, and the real cluster is read once.
 */
export interface WhatIfState {
  /** The rehearsal that it began with. */
  readonly of: RehearsalState
  /** The cluster as it was captured; null: it is being read, or could not be. */
  readonly scenario: Capture['scenario'] | null
  /** How far that is; null: nothing was reported of it yet, or it is complete. */
  readonly reading: LogReadProgress | null
  /** What each change did, in their order. */
  readonly results: readonly ChangeResult[]
  /** Planned partitions that were not elected on this copy: the cluster has changed since the rehearsal. */
  readonly notElected: number
  /** The one that is being tried; null: none. */
  readonly trying: Change | null
  /** Why the last reading or change failed, one line; null: it did not. */
  readonly problem: string | null
}

/** The state of a broker on the copy after all that was tried; null: it is on none. */
export function stateOnCopy({ scenario, results }: Pick<WhatIfState, 'scenario' | 'results'>, broker: number) {
  const captured = scenario?.brokers.find(({ id }) => id === broker)
  if (captured === undefined) return null
  return results.findLast(({ change }) => change.broker === broker)?.state ?? captured.state ?? 'up'
}
