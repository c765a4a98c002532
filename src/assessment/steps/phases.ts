import type { StepSummary } from '../../incident/record.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { type Advice, isPartOfCopy, type Step } from './step.js'
import { PHASES, type Phase, TRAITS } from './traits.js'

/** It goes by what the record keeps of a step, so a step stays in its phase once it is done. */
export function phaseOf({ kind, id, broker, partitions }: StepSummary): Phase {
  // A stop for a repair protects no partition. Those for a copy and between two starts have ids of their own.
  if (kind === 'stop' && (partitions.length === 0 || !id.startsWith('stop-'))) return 'restore'
  if (kind === 'wait' && id.startsWith(`wait-${broker}`)) return 'ask'
  if (id.startsWith('wait-fenced')) return 'contain'
  // The incident state may have been written by a later release, with kinds that this one does not know.
  const traits: Readonly<Record<string, { readonly phase: Phase }>> = TRAITS
  return traits[kind]?.phase ?? 'restore'
}

export interface PhaseSteps {
  readonly phase: Phase
  /** current: it has the next step. none: this recovery has no step in it. */
  readonly state: 'done' | 'current' | 'later' | 'none'
  readonly done: readonly StepSummary[]
  readonly left: readonly Step[]
}

/** All five phases, in their order. */
export function phasesOf({ done, steps }: Advice): PhaseSteps[] {
  return PHASES.map((phase) => {
    const own = <One extends StepSummary>(all: readonly One[]): One[] => all.filter((step) => phaseOf(step) === phase)
    const [finished, left] = [own(done), own(steps)]
    const state = left.length > 0 ? (left[0] === steps[0] ? 'current' : 'later') : finished.length > 0 ? 'done' : 'none'
    return { phase, state, done: finished, left }
  })
}

const INQUIRIES: readonly Step['kind'][] = ['declare', 'inspect', 'remedy']

/**
 * The questions, and the readings of disks with the remedies that they need, which nothing but saves and protective
 * steps precedes. Later ones rest on a forecast, except the question about a copy of logs that no start has to show
 * first. Asking it now puts the copy into the first dry run.
 */
export function openInquiries({ steps }: Advice): Step[] {
  const end = steps.findIndex((step) => phaseOf(step) === 'restore' || phaseOf(step) === 'replay')
  const first = steps.slice(0, end < 0 ? undefined : end).filter(({ kind }) => INQUIRIES.includes(kind))
  const copy = steps.find(({ action }) => isPartOfCopy(action))
  if (copy?.kind !== 'declare' || first.includes(copy)) return first
  const names = new Set(copy.partitions.map(partitionName))
  const awaitsStart = steps
    .slice(0, steps.indexOf(copy))
    .some(({ kind, partitions }) => kind === 'start' && partitions.some((one) => names.has(partitionName(one))))
  return awaitsStart ? first : [...first, copy]
}
