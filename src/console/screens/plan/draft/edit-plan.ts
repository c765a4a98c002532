import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { chooseLeader, type Draft, takeOut } from '../../../../assessment/plan/draft.js'
import type { Plan, PlannedPartition } from '../../../../assessment/plan/plan.js'
import { type NamedPartition, parsePartitionFile } from '../../../../election/files/partition-file.js'
import { designatedLeadersText } from '../../../../election/files/plan-json.js'
import { partitionName } from '../../../../kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../../../kafka/replication/planning-context.js'
import { readRegularFile } from '../../../../lib/files/input-file.js'
import { errorText } from '../../../../lib/text/error-text.js'
import { counted, lossText } from '../../../../lib/text/wording.js'
import type { Document } from '../../../../views/document.js'
import type { Sentence } from '../../../../views/layout/sentence.js'
import { listed } from '../../../../views/plan.js'
import type { ConsoleControl } from '../../../app/screen.js'
import type { ConsoleData } from '../../../model/console-data.js'
import { planToElect } from '../../../model/opened-plan.js'
import { askWhetherGone, awaitedBy } from './ask-whether-gone.js'
import { changeDraft } from './change-draft.js'
import { changePlan } from './open-plan.js'

type Control = ConsoleControl<ConsoleData>

/**
 * The plan in KIP-1275's form in the operator's editor: leaders may be changed, and lines taken out. What comes back is read as strictly as any
 * file, shown as a difference, and taken into the draft only after a yes.
 */
export async function editPlan(control: Control, env: Readonly<Record<string, string | undefined>>): Promise<void> {
  const { plan: opened } = control.data
  if (opened?.now == null) return
  const before = planToElect(opened.now)
  if (before.partitions.length === 0) return control.notice('There is nothing to edit: nothing is planned.', 'warning')
  // Of this run's own, and for its owner alone.
  const folder = mkdtempSync(join(tmpdir(), 'kafka-recovery-edit-'))
  const file = join(folder, 'designated-leaders.json')
  const editor = editorOf(env)
  try {
    const text = designatedLeadersText(before)
    writeFileSync(file, text, { mode: 0o600 })
    // Nothing is waited for up to this question: keys that come right after `e` must find it there.
    const open = await control.ask({
      label: `Open it in ${editor}? y/n`,
      body: [openedText(before.partitions.length, file)],
      initial: 'y',
    })
    if (open?.trim().toLowerCase() !== 'y') return control.notice('The editor was not opened.', 'muted')
    // Lines may only go, and leaders change: what is far longer is no edited plan, and to read it would stop the screen.
    const limit = 2 * Buffer.byteLength(text) + 65_536
    for (;;) {
      const problem = await control.outside((left) => runEditor(editor, file, left))
      if (problem !== null) return control.notice(problem, 'danger')
      const edited = await editedFile(file, limit)
      if (typeof edited !== 'string') return await offerDifference(control, opened.planId, before, edited)
      const again = await control.ask({ label: `${edited}. Edit it again? y/n`, initial: 'y' })
      if (again?.trim().toLowerCase() !== 'y')
        return control.notice('No changes were applied from the editor.', 'muted')
    }
  } finally {
    // At once: the console may be on its way out.
    rmSync(folder, { recursive: true, force: true })
  }
}

/** What the editor will show, and what becomes of it. */
function openedText(partitions: number, file: string): Sentence {
  const text = `${file} has the leaders of the ${counted(partitions, 'partition')} to elect, in KIP-1275's form. Change leaders, or delete lines to take partitions out. Nothing changes before you have seen the difference and accepted it.`
  return { sentence: text }
}

/** As git and others choose it. A command line, not a path: it may have arguments. */
function editorOf(env: Readonly<Record<string, string | undefined>>): string {
  return [env.VISUAL, env.EDITOR].find((value) => value !== undefined && value.trim() !== '') ?? 'vi'
}

/** A command and its arguments, and nothing that only a shell understands. */
const PLAIN_COMMAND = /^[\w@%+:,./-]+(?:\s+[\w@%+=:,./-]+)*$/

/** Why it did not work, one line; null: it did. `left`: the console is being left, and the editor ends with it. */
async function runEditor(editor: string, file: string, left: AbortSignal): Promise<string | null> {
  // In the shell's place where that can be: the signal that ends the shell would not reach the editor.
  const exec = PLAIN_COMMAND.test(editor.trim()) ? 'exec ' : ''
  const { exitCode, signal, failed, shortMessage } = await execa('sh', ['-c', `${exec}${editor} "$1"`, 'sh', file], {
    stdio: 'inherit',
    reject: false,
    cancelSignal: left,
  })
  if (!failed) return null
  if (signal !== undefined) return `the editor was stopped by ${signal}: no changes applied`
  return exitCode === undefined
    ? `the editor could not be run (${shortMessage}): set $EDITOR`
    : `the editor exited with ${exitCode}: no changes applied (it was: ${editor})`
}

async function editedFile(file: string, limit: number): Promise<readonly NamedPartition[] | string> {
  try {
    return parsePartitionFile(await readRegularFile(file, limit), file).partitions
  } catch (error) {
    return errorText(error)
  }
}

/** What the editor changed of a plan. */
export interface PlanEdit {
  readonly leaders: readonly { readonly from: PlannedPartition; readonly to: PlannedPartition }[]
  readonly takenOut: readonly PlannedPartition[]
  /** One line each: what cannot be. */
  readonly refused: readonly string[]
  readonly draft: Draft
}

/** The difference, laid into the draft. Pure. */
export function planEdit(
  before: Plan,
  edited: readonly NamedPartition[],
  draft: Draft,
  context: PlanningContext,
): PlanEdit {
  const named = new Map(edited.map((one) => [partitionName(one), one]))
  const leaders: PlanEdit['leaders'][number][] = []
  const refused: string[] = []
  let next = draft
  for (const planned of before.partitions) {
    const name = partitionName(planned)
    const leader = named.get(name)?.designatedLeader
    named.delete(name)
    if (leader === null) refused.push(`${name}: no "designatedLeader": take the line out, or name one`)
    if (leader == null || leader === planned.designatedLeader) continue
    const chosen = chooseLeader(next, planned.evidence, leader, context)
    if (chosen.kind === 'refused') {
      refused.push(`${name}: ${chosen.reason}`)
      continue
    }
    next = chosen.draft
    const choice = next.entries.get(name)?.choice
    if (choice?.kind === 'leader') leaders.push({ from: planned, to: choice.planned })
  }
  for (const name of named.keys())
    refused.push(`${name}: is not in this plan: leaders and lines may be changed or taken out`)
  const kept = new Set(edited.map(partitionName))
  const takenOut = before.partitions.filter((planned) => !kept.has(partitionName(planned)))
  return { leaders, takenOut, refused, draft: takeOut(next, takenOut) }
}

async function offerDifference(
  control: Control,
  planId: string,
  before: Plan,
  edited: readonly NamedPartition[],
): Promise<void> {
  const { draft, outage, plan } = control.data
  if (draft === null || outage?.planning == null || plan?.planId !== planId) return
  const edit = planEdit(before, edited, draft, outage.planning)
  const changes = edit.leaders.length + edit.takenOut.length
  if (edit.refused.length > 0) {
    await control.ask({
      label: `No changes were applied: ${edit.refused.length === 1 ? 'one line is' : `${edit.refused.length} lines are`} invalid. enter: continue`,
      body: listed(edit.refused, 'danger'),
    })
    return
  }
  if (changes === 0) return control.notice('Nothing was changed in the editor.', 'muted')
  const answer = await control.ask({
    label: `Apply ${changes === 1 ? 'this change' : `these ${changes} changes`} to the plan? y/n`,
    body: differenceView(edit),
  })
  if (answer?.trim().toLowerCase() !== 'y') return control.notice('No changes were applied from the editor.', 'muted')
  if (!(await goneWhereNeeded(control, planId, edit))) {
    return control.notice('No changes were applied from the editor.', 'muted')
  }
  // Only what was shown: other choices made meanwhile stay as they are.
  changeDraft(control, (current) => {
    const entries = new Map(current.entries)
    for (const one of [...edit.leaders.map(({ to }) => to), ...edit.takenOut]) {
      const entry = edit.draft.entries.get(partitionName(one))
      if (entry !== undefined) entries.set(partitionName(one), entry)
    }
    return { ...current, entries }
  })
}

/** Leaders chosen here were not compared one by one: where one should wait for a broker, that broker must not be coming back. */
async function goneWhereNeeded(control: Control, planId: string, { leaders }: PlanEdit): Promise<boolean> {
  const { plan } = control.data
  if (plan?.planId !== planId) return false
  const known = new Set(plan.scope.gone)
  const awaited = awaitedBy(
    leaders.map(({ to }) => to),
    control.data,
  )
  const { brokers } = awaited
  if (brokers.every((broker) => known.has(broker))) return true
  if (!(await askWhetherGone(control, awaited))) return false
  changePlan(control, planId, (opened) => ({
    ...opened,
    scope: { ...opened.scope, gone: [...new Set([...known, ...brokers])].sort((a, b) => a - b) },
  }))
  return true
}

function differenceView({ leaders, takenOut }: PlanEdit): Document {
  return listed([
    ...leaders.map(({ from, to }) => {
      const leader = `leader ${from.designatedLeader} -> ${to.designatedLeader}`
      return `${partitionName(from)}: ${leader}, truncates ${lossText(from.loss)} -> ${lossText(to.loss)}`
    }),
    ...takenOut.map((planned) => `${partitionName(planned)}: taken out`),
  ])
}
