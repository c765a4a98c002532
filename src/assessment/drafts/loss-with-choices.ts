import { findPartition } from '../../kafka/cluster/partition-map.js'
import type { DecisionGroup, LossSum } from '../../recovery/diagnosis/decision-groups.js'
import type { Diagnosis } from '../../recovery/diagnosis/diagnosis.js'
import { allInMark } from '../plan/loss-summary.js'
import type { PlannedPartition } from '../plan/plan.js'
import { isPlanned } from '../plan/plan.js'
import type { Draft, DraftChoice } from './draft.js'

/** What was chosen by hand and would be elected; null: nothing was, or it was taken out. */
export function plannedByHand(choice: DraftChoice | undefined): PlannedPartition | null {
  return choice === undefined || choice.kind === 'takenOut' ? null : choice.planned
}

/**
 * What electing a group loses with the choices of the draft: each chosen partition counts with its own loss, one that was taken out with
 * none. Null: nothing of it would be elected. Goes through the choices alone, since a group may have 100,000 partitions.
 */
export function lossWithChoices(
  group: Pick<DecisionGroup, 'id' | 'loss'>,
  { partitions }: Pick<Diagnosis, 'partitions'>,
  draft: Draft | null,
): LossSum | null {
  let sum = group.loss
  for (const entry of draft?.entries.values() ?? []) {
    const found = findPartition(partitions, entry)
    if (found?.group !== group.id) continue
    const chosen = plannedByHand(entry.choice)
    const { decided } = found
    const ranked = decided !== null && isPlanned(decided) && group.loss !== null ? decided.loss : null
    if (chosen === null && sum === null) continue
    sum = {
      atLeast: (sum?.atLeast ?? 0) - (ranked?.atLeast ?? 0) + (chosen?.loss.atLeast ?? 0),
      open: sum?.open === true || (chosen !== null && chosen.loss.known === null),
      ...allInMark((sum?.allIn ?? 0) - (ranked?.all ? 1 : 0) + (chosen?.loss.all ? 1 : 0)),
    }
  }
  return sum
}
