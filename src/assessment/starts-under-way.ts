import { nodeStateOf } from '../incident/nodes/node-state.js'
import { pendingChangesOf } from '../incident/nodes/restart-holds.js'
import type { Assessment } from './assessment.js'
import type { Step } from './steps/step.js'
import { stepTitleAndReason } from './steps/text.js'

/**
 * Whether a start step has nothing left to do but wait. If the step restarts a controller with both roles, the running
 * process may still be the old one, so only the loading of logs counts. A node with a hold, which keeps its supervisor
 * from starting it, never counts, because the step still has to remove that hold.
 */
export function isStartUnderWay({ action }: Step, assessment: Assessment): boolean {
  if (action.kind !== 'start') return false
  const { phase, isHeld, isLoading } = nodeStateOf(assessment, action.broker)
  const hasCommandRun = pendingChangesOf(assessment.incident.progress, action.broker).begun === 'start'
  return phase === 'starting' && !isHeld && (isLoading || (hasCommandRun && !action.restoreRoles))
}

/**
 * Gives each start that is in progress the text of a wait. It keeps its id, since it is done only when its broker is
 * up.
 */
export function withStartsUnderWay(assessment: Assessment): Assessment {
  if (!assessment.steps.some((step) => isStartUnderWay(step, assessment))) return assessment
  const steps = assessment.steps.map((step): Step => {
    const { action, broker, partitions } = step
    if (action.kind !== 'start' || !isStartUnderWay(step, assessment)) return step
    const words = stepTitleAndReason({ action: { kind: 'wait', until: 'started', broker }, partitions })
    return { ...step, ...words, action: { ...action, isUnderWay: true } }
  })
  return { ...assessment, steps }
}
