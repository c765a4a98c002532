import { type Assessment } from '../../assessment/assessment.js'
import type { Advice, Step } from '../../assessment/steps/step.js'
import { PartitionMap } from '../../kafka/cluster/partition-map.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'

/** A step with its number, counted from the first step of the incident. */
export interface NumberedStep {
  readonly step: Step
  readonly number: number
}

/** The step that decides an offline partition, with its number. Null: none does. */
export function neededStep(guide: Assessment | null, partition: TopicPartition): NumberedStep | null {
  const step = guide?.verdicts.of(partition)?.step
  return guide === null || step == null ? null : { step, number: guide.done.length + guide.steps.indexOf(step) + 1 }
}

/** "broker 1 (step 4)" */
export function needText({ step: { kind, broker }, number }: NumberedStep): string {
  const texts: Partial<Record<Step['kind'], string>> = {
    start: `broker ${broker}`,
    stop: `a stop of ${broker}`,
    elect: 'an election',
    copy: 'a copy',
    recreate: 'an empty log',
  }
  return `${texts[kind] ?? 'your choice'} (step ${number})`
}

const stepsOfGroup = new WeakMap<Assessment, WeakMap<readonly TopicPartition[], string | null>>()

/** "step 4", "steps 4 to 7": those that these partitions need. Null: none does. Every frame asks, so it is remembered. */
export function neededStepsText(advice: Assessment, partitions: readonly TopicPartition[]): string | null {
  const texts = stepsOfGroup.get(advice) ?? new WeakMap<readonly TopicPartition[], string | null>()
  stepsOfGroup.set(advice, texts)
  const last = texts.get(partitions)
  if (last !== undefined) return last
  const numbers = new Set<number>()
  for (const partition of partitions) {
    const need = neededStep(advice, partition)
    if (need !== null) numbers.add(need.number)
  }
  const [first, ...later] = [...numbers].sort((a, b) => a - b)
  const text = first === undefined ? null : later.length === 0 ? `step ${first}` : `steps ${first} to ${later.at(-1)}`
  texts.set(partitions, text)
  return text
}
