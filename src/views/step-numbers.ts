import type { Assessment } from '../assessment/assessment.js'
import type { StepSummary } from '../incident/state/record.js'
import { byTopicPartition } from '../kafka/cluster/snapshot.js'

/** The step numbers that the operator has seen since approving a dry run. `incident` is the id of the incident. */
export interface KeptNumbers {
  readonly incident: string | null
  readonly steps: readonly NumberedStep[]
  /** The step that was next in the last reading. */
  readonly current: NumberedStep | undefined
}

interface NumberedStep {
  readonly step: StepSummary
  readonly number: string
  /**
   * Whether the step was added after the approval and has not been next yet. A step inserted before it then takes its
   * letter.
   */
  readonly isProvisional: boolean
}

/** The number of one of an assessment's steps, which may be done. */
export type StepNumber = (step: StepSummary) => string

/**
 * Steps count from the first of the incident. Each reading can add or drop steps, so after an approval they keep their
 * numbers: a step that is dropped leaves a gap, and one that is added after step 14 is 14a. Letters follow the order
 * in which the steps run.
 */
export function stepNumbers(assessment: Assessment, kept: KeptNumbers | null): StepNumber {
  const { steps } = keptNumbers(assessment, kept)
  // A verdict holds the step as the rules created it, and a later request may have extended it, so look it up by id.
  const ownOf = (step: StepSummary): StepSummary => assessment.steps.find(({ id }) => id === step.id) ?? step
  return (step) => {
    const own = ownOf(step)
    return steps.find((one) => one.step === own)?.number ?? '?'
  }
}

const known = new WeakMap<Assessment, { readonly from: KeptNumbers | null; readonly numbers: KeptNumbers }>()

/** The numbers to keep from now on: those of this assessment's steps, and those of the steps that it has dropped. */
export function keptNumbers(assessment: Assessment, from: KeptNumbers | null): KeptNumbers {
  const last = known.get(assessment)
  if (last !== undefined && last.from === from) return last.numbers
  const incident = assessment.incident.progress.id
  const isKept = from !== null && (from.incident ?? incident) === incident
  const unclaimed = isKept ? from.steps.filter(({ isProvisional }) => !isProvisional) : []
  const taken = new Set(unclaimed.map(({ number }) => number))
  const next = assessment.done.length
  const previous = isKept ? from.current : undefined
  let before = '0'
  const steps = [...assessment.done, ...assessment.steps].map((step, index): NumberedStep => {
    // A finished wait is not listed among the done steps, but the following steps still count on from its number.
    if (index === next && previous?.step.kind === 'wait') before = previous.number
    const mayClaim = (one: NumberedStep): boolean =>
      index < next || !hasLetter(one.number) || (index === next && one === previous)
    const at = unclaimed.findIndex((one) => isSame(one.step, step) && mayClaim(one))
    const [claimed] = at < 0 ? [] : unclaimed.splice(at, 1)
    before = claimed?.number ?? (isKept ? numberAfter(before, taken) : String(index + 1))
    taken.add(before)
    return { step, number: before, isProvisional: index > next && hasLetter(before) }
  })
  const numbers = { incident, steps: [...steps, ...unclaimed], current: steps[next] }
  known.set(assessment, { from, numbers })
  return numbers
}

/** Whether two readings mean the same step. Ids are not stable: once `elect` is dropped, `elect.2` takes its id. */
function isSame(a: StepSummary, b: StepSummary): boolean {
  const hasFirstOf = ({ partitions }: StepSummary, { partitions: [first] }: StepSummary): boolean =>
    first === undefined || partitions.some((partition) => byTopicPartition(partition, first) === 0)
  if (a.kind !== b.kind || a.broker !== b.broker) return false
  return !['save', 'elect'].includes(a.kind) || hasFirstOf(a, b) || hasFirstOf(b, a)
}

function hasLetter(number: string): boolean {
  return Number.isNaN(Number(number))
}

function numberAfter(before: string, taken: ReadonlySet<string>): string {
  for (let added = 0; ; added += 1) {
    const number = `${Number.parseInt(before, 10)}${String.fromCharCode(97 + (added % 26)).repeat(1 + added / 26)}`
    if (!taken.has(number)) return number
  }
}
