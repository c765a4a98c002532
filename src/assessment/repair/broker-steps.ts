import type { Assessment } from '../assessment.js'
import { CUT_SHORT_UNTIL } from '../steps/forecast-end.js'
import type { Step } from '../steps/step.js'

// The `repair` command runs one step for one broker: its stop, its start, or an election that has to precede that
// start. It has no steps of its own, so these functions find the named step among those of the whole recovery.

/** The kinds of step that a repair can be asked to run. */
export type RepairStepKind = 'stop' | 'elect' | 'start'

/** These steps only ask, read, save or wait, so a repair takes them on its way to the step that was named. */
const PREPARING: ReadonlySet<Step['kind']> = new Set(['declare', 'inspect', 'save', 'wait'])

/** The steps that concern the broker, with all that have to come before them. */
export function stepsUpTo({ steps }: Pick<Assessment, 'steps'>, broker: number): readonly Step[] {
  return steps.slice(0, steps.findLastIndex((step) => step.broker === broker) + 1)
}

/** The broker's stop or start, or the first election that has to come before its start. */
function namedStepOf(assessment: Assessment, broker: number, kind: RepairStepKind): Step | undefined {
  return stepsUpTo(assessment, broker).find(
    (step) => step.kind === kind && (kind === 'elect' || step.broker === broker),
  )
}

/** The named step if it is ready, or else one that prepares it. Undefined if none is left, or another change comes first. */
export function nextStepTowards(assessment: Assessment, broker: number, kind: RepairStepKind): Step | undefined {
  const named = namedStepOf(assessment, broker, kind)
  const [first] = assessment.steps
  // A broker that has just stopped can still be listed. Its steps are unknown until it answers again or is seen to be down.
  if (first?.action.kind === 'wait' && first.action.until === 'answers' && first.broker === broker) return first
  if (named === undefined || named.state === 'ready') return named
  return first !== undefined && PREPARING.has(first.kind) ? first : undefined
}

/** Explains why the named step has not taken effect. Null if the cluster shows that it has. */
export function whyNotDone(assessment: Assessment, broker: number, kind: RepairStepKind): string | null {
  const state = assessment.reading.planning.brokers.get(broker)
  if (kind === 'stop' && state === 'down') return null
  const named = namedStepOf(assessment, broker, kind)
  if (named !== undefined) return `Stopped: another step has to come before "${named.title.replace(/\.$/, '')}".`
  const { cutShort } = assessment
  // A forecast that reaches the broker's start has every election before it.
  if (kind === 'elect' && cutShort !== undefined && namedStepOf(assessment, broker, 'start') === undefined)
    return `Stopped: whether an election is needed is unknown until ${CUT_SHORT_UNTIL[cutShort]}.`
  if (kind === 'elect' || (kind === 'start' && state === 'up')) return null
  return `Stopped: broker ${broker} is ${state}, and no step ${kind}s it.`
}
