import { randomUUID } from 'node:crypto'
import { chooseLeader, type Draft, type DraftEntry, emptyDraft } from '../../../../assessment/plan/draft.js'
import type { Plan, PlannedPartition } from '../../../../assessment/plan/plan.js'
import { choiceOf } from '../../../../assessment/saved-plan.js'
import { type ElectFile, parseElectFile } from '../../../../election/files/elect-file.js'
import { findPartition } from '../../../../kafka/cluster/partition-map.js'
import { byTopicPartition, partitionName, type TopicPartition } from '../../../../kafka/cluster/snapshot.js'
import { readRegularFile } from '../../../../lib/files/input-file.js'
import { errorText } from '../../../../lib/text/error-text.js'
import { counted } from '../../../../lib/text/wording.js'
import type { Outage } from '../../../../recovery/watch/outage.js'
import type { ConsoleControl } from '../../../app/screen.js'
import type { ConsoleData } from '../../../model/console-data.js'
import { leadersIn, type OpenedPlan, type PlanNow, type SeenPlan } from '../../../model/opened-plan.js'
import type { ConsoleServices } from '../../../model/services.js'
import { absolutePath } from './export-plan.js'
import { showPlan } from './open-plan.js'

/** `:open plan FILE`: a saved plan beside what the cluster is now, each row as planned or with what changed. */
export async function openSavedPlan(
  control: ConsoleControl<ConsoleData>,
  services: ConsoleServices,
  given: string | null,
): Promise<void> {
  const path = given ?? (await control.ask({ label: 'Path of the plan file:' }))
  if (path === null || path.trim() === '') return
  const absolute = absolutePath(path)
  try {
    const file = await parseElectFile(await readRegularFile(absolute), absolute)
    const { outage } = control.data
    if (outage === null) {
      control.notice('The cluster has not been read yet: open the plan again in a moment.', 'warning')
      return
    }
    if (file.kind === 'plan' && file.plan.clusterId !== outage.clusterId) {
      const text = `the plan is of cluster ${file.plan.clusterId}, this is ${outage.clusterId}: connect to that one, or make a new plan here`
      control.notice(text, 'danger')
      return
    }
    const { plan, refused } = openedFrom(file, absolute, control.data.draft, outage)
    showPlan(control, services, plan)
    const [first] = refused
    if (first !== undefined)
      control.notice(`${counted(refused.length, 'partition')} cannot be planned as the file says: ${first}`, 'warning')
  } catch (error) {
    control.notice(errorText(error), 'danger')
  }
}

function openedFrom(
  file: ElectFile,
  path: string,
  draft: Draft | null,
  outage: Outage,
): { readonly plan: OpenedPlan; readonly refused: readonly string[] } {
  const scopeOf = (partitions: readonly TopicPartition[]) => ({
    title: counted(partitions.length, 'partition'),
    partitions: partitions.map(({ topic, partition }) => ({ topic, partition })),
  })
  const opened = {
    openedAt: new Date(),
    file: { path, kind: 'opened', leaders: leadersIn(file.kind === 'plain' ? file.partitions : file.plan.partitions) },
    target: null,
  } as const
  if (file.kind === 'plain') {
    const { choices, refused } = plainChoices(file.partitions, outage)
    const scope = scopeOf(file.partitions)
    return { plan: { ...opened, planId: randomUUID(), scope, fileChoices: choices, now: null }, refused }
  }
  const { plan } = file
  const fileChoices = new Map<string, DraftEntry>()
  const seen = new Map<string, SeenPlan>()
  for (const planned of plan.partitions) {
    const name = partitionName(planned)
    if (choiceOf(planned, plan.strategy)?.by === 'hand') fileChoices.set(name, leaderChoice(planned))
    const choice = draft?.entries.get(name)?.choice ?? fileChoices.get(name)?.choice
    seen.set(name, { planned, choice })
  }
  const scope = scopeOf([...plan.partitions, ...plan.skipped].sort(byTopicPartition))
  const now = nothingMadeYet(plan, seen)
  return { plan: { ...opened, planId: plan.planId, scope, fileChoices, now }, refused: [] }
}

/** The leaders of KIP-1275's plain file, chosen by hand on what was read here; one that cannot be chosen is not elected at all. */
function plainChoices(
  named: readonly (TopicPartition & { readonly designatedLeader: number })[],
  outage: Outage,
): { readonly choices: ReadonlyMap<string, DraftEntry>; readonly refused: readonly string[] } {
  const choices = new Map<string, DraftEntry>()
  const refused: string[] = []
  for (const { topic, partition, designatedLeader } of named) {
    const name = partitionName({ topic, partition })
    const found = findPartition(outage.partitions, { topic, partition })
    // Not offline: the plan says so by itself.
    if (found === undefined) continue
    const { evidence } = found
    const chosen =
      evidence === null || outage.planning === null
        ? ({ kind: 'refused', reason: 'its logs are not read yet' } as const)
        : chooseLeader(emptyDraft(outage.clusterId), evidence, designatedLeader, outage.planning)
    const entry = chosen.kind === 'draft' ? chosen.draft.entries.get(name) : undefined
    if (chosen.kind === 'refused') refused.push(`${name}: ${chosen.reason}`)
    choices.set(name, entry ?? { topic, partition, choice: { kind: 'takenOut' } })
  }
  return { choices, refused }
}

/** Its rows are what is compared with; the plan itself is made from the next assessment. */
function nothingMadeYet(plan: Plan, seen: ReadonlyMap<string, SeenPlan>): PlanNow {
  return {
    selection: { plan, takenOut: [], notRead: [], gone: [] },
    changed: new Map(),
    seen,
    madeFrom: null,
  }
}

function leaderChoice(planned: PlannedPartition): DraftEntry {
  const { topic, partition } = planned
  return { topic, partition, choice: { kind: 'leader', planned } }
}
