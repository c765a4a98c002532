import type { Draft, DraftEntry } from '../../assessment/plan/draft.js'
import type { Plan, PlannedPartition } from '../../assessment/plan/plan.js'
import type { RequestTarget } from '../../election/apply/requests-preview.js'
import type { Capabilities } from '../../kafka/cluster/cluster.js'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { Outage } from '../../recovery/watch/outage.js'
import type { SelectionPlan } from '../../recovery/watch/selection-plan.js'

/** Which partitions a plan is for. Named by topic and partition: whatever moves in a list, the plan stays with these. */
export interface PlanScope {
  /** "12 of 1,200 (filter orders); 28 marks hidden" */
  readonly title: string
  readonly partitions: readonly TopicPartition[]
  /** Brokers of which the operator typed, for this plan, that they are not coming back. None given: nothing was asked. */
  readonly gone?: readonly number[]
}

/** What of a partition the operator has seen on the Plan screen, or a file says: what is shown later is compared with it. */
export interface SeenPlan {
  readonly planned: PlannedPartition
  /** The choice that it was made with. By identity: another choice is the operator's own doing, and no change. */
  readonly choice: DraftEntry['choice'] | undefined
}

/** A plan as it would be made now. */
export interface PlanNow {
  readonly selection: SelectionPlan
  /** By partitionName, those that are not as they were seen any more: one line, what. They are not elected until that is taken over. */
  readonly changed: ReadonlyMap<string, string>
  readonly seen: ReadonlyMap<string, SeenPlan>
  /** Null: it stands as in its file, and was not compared with the cluster yet. */
  readonly madeFrom: {
    readonly outage: Pick<Outage, 'partitions' | 'planning'>
    readonly draft: Draft | null
  } | null
}

/** Who takes the writing requests, and what the brokers offer; asked when the plan was opened. */
type PlanTarget = RequestTarget & { readonly capabilities: Pick<Capabilities, 'mode' | 'method' | 'mayElect'> }

export interface PlanFile {
  readonly path: string
  readonly kind: 'opened' | 'written'
  /** By partitionName, the leaders that stand in it. */
  readonly leaders: ReadonlyMap<string, number>
}

/** The plan on the Plan screen. */
export interface OpenedPlan {
  readonly planId: string
  readonly openedAt: Date
  readonly scope: PlanScope
  /** The file that it was opened from, or last written to; null: it is in no file. */
  readonly file: PlanFile | null
  /** Leaders that the file names; a choice in the draft stands above them. */
  readonly fileChoices: ReadonlyMap<string, DraftEntry>
  /** Who would take the writing requests, or why no one would; null: not asked yet. */
  readonly target: PlanTarget | { readonly problem: string } | null
  /** Null: the cluster was not read yet. */
  readonly now: PlanNow | null
}

/** What a file elects that has these. */
export function leadersIn(
  partitions: readonly (TopicPartition & { readonly designatedLeader: number })[],
): PlanFile['leaders'] {
  return new Map(partitions.map((one) => [partitionName(one), one.designatedLeader]))
}

/**
 * Whether the file of a plan elects what the plan shows. What changed on the cluster since does not count: `elect` looks at that itself. What was
 * chosen, taken out or taken over here does.
 */
export function isAsInFile({ file, now }: Pick<OpenedPlan, 'file' | 'now'>): boolean {
  if (file === null || now === null) return false
  const { leaders } = file
  return (
    planToElect(now).partitions.every((one) => leaders.get(partitionName(one)) === one.designatedLeader) &&
    !now.selection.takenOut.some((one) => leaders.has(partitionName(one)))
  )
}

/** What would be applied: the plan without what changed since it was seen. */
export function planToElect({ selection, changed }: PlanNow): Plan {
  if (changed.size === 0) return selection.plan
  const { plan } = selection
  return { ...plan, partitions: plan.partitions.filter((one) => !changed.has(partitionName(one))) }
}

/** When all logs that the plan rests on were last seen as it has them; null: it plans nothing. */
export function evidenceTime(
  { partitions }: Pick<Plan, 'partitions'>,
  outage: Pick<Outage, 'confirmedAt'> | null,
): Date | null {
  let oldest: Date | null = null
  for (const { evidence } of partitions) if (oldest === null || evidence.readAt < oldest) oldest = evidence.readAt
  const confirmedAt = outage?.confirmedAt ?? null
  return oldest !== null && confirmedAt !== null && confirmedAt > oldest ? confirmedAt : oldest
}
