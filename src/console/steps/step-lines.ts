import type { Assessment } from '../../assessment/assessment.js'
import { idleBrokers } from '../../assessment/left-brokers.js'
import type { Step } from '../../assessment/steps/step.js'
import { disksIn } from '../../incident/disks.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import { brokerList, counted } from '../../lib/text/wording.js'
import type { AdvisedSteps } from '../../recovery/watch/watch.js'
import { cutEnd } from '../../views/layout/cut.js'
import type { Token } from '../../views/layout/line.js'
import { type Line, span } from '../../views/layout/line.js'
import { wrapSentence } from '../../views/layout/wrap.js'
import type { ConsoleData } from '../model/console-data.js'

const LABEL_WIDTH = 9

/** A text behind a label, with its further lines below its first word. */
function labelledLines(label: string, text: string, width: number, token: Token): Line[] {
  return wrapSentence(text, width - LABEL_WIDTH - 1).map(
    (line, index): Line => [
      span(token === 'plain' ? 'title' : token, ` ${(index === 0 ? label : '').padEnd(LABEL_WIDTH)}`),
      span(token, line),
    ],
  )
}

/** Why the steps must not be followed now. Null: they are current. */
export function notCurrentText({ assessment, isCurrent, problem }: AdvisedSteps): string | null {
  if (isCurrent) return null
  if (problem !== null) return `The steps are unknown: ${problem}`
  return assessment === null ? 'The steps are being worked out.' : 'The steps are being updated.'
}

/** The number of a step, counted from the first of the incident. */
export function stepNumber({ assessment }: AdvisedSteps, step: Step): number {
  return assessment === null ? 0 : assessment.done.length + assessment.steps.indexOf(step) + 1
}

export interface StepsRoom {
  readonly width: number
  readonly ellipsis: string
  /** The most rows for the steps after the next one. */
  readonly later: number
  readonly hasReason: boolean
}

/** The next step, some that follow, and the key that shows all. Nothing where no step is left. */
export function nextStepLines({ steps: advised, watched }: ConsoleData, room: StepsRoom): Line[] {
  const { width, ellipsis, later, hasReason } = room
  const { assessment, isCurrent, problem } = advised
  const [next, ...others] = assessment?.steps ?? []
  if (next === undefined || problem !== null) {
    const isCalm = problem === null && watched.snapshot?.brokers.every(({ state }) => state === 'up') === true
    const text = isCalm ? null : notCurrentText(advised)
    return text === null ? [] : labelledLines('STEPS', text, width, problem === null ? 'muted' : 'warning')
  }
  // Outdated steps keep their rows, so that what stands below them does not jump.
  const look = (token: Token): Token => (isCurrent ? token : 'muted')
  const stopped = keptStopped(advised)
  const words = [
    next.title,
    ...(hasReason ? [next.reason] : []),
    ...(stopped.length === 0 ? [] : [`Do NOT start ${brokerList(stopped)} yet.`]),
    `(!: Recovery, ${counted(others.length + 1, 'step')})`,
  ]
  const shown = others.slice(0, later)
  return [
    ...labelledLines(
      isCurrent ? 'DO NOW' : 'OUTDATED',
      words.join(' '),
      width,
      look(next.isUrgent ? 'danger' : 'plain'),
    ),
    ...shown.flatMap(({ title }, index) =>
      labelledLines(index === 0 ? 'THEN' : '', cutEnd(title, width - LABEL_WIDTH - 1, ellipsis), width, look('plain')),
    ),
  ]
}

/** The brokers that are down and will return, that the recovery depends on, and that no ready step starts. */
export function keptStopped({ assessment }: AdvisedSteps): number[] {
  if (assessment === null) return []
  const started = assessment.steps.filter(({ kind, state }) => kind === 'start' && state === 'ready')
  const disks = disksIn(assessment.incident)
  const down = assessment.view.snapshot.brokers.filter(({ id, state }) => state === 'down' && disks(id).returns)
  const idle = idleBrokers(assessment)
  return down.map(({ id }) => id).filter((id) => !idle.includes(id) && !started.some(({ broker }) => broker === id))
}

/** What the steps say about one broker. `isUp`: it runs, so that no step about it is no news. */
export function brokerStepsText(advised: AdvisedSteps, broker: number, isUp: boolean): string {
  const notCurrent = notCurrentText(advised)
  if (notCurrent !== null) return isUp ? '' : notCurrent
  const own = advised.assessment?.steps.filter((step) => step.broker === broker) ?? []
  const [first] = own
  const mayStart = own.some(({ kind, state }) => kind === 'start' && state === 'ready')
  if (first === undefined) {
    const isIdle = advised.assessment !== null && idleBrokers(advised.assessment).includes(broker)
    return isUp ? '' : isIdle ? 'It holds no replica and can start at any time.' : `No step starts broker ${broker}.`
  }
  const when = first.state === 'ready' ? 'now' : 'later'
  const hold = isUp || mayStart ? '' : `Do NOT start broker ${broker} yet. `
  return `${hold}Step ${stepNumber(advised, first)}, ${when}: ${first.title} ${first.reason}`
}

/** A step with its number, counted from the first step of the incident. */
export interface NumberedStep {
  readonly step: Step
  readonly number: number
}

/** The step that decides an offline partition, with its number. Null: none does. */
export function neededStep(assessment: Assessment | null, partition: TopicPartition): NumberedStep | null {
  const step = assessment?.verdicts.of(partition)?.step
  return assessment === null || step == null
    ? null
    : { step, number: assessment.done.length + assessment.steps.indexOf(step) + 1 }
}

/** "start 1, step 4" */
export function needText({ step: { kind, broker }, number }: NumberedStep): string {
  const texts: Partial<Record<Step['kind'], string>> = {
    start: `start ${broker}`,
    stop: `stop ${broker}`,
    elect: 'election',
    copy: 'copy',
    recreate: 'recreate',
  }
  return `${texts[kind] ?? 'choose'}, step ${number}`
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
