import { isRecent } from '../../incident/outcome/lifecycle.js'
import { shownOutcomes } from '../../incident/outcome/outcome.js'
import { type Assessment, hasBroker } from '../assessment.js'
import { moveGroupsBack } from '../consumers/rewind.js'
import { stepAfter } from './advise.js'
import type { ProposedStep, Step } from './step.js'
import { STEP_TRAITS } from './traits.js'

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
  if (requestedAt === null && !isRecent(progress, reading.snapshot.readAt)) return false
  return !progress.timeline.some(
    ({ step, at }) => step?.kind === kind && step.result === 'skipped' && (requestedAt === null || at >= requestedAt),
  )
}

/** Adds the closing steps to those of the rules. */
export function withClosingSteps(assessment: Assessment): Assessment {
  const { steps, done } = assessment
  const due = [moveGroupsBack(assessment)].filter(
    (step): step is ProposedStep => step !== null && isOffered(assessment, step.action.kind),
  )
  if (due.length === 0 || !hasBroker(assessment)) return assessment
  return { ...assessment, steps: [...steps, ...due.map((step) => stepAfter(done, steps, step))] }
}
