import { isRestartHold } from '../../incident/nodes/restart-holds.js'
import type { StepSummary } from '../../incident/state/progress.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import type { RecoveryAdvice, Step } from './step.js'
import { isPartOfLogCopy } from './step-key.js'
import { leavesQuorumToOperator } from './step-queries.js'
import { STEP_TRAITS, type StepPhase } from './traits.js'

/**
 * The phase of a step, such as 'contain' (prevent further loss), 'ask' (establish facts) or 'restore' (bring partitions
 * online). The step's kind decides it, except for stops and waits. It uses only the fields that the incident state
 * stores, so a finished step keeps its phase.
 *
 * A stop is in 'contain' if it ends a crash loop or a hang (`isRestartHold`), or if the broker leads or may lead with a
 * short log. The latter has an id such as "stop-1", and names the endangered partitions. Every other stop, such as one
 * for a disk repair or a log copy, is in 'restore'.
 */
export function phaseOf({ kind, id, broker, partitions }: StepSummary): StepPhase {
  if (isRestartHold({ id, broker })) return 'contain'
  // A stop for a repair names no partition, and the ids of the others are such as "stopForCopy" and "stopAgain-1".
  if (kind === 'stop' && (partitions.length === 0 || !id.startsWith('stop-'))) return 'restore'
  // A wait for one broker shows whether it runs, and what its logs hold. The wait for a new quorum has no broker.
  if (kind === 'wait' && id.startsWith(`wait-${broker}`)) return 'ask'
  if (id.startsWith('wait-fenced')) return 'contain'
  // The incident state may have been written by a later release, with kinds that this one does not know.
  const traits: Readonly<Record<string, { readonly phase: StepPhase }>> = STEP_TRAITS
  return traits[kind]?.phase ?? 'restore'
}

/** Whether the outage is dealt with. The steps that may be left only restore full replication, and decide no exit code. */
export function isOutageOver({ steps }: RecoveryAdvice): boolean {
  return steps.every((step) => phaseOf(step) === 'replicate')
}

/**
 * Whether `recover` goes to the next step at once, before it asks about the disks and shows the dry run. That holds for
 * an urgent step, such as the stop of an emptied leader, and for the saves before it. It also holds if the operator has
 * to restore the controller quorum by hand, because no later step can be forecast without a quorum.
 */
export function precedesDryRun({ steps }: RecoveryAdvice): boolean {
  const next = steps.find(({ kind }) => kind !== 'save' && kind !== 'saveSegments')
  return next !== undefined && (next.isUrgent || leavesQuorumToOperator(next.action))
}

const INQUIRIES: readonly Step['kind'][] = ['declare', 'inspect', 'remedy']

/**
 * The questions, disk inspections and remedies that can be dealt with now: those before the first hold, start of a
 * voter, or step of the restore or replay phase. Later ones depend on what those steps will do. The question that
 * prepares a log copy is included even if it comes later, so that the first dry run shows the copy, unless an earlier
 * start involves one of the copy's partitions.
 */
export function diskStepsDueNow({ steps }: RecoveryAdvice): Step[] {
  const end = steps.findIndex(
    (step) =>
      isRestartHold(step) ||
      step.kind === 'restoreQuorum' ||
      step.kind === 'rebuildQuorum' ||
      ['restore', 'replay', 'replicate'].includes(phaseOf(step)),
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
