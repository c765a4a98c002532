import type { Assessment } from '../assessment/assessment.js'
import type { Step } from '../assessment/steps/step.js'

/** Numbers the remaining steps, counting on from those that are done. A verdict holds its own copy of a step, so the id counts. */
export function stepNumbers({ done, steps }: Assessment): (step: Step) => string {
  return (step) => {
    const index = steps.findIndex(({ id }) => id === step.id)
    return index < 0 ? '?' : String(done.length + index + 1)
  }
}
