import type { Progress } from '../../incident/record.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import type { Draft, DraftChoice } from '../plan/draft.js'
import { changedSince } from '../plan/stale.js'

/** What the operator has decided by hand. A `Draft` is one. */
export interface Choices extends Pick<Draft, 'entries'> {
  /** Why the saved choices could not be read. */
  readonly problem?: string
  /** Absent: they are being made now. */
  readonly savedAt?: Date
  /** The forecast takes a stop of unknown kind for a kill. Absent: for a clean stop. */
  readonly assumesKills?: true
}

export const NO_CHOICES: Choices = { entries: new Map() }

/** Whether choices were saved before this incident began. A partition that was taken out then must not stay offline now. */
export function isOfEarlierIncident({ savedAt }: Pick<Choices, 'savedAt'>, { id }: Progress): boolean {
  return savedAt !== undefined && id !== null && savedAt < new Date(id)
}

/** A choice as the rules take it. outdated: the partition has changed since, so the rules choose, and the step says so. */
export type Choice =
  | { readonly kind: 'leader'; readonly broker: number }
  | { readonly kind: 'outdated'; readonly broker: number; readonly change: string }
  | { readonly kind: 'takenOut' }

/** Of an offline partition. A code that was accepted in a draft is no choice here: a step asks for its own codes. */
export function checkedChoice(
  made: DraftChoice | undefined,
  evidence: PartitionEvidence | null,
  planning: PlanningContext,
): Choice | null {
  if (made === undefined || made.kind === 'accepted') return null
  if (made.kind === 'takenOut') return made
  const broker = made.planned.designatedLeader
  const change = evidence === null ? 'its logs cannot be read' : changedSince(made.planned, evidence, planning)
  return change === null ? { kind: 'leader', broker } : { kind: 'outdated', broker, change }
}
