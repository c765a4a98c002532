import { isRecent } from '../../incident/outcome/lifecycle.js'
import { shownOutcomes } from '../../incident/outcome/outcome.js'
import { type Assessment, hasBroker } from '../assessment.js'
import { moveGroupsBack } from '../consumers/rewind.js'
import { stepAfter } from '../steps/advise.js'
import type { ProposedStep, Step } from '../steps/step.js'
import { STEP_TRAITS } from '../steps/traits.js'
import { abortHangingTransactions, repairDifferingReplicas, repeatDeletions } from './closing-rules.js'

// A closing step undoes what an outage has done to the clients of a partition that has a leader again. It follows from
// checks that no forecast can anticipate, and may wait for an application's owner for hours. So it is no rule of the
// recovery: an incident is finished with or without it, and a later outage begins a new one.

export function isClosingStep({ kind }: Pick<Step, 'kind'>): boolean {
  return STEP_TRAITS[kind].phase === 'replay' && kind !== 'produce'
}

/** Whether a closing step is still to be done, or is needed although it was skipped or cannot be done by this program. */
export function hasClosingWork(assessment: Assessment): boolean {
  return assessment.steps.some(isClosingStep) || shownOutcomes(assessment).current.needsAction
}

/** Whether a closing step of this kind is proposed, provided that something needs it. */
export function isOffered({ incident: { progress }, reading, request }: Assessment, kind: Step['kind']): boolean {
  const requestedAt = request?.kind === kind ? request.at : null
  // Time settles what clients have read or skipped, but it repairs no replica.
  if (requestedAt === null && kind !== 'repairReplicas' && !isRecent(progress, reading.snapshot.readAt)) return false
  return !progress.timeline.some(
    ({ step, at }) => step?.kind === kind && step.result === 'skipped' && (requestedAt === null || at >= requestedAt),
  )
}

type ClosingRule = (assessment: Assessment) => ProposedStep | null

/** A replay must not keep deleted records visible for longer, and an open transaction can block it. */
const BEFORE_REPLAY: readonly ClosingRule[] = [repeatDeletions, abortHangingTransactions]
const LAST: readonly ClosingRule[] = [repairDifferingReplicas, moveGroupsBack]

/** Adds the closing steps to those of the rules. None of them waits for another one. */
export function withClosingSteps(assessment: Assessment): Assessment {
  if (!hasBroker(assessment)) return assessment
  const { steps, done } = assessment
  const stepsOf = (rules: readonly ClosingRule[], before: readonly Step[]): Step[] =>
    rules
      .flatMap((rule) => rule(assessment) ?? [])
      .filter(({ action }) => isOffered(assessment, action.kind))
      .map((proposed) => stepAfter(done, before, proposed))
  const replay = steps.findIndex(({ kind }) => kind === 'produce')
  const before = steps.slice(0, replay < 0 ? undefined : replay)
  const [early, last] = [stepsOf(BEFORE_REPLAY, before), stepsOf(LAST, steps)]
  if (early.length + last.length === 0) return assessment
  return { ...assessment, steps: [...before, ...early, ...steps.slice(before.length), ...last] }
}
