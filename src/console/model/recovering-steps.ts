import type { Advice, Step } from '../../assessment/steps/step.js'
import { PartitionMap } from '../../kafka/cluster/partition-map.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'

/** A step with its number, counted from the first step of the incident. */
export interface NumberedStep {
  readonly step: Step
  readonly number: number
}

/** The partitions that get a leader from a step. */
export function recoveredBy({ action, partitions }: Step): readonly TopicPartition[] {
  // A start lists the partitions that it recovers before those that it only makes electable.
  if (action.kind === 'start') return [...partitions.slice(0, action.recovers), ...action.emptied]
  return action.kind === 'elect' || action.kind === 'recreate' ? partitions : []
}

const known = new WeakMap<Advice, PartitionMap<NumberedStep>>()

/** The step that an offline partition needs: the first that gives it a leader, or removes what blocks one. Null: none does. */
export function neededStep(advice: Advice | null, partition: TopicPartition): NumberedStep | null {
  if (advice === null) return null
  const steps = known.get(advice) ?? byPartition(advice)
  known.set(advice, steps)
  return steps.get(partition) ?? null
}

function byPartition({ done, steps }: Advice): PartitionMap<NumberedStep> {
  const first = new PartitionMap<NumberedStep>()
  for (const [index, step] of steps.entries()) {
    const numbered = { step, number: done.length + index + 1 }
    for (const partition of step.kind === 'chooseLeader' ? step.partitions : recoveredBy(step)) {
      if (first.get(partition) === undefined) first.set(partition, numbered)
    }
  }
  return first
}

/** "broker 1 (step 4)" */
export function needText({ step, number }: NumberedStep): string {
  const others: Partial<Record<Step['kind'], string>> = { elect: 'an election', recreate: 'an empty log' }
  return `${step.kind === 'start' ? `broker ${step.broker}` : (others[step.kind] ?? 'your choice')} (step ${number})`
}

const stepsOfGroup = new WeakMap<Advice, WeakMap<readonly TopicPartition[], string | null>>()

/** "step 4", "steps 4 to 7": those that these partitions need. Null: none does. Every frame asks, so it is remembered. */
export function neededStepsText(advice: Advice, partitions: readonly TopicPartition[]): string | null {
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
