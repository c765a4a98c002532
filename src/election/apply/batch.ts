import type { PlannedPartition } from '../../assessment/plan/plan.js'
import { errorText } from '../../lib/text/error-text.js'
import { Candidate, undecided, type Verdict } from './candidate.js'
import { electStep } from './elect-step.js'
import { correctByLaterState, findLeadersOfStale } from './later-state.js'
import { judgeOtherLeaders } from './other-leaders.js'
import type { PartitionOutcome } from './outcome.js'
import { outcomeOf } from './partition-outcome.js'
import { readAgain } from './read-again.js'
import { ClusterLostError } from './reading.js'
import { reorderStep } from './reorder-step.js'
import { sameOrder } from './restore-guard.js'
import { restoreStep } from './restore-step.js'
import { type Run, readStatesNow } from './run.js'

export interface BatchResult {
  /** One outcome for each partition of the batch. */
  readonly outcomes: readonly PartitionOutcome[]
  /** Why no further batch may begin: the cluster was lost, or an unexpected error occurred. Null to continue. */
  readonly lost: string | null
  /** Whether some replica order is in an unknown state, so that the journal must stay open. */
  readonly ordersOpen: boolean
}

/**
 * Elects the planned leaders of one batch of offline partitions. It never rejects.
 *
 * It reads the partitions again and drops those that have changed. Where needed, it moves the planned leader to the
 * front of the assignment, because an unclean election takes the first live replica. It then elects, and restores the
 * original replica orders. Whatever fails in between, the orders are restored as far as that is possible and safe.
 */
export async function runBatch(run: Run, planned: readonly PlannedPartition[], batch: number): Promise<BatchResult> {
  const candidates = planned.map((partition) => new Candidate(partition))
  let lost: string | null = null
  try {
    await readAgain(run, candidates, batch)
    const stop = run.stopReason()
    if (stop !== null) for (const one of undecided(candidates)) one.decide({ kind: 'notAttempted', ...stop })
    await reorderStep(run, undecided(candidates).filter(needsReordering), batch)
    await electStep(run, undecided(candidates), batch)
  } catch (error) {
    lost = errorText(error)
    const code = error instanceof ClusterLostError ? 'clusterLost' : 'internal'
    for (const one of undecided(candidates)) one.decide(verdictWhenLost(one, code, lost))
  }
  const orders = await restoreStep(run, candidates, batch)
  for (const one of candidates) correctByLaterState(one, orders.states.get(one.name))
  if (lost === null) {
    await readFinalStates(
      run,
      candidates.filter((one) => one.touched && !orders.states.has(one.name)),
    )
    await findLeadersOfStale(run, candidates)
    await judgeOtherLeaders(run, candidates)
  }
  return {
    outcomes: candidates.map((one) => outcomeOf(one, orders.results.get(one.name))),
    lost,
    ordersOpen: [...orders.results.values()].some(({ kind }) => kind === 'open'),
  }
}

/** Reads the partitions that restoring did not read, so that every result rests on a state after the last request. */
async function readFinalStates(run: Run, candidates: readonly Candidate[]): Promise<void> {
  if (candidates.length === 0) return
  try {
    const states = await readStatesNow(run, candidates)
    for (const one of candidates) correctByLaterState(one, states.get(one.name))
  } catch (error) {
    run.emit({ type: 'notice', text: `the new leaders could not be read again: ${errorText(error)}` })
  }
}

function needsReordering({ planned, original }: Candidate): boolean {
  return planned.method === 'reorder' && !sameOrder(original, planned.electionOrder)
}

function verdictWhenLost(candidate: Candidate, code: string, why: string): Verdict {
  return candidate.touched
    ? { kind: 'unknown', code, text: `the cluster was lost after a request was sent: ${why}` }
    : { kind: 'notAttempted', code, text: `nothing was sent for it: ${why}` }
}
