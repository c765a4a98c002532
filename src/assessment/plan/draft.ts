import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { AcceptableCode, PlanningContext } from '../../kafka/replication/planning-context.js'
import type { PlannedPartition } from './plan.js'
import { isPlanned } from './plan.js'
import { planPartition } from './plan-partition.js'

/**
 * The operator's choice for one partition. `planned` is the plan that they saw, whose evidence is checked again later.
 */
export type DraftChoice =
  | { readonly kind: 'leader'; readonly planned: PlannedPartition }
  | { readonly kind: 'accepted'; readonly codes: readonly AcceptableCode[]; readonly planned: PlannedPartition }
  | { readonly kind: 'takenOut' }

export interface DraftEntry extends TopicPartition {
  readonly choice: DraftChoice
}

/** The operator's choices, at most one for each partition. A draft is immutable, so each change returns a new one. */
export interface Draft {
  readonly clusterId: string
  /** By partitionName. */
  readonly entries: ReadonlyMap<string, DraftEntry>
}

export function emptyDraft(clusterId: string): Draft {
  return { clusterId, entries: new Map() }
}

/**
 * The new draft with the partition's plan, or a refusal if the broker cannot be elected or Kafka would elect another.
 */
type Chosen =
  | { readonly kind: 'draft'; readonly draft: Draft; readonly planned: PlannedPartition }
  | { readonly kind: 'refused'; readonly reason: string }

/** Chooses a leader by hand. That overrules every AcceptableCode, but never noCandidate or blocked. */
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

/** Excludes these partitions from elections, whatever their plans say. */
export function takeOut(draft: Draft, partitions: Iterable<TopicPartition>): Draft {
  return withEntries(
    draft,
    [...partitions].map((partition) => ({ ...nameOf(partition), choice: { kind: 'takenOut' } })),
  )
}

/** Removes the choices for these partitions, so that their leaders are picked by rank again. */
export function forget(draft: Draft, partitions: Iterable<TopicPartition>): Draft {
  const entries = new Map(draft.entries)
  for (const partition of partitions) entries.delete(partitionName(partition))
  return entries.size === draft.entries.size ? draft : { ...draft, entries }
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

/**
 * The result of loading a saved draft. A `damaged` file cannot be used, and is kept at `path` for a person to examine.
 */
export type LoadedDraft =
  | { readonly kind: 'none' }
  | { readonly kind: 'draft'; readonly draft: Draft; readonly savedAt: Date }
  | { readonly kind: 'damaged'; readonly path: string; readonly problem: string }

/** Stores one draft for each cluster, so that the choices outlast a connection. */
export interface DraftStorage {
  /** Resolves to `damaged` for invalid contents. It rejects only on a system error, such as a denied read. */
  load(clusterId: string): Promise<LoadedDraft>
  /** Replaces the saved draft atomically. Saving a draft without entries deletes the saved one. */
  save(draft: Draft, now: Date): Promise<void>
}
