import { isRestartHold } from '../../incident/nodes/restart-holds.js'
import type { StepSummary } from '../../incident/state/record.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { isPartOfLogCopy, leavesQuorumToOperator, type RecoveryAdvice, type Step } from './step.js'
import { STEP_PHASES, STEP_TRAITS, type StepPhase } from './traits.js'

/** The phase of a step. It uses only the fields that the incident state stores, so a finished step keeps its phase. */
export function phaseOf({ kind, id, broker, partitions }: StepSummary): StepPhase {
  if (isRestartHold({ id, broker })) return 'contain'
  // Any other stop belongs to 'contain' only if its broker leads or may lead with a short log. The other stops are recognized
  // as follows: a stop for a repair names no partition, and the rest have ids that do not begin with "stop-".
  if (kind === 'stop' && (partitions.length === 0 || !id.startsWith('stop-'))) return 'restore'
  if (kind === 'wait' && id.startsWith(`wait-${broker}`)) return 'ask'
  if (id.startsWith('wait-fenced')) return 'contain'
  // The incident state may have been written by a later release, with kinds that this one does not know.
  const traits: Readonly<Record<string, { readonly phase: StepPhase }>> = STEP_TRAITS
  return traits[kind]?.phase ?? 'restore'
}

/** Whether Auto takes the next step without a form or a dry run: it is urgent, or no dry run leads to a quorum. */
export function precedesDryRun({ steps }: RecoveryAdvice): boolean {
  const next = steps.find(({ kind }) => kind !== 'save' && kind !== 'saveSegments')
  return next !== undefined && (next.isUrgent || leavesQuorumToOperator(next.action))
}

export interface PhaseSteps {
  readonly phase: StepPhase
  /** A phase is 'current' if it contains the next step, and 'none' if this recovery has no step in it. */
  readonly state: 'done' | 'current' | 'later' | 'none'
  readonly done: readonly StepSummary[]
  readonly left: readonly Step[]
}

/** Groups the finished and the remaining steps into all five phases, in order. */
export function phasesOf({ done, steps }: RecoveryAdvice): PhaseSteps[] {
  return STEP_PHASES.map((phase) => {
    const own = <One extends StepSummary>(all: readonly One[]): One[] => all.filter((step) => phaseOf(step) === phase)
    const [finished, left] = [own(done), own(steps)]
    if (left.length === 0) return { phase, state: finished.length > 0 ? 'done' : 'none', done: finished, left }
    return { phase, state: left[0] === steps[0] ? 'current' : 'later', done: finished, left }
  })
}

const INQUIRIES: readonly Step['kind'][] = ['declare', 'inspect', 'remedy']

/** Whether steps may follow that the forecast cannot show: it is cut short, or a disk is still to be declared or read. */
export function mayNeedMoreSteps({ steps, cutShort }: RecoveryAdvice): boolean {
  return cutShort !== undefined || steps.some(({ kind }) => INQUIRIES.includes(kind))
}

/**
 * The questions, disk inspections and remedies that can be dealt with now: those before the first hold, start of a
 * voter, or step of the restore or replay phase. Later ones depend on a forecast. The question that prepares a log copy
 * is included even if it comes later, so that the first dry run shows the copy, unless an earlier start involves one of
 * the copy's partitions.
 */
export function diskStepsDueNow({ steps }: RecoveryAdvice): Step[] {
  const end = steps.findIndex(
    (step) => isRestartHold(step) || step.kind === 'restoreQuorum' || ['restore', 'replay'].includes(phaseOf(step)),
  )
  const first = steps.slice(0, end < 0 ? undefined : end).filter(({ kind }) => INQUIRIES.includes(kind))
  const copy = steps.find(({ action }) => isPartOfLogCopy(action))
  if (copy?.kind !== 'declare' || first.includes(copy)) return first
  const names = new Set(copy.partitions.map(partitionName))
  const awaitsStart = steps
    .slice(0, steps.indexOf(copy))
    .some(({ kind, partitions }) => kind === 'start' && partitions.some((one) => names.has(partitionName(one))))
  return awaitsStart ? first : [...first, copy]
}
