import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { AcceptableCode, PlanningContext } from '../../kafka/replication/planning-context.js'
import type { PlannedPartition } from './plan.js'
import { isPlanned } from './plan.js'
import { planPartition } from './plan-partition.js'

/** What a person decided of one partition. `planned`: the plan that was looked at, with its evidence; checked again later. */
export type DraftChoice =
  | { readonly kind: 'leader'; readonly planned: PlannedPartition }
  | { readonly kind: 'accepted'; readonly codes: readonly AcceptableCode[]; readonly planned: PlannedPartition }
  | { readonly kind: 'takenOut' }

export interface DraftEntry extends TopicPartition {
  readonly choice: DraftChoice
}

/** Choices made by hand, one for each partition at most. Immutable: each change gives a new one. */
export interface Draft {
  readonly clusterId: string
  /** By partitionName. */
  readonly entries: ReadonlyMap<string, DraftEntry>
}

export function emptyDraft(clusterId: string): Draft {
  return { clusterId, entries: new Map() }
}

/** A draft with its new plan, or one line why the choice is none: the broker cannot be elected, or Kafka would take another. */
type Chosen =
  | { readonly kind: 'draft'; readonly draft: Draft; readonly planned: PlannedPartition }
  | { readonly kind: 'refused'; readonly reason: string }

/** Chooses a leader by hand. It overrules every AcceptableCode; noCandidate, blocked and reassigning never. */
export function chooseLeader(
  draft: Draft,
  evidence: PartitionEvidence,
  broker: number,
  context: PlanningContext,
): Chosen {
  const planned = planPartition(evidence, context, { designatedLeader: broker, by: 'hand' })
  if (!isPlanned(planned)) return { kind: 'refused', reason: planned.reason }
  return { kind: 'draft', draft: chooseLeaders(draft, [planned]), planned }
}

/** Adds many plans of `chooseLeader` at once, since each change copies the draft. */
export function chooseLeaders(draft: Draft, plans: readonly PlannedPartition[]): Draft {
  return withEntries(
    draft,
    plans.map((planned) => ({ ...nameOf(planned), choice: { kind: 'leader', planned } })),
  )
}

/** These are not to be elected, whatever the plan says. */
export function takeOut(draft: Draft, partitions: Iterable<TopicPartition>): Draft {
  return withEntries(
    draft,
    [...partitions].map((partition) => ({ ...nameOf(partition), choice: { kind: 'takenOut' } })),
  )
}

/** Takes choices back: these are as planned by rank again. */
export function forget(draft: Draft, partitions: Iterable<TopicPartition>): Draft {
  const entries = new Map(draft.entries)
  for (const partition of partitions) entries.delete(partitionName(partition))
  return entries.size === draft.entries.size ? draft : { ...draft, entries }
}

/** What was chosen by hand and would be elected. Null: nothing was, or it was taken out. */
export function plannedByHand(choice: DraftChoice | undefined): PlannedPartition | null {
  return choice === undefined || choice.kind === 'takenOut' ? null : choice.planned
}

function withEntries(draft: Draft, added: readonly DraftEntry[]): Draft {
  if (added.length === 0) return draft
  const entries = new Map(draft.entries)
  for (const entry of added) entries.set(partitionName(entry), entry)
  return { ...draft, entries }
}

function nameOf({ topic, partition }: TopicPartition): TopicPartition {
  return { topic, partition }
}

/** What was found of an earlier draft. damaged: what is in the file cannot be used, and is kept at `path` for a person to look at. */
export type LoadedDraft =
  | { readonly kind: 'none' }
  | { readonly kind: 'draft'; readonly draft: Draft; readonly savedAt: Date }
  | { readonly kind: 'damaged'; readonly path: string; readonly problem: string }

/** Keeps one draft for each cluster between connections. A port: where it lies is not the console's business. */
export interface DraftStorage {
  /** Never rejects for what is in the file; for what the system says (may not be read), it does. */
  load(clusterId: string): Promise<LoadedDraft>
  /** Replaces the earlier one, whole or not at all. A draft without entries is taken away. */
  save(draft: Draft, now: Date): Promise<void>
}
