import type { PhaseSteps } from '../assessment/steps/phases.js'
import type { StepPhase } from '../assessment/steps/traits.js'
import { groupBy } from '../lib/groups.js'
import { capitalized, counted } from '../lib/text/wording.js'

export function phaseName(phase: StepPhase): string {
  return capitalized(phase)
}

/** What the steps of each kind are counted as. */
const NOUNS: Readonly<Record<string, readonly [one: string, many: string]>> = {
  declare: ['question', 'questions'],
  inspect: ['disk reading', 'disk readings'],
  remedy: ['remedy', 'remedies'],
  save: ['save', 'saves'],
  elect: ['election', 'elections'],
  start: ['start', 'starts'],
  stop: ['stop', 'stops'],
  restoreQuorum: ['start of a voter', 'starts of voters'],
  copy: ['copy', 'copies'],
  produce: ['replay', 'replays'],
}

/** Summarizes a phase's remaining steps, or else its finished ones: one step's title, or "2 elections, 3 starts". */
export function phaseSummary({ left, done }: PhaseSteps): string {
  const steps = (left.length > 0 ? left : done).filter(({ kind }, _, all) => kind !== 'wait' || all.length === 1)
  if (steps.length < 2) return steps[0]?.title.replace(/\.$/, '') ?? (left.length > 0 ? 'waiting' : 'nothing to do')
  const kinds = groupBy(steps, ({ kind }) => NOUNS[kind])
  const unnamed = kinds.size === 1 ? 'step' : 'other step'
  return [...kinds].map(([nouns, same]) => counted(same.length, ...(nouns ?? [unnamed, `${unnamed}s`]))).join(', ')
}
