import type { Assessment } from '../assessment/assessment.js'
import type { StepSummary } from '../incident/state/progress.js'

/**
 * Numbers the steps: first those that are done, and then the remaining ones. A remaining step is found by its id,
 * because a caller may have a copy of it, such as the step that a partition waits for.
 */
export function stepNumbers({ done, steps }: Pick<Assessment, 'done' | 'steps'>): (step: StepSummary) => string {
  const doneNumbers = new Map<StepSummary, number>(done.map((step, index) => [step, index + 1]))
  const numbers = new Map(steps.map(({ id }, index) => [id, done.length + index + 1]))
  return (step) => String(doneNumbers.get(step) ?? numbers.get(step.id) ?? '?')
}
