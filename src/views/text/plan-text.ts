import type { Plan } from '../../assessment/plan/plan.js'
import { kipPlanView, leftView, planView, type ShownTerms } from '../plan.js'
import { documentText } from '../render.js'
import type { TextLine } from './lines.js'

export { leftOf, skipRemark } from '../plan.js'

export interface PlanTextOptions {
  /** Of the terminal; null: a pipe. */
  readonly width: number | null
  /** Every partition and warning, however many. */
  readonly all: boolean
}

/** A plan for stdout. A script gets the reasons of what is not planned on stderr alone. */
export function planText(plan: Plan, page: PlanTextOptions, terms?: ShownTerms | 'kip'): TextLine[] {
  const view = terms === 'kip' ? kipPlanView(plan, page.all) : planView(plan, terms, page.all)
  return [...documentText([...view, ...(page.width === null ? [] : leftView(plan, page.all))], page), '']
}
