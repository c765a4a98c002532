import { codeWords } from '../../../../assessment/plan/code-words.js'
import { type Draft, emptyDraft } from '../../../../assessment/plan/draft.js'
import { leadershipOf, NO_PLACEMENT } from '../../../../assessment/plan/equal-logs.js'
import type { PlannedPartition } from '../../../../assessment/plan/plan.js'
import { changedSince } from '../../../../assessment/plan/stale.js'
import { byTopicPartition, type ClusterSnapshot, partitionName } from '../../../../kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../../../kafka/replication/planning-context.js'
import { type Plannable, planSelection } from '../../../../recovery/watch/selection-plan.js'
import type { ConsoleData } from '../../../model/console-data.js'
import type { OpenedPlan, PlanNow, SeenPlan } from '../../../model/opened-plan.js'

/** The data with its plan brought up to date with the outage and the draft; the same object where nothing changed for it. Pure. */
export function followPlan(data: ConsoleData): ConsoleData {
  const { plan, outage, draft, watched } = data
  if (plan === null || outage === null) return data
  const now = planNow(plan, outage, draft, watched.snapshot)
  return now === plan.now ? data : { ...data, plan: { ...plan, now } }
}

/** The data with a plan that is made again even if nothing changed: its evidence is as young as it can be. For what leaves this console. */
export function renewPlan(data: ConsoleData): ConsoleData {
  const { plan } = data
  if (plan?.now == null) return data
  return { ...data, plan: { ...plan, now: { ...plan.now, madeFrom: null } } }
}

/** The plan as it would be made now, with what changed since it was seen. */
export function planNow(
  plan: OpenedPlan,
  outage: Plannable,
  draft: Draft | null,
  snapshot: ClusterSnapshot | null = null,
): PlanNow {
  if (plan.now !== null && isOf(plan.now, outage, draft)) return plan.now
  const choices = withFileChoices(draft ?? emptyDraft(outage.clusterId), plan)
  const last = plan.now?.madeFrom == null ? null : plan.now
  const selection = planSelection(outage, plan.scope.partitions, choices, {
    planId: plan.planId,
    now: plan.openedAt,
    before: last?.selection ?? null,
    ...(snapshot === null
      ? {}
      : {
          spread: {
            ...leadershipOf(snapshot),
            placement: NO_PLACEMENT,
            before: plan.now?.selection.plan.partitions ?? [],
          },
        }),
  })
  const before: ReadonlyMap<string, SeenPlan> = plan.now?.seen ?? new Map()
  // Who is left out, or away for a moment, is compared with what was seen when it is planned again.
  let seen: Map<string, SeenPlan> | null = null
  const see = (name: string, what: SeenPlan) => {
    seen ??= new Map(before)
    seen.set(name, what)
  }
  const changed = new Map<string, string>()
  const planned = last?.selection.plan.partitions ?? []
  const left = leftByFile(plan)
  let next = 0
  for (const one of selection.plan.partitions) {
    let known = planned[next]
    while (known !== undefined && byTopicPartition(known, one) < 0) known = planned[++next]
    // The same object: planned, and compared with what was seen, as last time.
    if (known === one && last !== null) {
      if (last.changed.size > 0) keepChange(partitionName(one), last.changed, changed)
      continue
    }
    const name = partitionName(one)
    const choice = choices.entries.get(name)?.choice
    const was = before.get(name)
    const code = was === undefined && choice === undefined ? left.get(name) : undefined
    if (code !== undefined) {
      changed.set(name, code)
      continue
    }
    if (was === undefined || was.choice !== choice) {
      see(name, { planned: one, choice })
      continue
    }
    const what = outage.planning === null ? null : whatChanged(was, one, outage.planning)
    if (what !== null) changed.set(name, what)
  }
  return {
    selection,
    changed,
    seen: seen ?? before,
    madeFrom: { outage: { partitions: outage.partitions, planning: outage.planning }, draft },
  }
}

/**
 * By partitionName, what a saved plan left for a decision, and no one has seen planned: anyone who confirms "the plan of that file"
 * must not elect more than stands there.
 */
function leftByFile({ file, now }: OpenedPlan): ReadonlyMap<string, string> {
  if (file === null || now === null) return new Map()
  const left = new Map(
    now.selection.plan.skipped.map((one) => [
      partitionName(one),
      `it needed your decision (${codeWords(one.code)}), and can be elected now`,
    ]),
  )
  // Since then it is among the planned.
  for (const [name, what] of now.changed) if (!now.seen.has(name)) left.set(name, what)
  return left
}

function keepChange(name: string, from: ReadonlyMap<string, string>, to: Map<string, string>): void {
  const what = from.get(name)
  if (what !== undefined) to.set(name, what)
}

/** What changed is taken as seen: it is what will be elected. */
export function takeOverChanges(plan: OpenedPlan): OpenedPlan {
  const { now } = plan
  if (now === null || now.changed.size === 0) return plan
  const seen = new Map(now.seen)
  for (const planned of now.selection.plan.partitions) {
    const name = partitionName(planned)
    const last = seen.get(name)
    if (now.changed.has(name)) seen.set(name, { choice: last?.choice, planned })
  }
  // What the file has of these is not as planned any more, and `elect` would skip it.
  const file = plan.file && {
    ...plan.file,
    leaders: new Map([...plan.file.leaders].filter(([name]) => !now.changed.has(name))),
  }
  return { ...plan, file, now: { ...now, seen, changed: new Map() } }
}

function withFileChoices(draft: Draft, { fileChoices }: OpenedPlan): Draft {
  if (fileChoices.size === 0) return draft
  return { ...draft, entries: new Map([...fileChoices, ...draft.entries]) }
}

function isOf({ madeFrom }: PlanNow, outage: Plannable, draft: Draft | null): boolean {
  if (madeFrom === null) return false
  const { outage: before } = madeFrom
  return (
    madeFrom.draft === draft &&
    before.partitions === outage.partitions &&
    // Not when the logs were found as they were: that is only a time, and a plan may have 100,000 partitions (`evidenceTime` shows it).
    before.planning === outage.planning
  )
}

function whatChanged(last: SeenPlan, planned: PlannedPartition, planning: PlanningContext): string | null {
  const what = changedSince(last.planned, planned.evidence, planning)
  if (what !== null) return what
  if (last.planned.designatedLeader !== planned.designatedLeader) {
    return `the designated leader was ${last.planned.designatedLeader}, and is ${planned.designatedLeader}`
  }
  if (last.planned.method !== planned.method) return `the method was ${last.planned.method}, and is ${planned.method}`
  return null
}
