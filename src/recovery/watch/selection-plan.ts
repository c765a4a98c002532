import type { Draft, DraftChoice, DraftEntry } from '../../assessment/plan/draft.js'
import { type Spread, spreadLeaders } from '../../assessment/plan/equal-logs.js'
import {
  type DecidedPartition,
  isPlanned,
  type Plan,
  type PlannedPartition,
  type SkippedPartition,
} from '../../assessment/plan/plan.js'
import { planPartition } from '../../assessment/plan/plan-partition.js'
import { changedSince } from '../../assessment/plan/stale.js'
import { wordedBy } from '../../assessment/plan-of.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import {
  byTopicPartition,
  leaderText,
  type PartitionLeader,
  partitionName,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import type { OfflinePartition, Outage } from './outage.js'

/** What of an outage plans and choices depend on. */
export type Plannable = Pick<Outage, 'clusterId' | 'partitions' | 'planning' | 'assessment' | 'confirmedAt'>

/** A plan for some of the offline partitions, and what of the selection is not in it. */
export interface SelectionPlan {
  readonly plan: Plan
  /** Taken out by hand. */
  readonly takenOut: readonly TopicPartition[]
  /** Not read yet, or changed since: nothing can be planned of them right now. */
  readonly notRead: readonly TopicPartition[]
  /** Not offline any more. */
  readonly gone: readonly TopicPartition[]
}

type Decisions = WeakMap<
  OfflinePartition,
  { readonly choice: DraftChoice | undefined; readonly decided: DecidedPartition }
>

/** What each selection was planned from, to plan again only what changed. */
const bases = new WeakMap<SelectionPlan, { readonly planning: PlanningContext | null; readonly decisions: Decisions }>()

/**
 * The election of these partitions, with the leaders that were chosen by hand, else with those of the steps. Ordered by
 * topic, then partition. Pure.
 * @param made.before its unchanged partitions are reused, which saves a third of a second where 100,000 are planned
 */
export function planSelection(
  outage: Plannable,
  selected: readonly TopicPartition[],
  draft: Draft,
  made: {
    readonly planId: string
    readonly now: Date
    readonly before?: SelectionPlan | null
    readonly spread?: Spread
  },
): SelectionPlan {
  const { clusterId, planning, assessment } = outage
  const basis = made.before == null ? undefined : bases.get(made.before)
  const decisions: Decisions = basis?.planning === planning ? basis.decisions : new WeakMap()
  const planned: PlannedPartition[] = []
  const skipped: SkippedPartition[] = []
  const aside: Record<'takenOut' | 'notRead' | 'gone', TopicPartition[]> = { takenOut: [], notRead: [], gone: [] }
  for (const one of inOrder(selected)) {
    const found = findPartition(outage.partitions, one)
    const choice = draft.entries.size === 0 ? undefined : draft.entries.get(partitionName(one))?.choice
    if (found === undefined || choice?.kind === 'takenOut') {
      aside[found === undefined ? 'gone' : 'takenOut'].push(one)
      continue
    }
    const known = decisions.get(found)
    const decided = known !== undefined && known.choice === choice ? known.decided : electionOf(found, choice, outage)
    if (decided === null) aside.notRead.push(one)
    else if (isPlanned(decided)) planned.push(decided)
    else skipped.push(decided)
    if (decided !== null && decided !== known?.decided) decisions.set(found, { choice, decided })
  }
  const spread =
    made.spread === undefined || planning === null ? planned : spreadLeaders(planned, planning, made.spread)
  const plan: Plan = {
    planId: made.planId,
    clusterId,
    createdAt: made.now,
    method: planning?.elections === 'designated' ? 'designated' : 'reorder',
    strategy: 'rank',
    partitions: assessment === null ? spread : spread.map(wordedBy(assessment)),
    skipped,
  }
  const selection = { plan, ...aside }
  bases.set(selection, { planning, decisions })
  return selection
}

const ordered = new WeakMap<object, readonly TopicPartition[]>()

/** Each once, by topic, then partition. Sorted once for each list: the scope of a plan does not change. */
function inOrder(selected: readonly TopicPartition[]): readonly TopicPartition[] {
  const known = ordered.get(selected)
  if (known !== undefined) return known
  const sorted = selected.toSorted(byTopicPartition)
  const unique = sorted.filter((one, index) => {
    const other = sorted[index - 1]
    return other === undefined || byTopicPartition(other, one) !== 0
  })
  ordered.set(selected, unique)
  return unique
}

/** The election of one partition. Null: its logs are not read, or it has changed since. */
export function electionOf(
  { evidence: read, outdated, best, overridesRank }: OfflinePartition,
  choice: DraftChoice | undefined,
  { planning, confirmedAt }: Plannable,
): DecidedPartition | null {
  if (read === null || outdated || planning === null) return null
  // Logs that were found unchanged are as new as that read.
  const evidence = confirmedAt !== null && confirmedAt > read.readAt ? { ...read, readAt: confirmedAt } : read
  const accepted = choice?.kind === 'accepted' ? new Set(choice.codes) : null
  const leader =
    choice?.kind === 'leader'
      ? choice.planned.designatedLeader
      : overridesRank && accepted === null
        ? best?.broker
        : undefined
  return planPartition(
    evidence,
    accepted === null ? planning : { ...planning, accepted },
    leader === undefined ? undefined : { designatedLeader: leader, by: 'hand' },
  )
}

/** What has become of a choice. gone: it needs none any more: it has a leader, or is not there. unread: not checked yet. */
type ChoiceStatus =
  | { readonly kind: 'asPlanned' }
  | { readonly kind: 'changed'; readonly what: string }
  | { readonly kind: 'gone'; readonly what: string }
  | { readonly kind: 'unread' }

export interface CheckedChoice extends DraftEntry {
  readonly status: ChoiceStatus
}

/** Every choice against what is known now; by topic, then partition. `leaderOf`: who leads one that is not offline any more. */
export function checkDraft(
  draft: Draft,
  outage: Plannable,
  leaderOf: (partition: TopicPartition) => PartitionLeader = () => null,
): CheckedChoice[] {
  return [...draft.entries.values()]
    .sort(byTopicPartition)
    .map((entry) => ({ ...entry, status: statusOf(entry, draft, outage, leaderOf) }))
}

function statusOf(
  entry: DraftEntry,
  draft: Draft,
  { partitions, planning, clusterId }: Plannable,
  leaderOf: (partition: TopicPartition) => PartitionLeader,
): ChoiceStatus {
  if (clusterId !== draft.clusterId) return { kind: 'changed', what: `it was chosen on cluster ${draft.clusterId}` }
  const now = findPartition(partitions, entry)
  if (now === undefined) {
    const leader = leaderOf(entry)
    return {
      kind: 'gone',
      what: leader === null ? 'it is not offline any more' : `${leaderText(leader)} leads it by now`,
    }
  }
  const { choice } = entry
  if (choice.kind === 'takenOut') return { kind: 'asPlanned' }
  if (now.evidence === null || now.outdated || planning === null) return { kind: 'unread' }
  const what = changedSince(choice.planned, now.evidence, planning)
  return what === null ? { kind: 'asPlanned' } : { kind: 'changed', what }
}
