import type { Progress } from '../../incident/state/progress.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import type { Draft, DraftChoice } from '../plan/draft.js'
import type { Selection } from '../plan/select-partitions.js'
import { changedSince } from '../plan/stale.js'

/** The decisions that the operator has made by hand for single partitions, for example in the console. */
export interface OperatorChoices extends Pick<Draft, 'entries'> {
  /** Why the saved choices could not be read. */
  readonly problem?: string
  /** When the choices were saved. Absent if the operator is making them in this session. */
  readonly savedAt?: Date
  /** Limits the steps to those that bring these partitions online, and what has to precede them. It is never saved. */
  readonly selection?: Selection
  /** Whether a partition comes online, takes writes and gets its replicas before the others. It is never saved. */
  readonly isFirst?: ((partition: TopicPartition) => boolean) | undefined
  /** The bytes per second that each broker copies for full replication. 0 means no limit. It is never saved. */
  readonly moveRate?: number | undefined
  /** Makes the forecast assume a kill wherever the kind of a stop is unknown. By default it assumes a clean stop. */
  readonly assumesKills?: true
}

export const NO_CHOICES: OperatorChoices = { entries: new Map() }

/** Whether the choices predate this incident. Callers then ignore them, so an old exclusion blocks no election. */
export function areChoicesFromEarlierIncident(
  { savedAt }: Pick<OperatorChoices, 'savedAt'>,
  { id }: Progress,
): boolean {
  return savedAt !== undefined && id !== null && savedAt < new Date(id)
}

/**
 * The operator's choice for one partition. leader: elect this broker. takenOut: do not elect the partition. outdated:
 * the partition has changed since the broker was chosen, so the rules choose instead, and the step says so.
 */
export type PartitionChoice =
  | { readonly kind: 'leader'; readonly broker: number }
  | { readonly kind: 'outdated'; readonly broker: number; readonly change: string }
  | { readonly kind: 'takenOut' }

/**
 * Checks a choice against the current logs of an offline partition. If the operator has only accepted a risk in the
 * console, without choosing a leader, the result is null, because each step asks for its own acknowledgements.
 */
export function revalidatedChoice(
  made: DraftChoice | undefined,
  evidence: PartitionEvidence | null,
  planning: PlanningContext,
): PartitionChoice | null {
  if (made === undefined || made.kind === 'accepted') return null
  if (made.kind === 'takenOut') return made
  const broker = made.planned.designatedLeader
  const change = evidence === null ? 'its logs cannot be read' : changedSince(made.planned, evidence, planning)
  return change === null ? { kind: 'leader', broker } : { kind: 'outdated', broker, change }
}
