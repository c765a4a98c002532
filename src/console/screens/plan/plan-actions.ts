import { codeWords, partitionsNeedDecision } from '../../../assessment/plan/code-words.js'
import { acceptCode, forget, takeOut } from '../../../assessment/plan/draft.js'
import { acceptText } from '../../../assessment/plan/election-policy.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import type { AcceptableCode } from '../../../kafka/replication/planning-context.js'
import { commandText } from '../../../lib/text/command-text.js'
import type { Sentence } from '../../../views/layout/sentence.js'
import type { ActionContext } from '../../app/screen.js'
import type { Action } from '../../engine/keys/registry.js'
import { copySequence } from '../../engine/terminal/sequences.js'
import type { ConsoleData } from '../../model/console-data.js'
import { isAsInFile, planToElect } from '../../model/opened-plan.js'
import type { SavingState } from '../../model/saving-state.js'
import type { ConsoleServices } from '../../model/services.js'
import type { Rows } from '../../state/rows.js'
import { showConsumers } from './consumers-screen.js'
import { changeDraft } from './draft/change-draft.js'
import { editPlan } from './draft/edit-plan.js'
import { electWords } from './draft/elect-line.js'
import { absolutePath, exportPlan } from './draft/export-plan.js'
import { takeOverChanges } from './draft/follow.js'
import { changePlan, PLAN_SCREEN } from './draft/open-plan.js'
import type { PlanRow } from './draft/plan-rows.js'
import { rehearsalAction } from './rehearsal-screen.js'
import { termsIn, withAcknowledged } from './run/acknowledgements.js'
import { applyPlan, nothingToElect, saveOnly } from './run/apply-plan.js'
import { REPORT_SCREEN } from './run/runs.js'

type Context = ActionContext<ConsoleData>

/** What can be done on the Plan screen. Nothing here writes to the cluster but `apply`, and that after what it wants typed. */
export function planActions(
  services: ConsoleServices,
  rowsOf: (view: Context) => Rows<PlanRow>,
): readonly Action<Context>[] {
  const rowAt = (context: Context): PlanRow | undefined =>
    context.row === null ? undefined : rowsOf(context).rows.find(({ key }) => key === context.row)
  /** Marked rows that show, else the one under the cursor. */
  const chosen = (context: Context): PlanRow[] => {
    const { rows } = rowsOf(context)
    const marked = rows.filter(({ kind, key }) => kind !== 'text' && context.list.marks.has(key))
    const here = rowAt(context)
    return marked.length > 0 ? marked : here === undefined || here.kind === 'text' ? [] : [here]
  }
  const chosenPartitions = (context: Context) => {
    const names = new Set(chosen(context).map(({ key }) => key))
    return (context.data.plan?.scope.partitions ?? []).filter((partition) => names.has(partitionName(partition)))
  }
  const planned = ({ data }: Context) => {
    if (data.run !== null) return 'a recovery is running'
    return data.plan?.now == null ? 'nothing is planned' : true
  }
  const onRows = (context: Context) => {
    const may = planned(context)
    return may !== true ? may : chosen(context).length > 0 || 'no partition is under the cursor, nor marked'
  }
  const action = (rest: Omit<Action<Context>, 'scope'>): Action<Context> => ({ ...rest, scope: PLAN_SCREEN })

  return [
    action({
      id: 'plan.apply',
      keys: ['a'],
      label: 'apply this plan',
      changes: true,
      hint: 'apply',
      hintOrder: 10,
      enabled: (context) => {
        const may = planned(context)
        if (may === true && context.data.place.readOnly)
          return 'read-only: nothing is elected; x exports the plan, w saves what it loses'
        return may === true ? (nothingToElect(context.data) ?? true) : may
      },
      run: ({ control }) => applyPlan(control, services),
    }),
    ...savingActions(services, planned),
    rehearsalAction(services, planned),
    action({
      id: 'plan.takeOut',
      keys: ['-'],
      label: 'take out',
      hint: 'take out',
      hintOrder: 20,
      enabled: onRows,
      run: (context) => changeDraft(context.control, (draft) => takeOut(draft, chosenPartitions(context))),
    }),
    action({
      id: 'plan.forget',
      keys: ['+'],
      label: 'add back, as ranked',
      changes: true,
      enabled: onRows,
      run: (context) => changeDraft(context.control, (draft) => forget(draft, chosenPartitions(context))),
    }),
    action({
      id: 'plan.overrule',
      keys: ['o'],
      label: 'override the reason, for everything listed',
      changes: true,
      hint: 'override',
      hintOrder: 50,
      enabled: (context) => {
        const may = planned(context)
        if (may !== true) return may
        const row = rowAt(context)
        return row?.kind === 'left'
          ? row.overrulable !== null || `${codeWords(row.skipped.code)}: cannot be overridden`
          : rowsOf(context).rows.some((one) => one.kind === 'left') && 'move the cursor to one that needs your decision'
      },
      run: async (context) => {
        const row = rowAt(context)
        if (row?.kind === 'left' && row.overrulable !== null) await overrule(context, row.overrulable, rowsOf(context))
      },
    }),
    action({
      id: 'plan.takeOver',
      keys: ['c'],
      label: 'update the plan with what changed',
      changes: true,
      enabled: (context) => {
        const may = planned(context)
        if (may !== true) return may
        return (context.data.plan?.now?.changed.size ?? 0) > 0 || 'nothing has changed'
      },
      run: ({ control, data }) => {
        if (data.plan !== null) changePlan(control, data.plan.planId, takeOverChanges)
      },
    }),
    action({
      id: 'plan.takeOutAlarmed',
      keys: [],
      label: 'take out what an alarm is about',
      enabled: (context) => {
        const may = planned(context)
        return may !== true ? may : alarmedIn(context.data).length > 0 || 'no alarm is about a partition of this plan'
      },
      run: ({ control, data }) => changeDraft(control, (draft) => takeOut(draft, alarmedIn(data))),
    }),
    action({
      id: 'plan.details',
      keys: ['i', 'enter'],
      label: 'all details',
      hint: 'details',
      hintOrder: 40,
      enabled: (context) => rowAt(context)?.kind !== 'text' && rowAt(context) !== undefined,
      run: ({ control, row }) => control.open(PLANNED_SCREEN, { partition: row ?? '' }),
    }),
    action({
      id: 'plan.consumers',
      keys: ['C'],
      label: 'effects on consumers',
      enabled: (context) => {
        const may = planned(context)
        return may === true ? (nothingToElect(context.data) ?? true) : may
      },
      run: ({ control }) => showConsumers(control, services),
    }),
    action({
      id: 'plan.export',
      keys: ['x'],
      label: 'export plan',
      argument: 'FILE',
      hint: 'export',
      hintOrder: 60,
      enabled: planned,
      run: ({ control }, argument) => exportPlan(control, argument),
    }),
    action({
      id: 'plan.edit',
      keys: ['e'],
      label: 'edit in $EDITOR',
      changes: true,
      hint: 'edit',
      hintOrder: 70,
      enabled: planned,
      run: ({ control }) => editPlan(control, process.env),
    }),
    action({
      id: 'plan.copy',
      keys: ['y'],
      label: 'copy the command that applies the plan',
      enabled: (context) => {
        const may = planned(context)
        const { plan } = context.data
        if (may !== true || plan === null) return may
        if (plan.file === null) return 'the plan is not in a file yet: x exports it'
        return isAsInFile(plan) || `the plan has changed since it was saved in ${plan.file.path}: x exports it`
      },
      run: ({ control, data }) => {
        const { plan } = data
        if (plan?.file == null || plan.now === null) return
        const line = commandText(electWords(data, plan.file.path, planToElect(plan.now).partitions))
        control.send(copySequence(line))
        control.notice(`Copied: ${line}`, 'ok')
      },
    }),
    action({
      id: 'plan.report',
      keys: ['r'],
      label: 'show the last report',
      enabled: ({ data }) => data.run === null && (data.finished !== null || 'no plan was applied yet'),
      run: ({ control }) => control.open(REPORT_SCREEN),
    }),
  ]
}

/** Id of the screen with all that is said of one planned partition. */
export const PLANNED_SCREEN = 'planned'

function alarmedIn({ plan, steps: { assessment } }: ConsoleData) {
  if (plan?.now == null || assessment === null) return []
  // Also what changed since it was seen: taken over, it would be refused again.
  return termsIn(assessment, plan, plan.now.selection.plan).refused.map(({ planned }) => planned)
}

/** Overrules one code over the listed set, after its own text was typed. */
async function overrule({ control }: Context, code: AcceptableCode, listed: Rows<PlanRow>): Promise<void> {
  const { plan } = control.data
  const { assessment } = control.data.steps
  const rows = listed.rows.flatMap((row) => (row.kind === 'left' && row.skipped.code === code ? [row.skipped] : []))
  if (plan === null || assessment === null || rows.length === 0) return
  const text = acceptText(code, rows.length)
  const typed = await control.ask({
    label: `Type: ${text}`,
    expected: text,
    body: [
      {
        sentence: `${partitionsNeedDecision(rows.length)} (${codeWords(code)}). Each gets the first by rank as its leader anyway.`,
      },
      ...rows.map(
        (skipped): Sentence => ({
          sentence: `${partitionName(skipped)}: ${skipped.reason}`,
          token: 'warning',
          hanging: '  ',
        }),
      ),
    ],
  })
  if (typed === null) return
  const evidences = rows.flatMap(({ evidence }) => (evidence === null ? [] : [evidence]))
  let still: readonly { readonly reason: string }[] = []
  changeDraft(control, (draft) => {
    const accepted = acceptCode(draft, code, evidences, assessment.view.planning)
    still = accepted.stillLeft
    return accepted.draft
  })
  changePlan(control, plan.planId, (opened) => withAcknowledged(opened, code, rows))
  if (still.length > 0) {
    control.notice(`${partitionsNeedDecision(still.length)} for another reason: ${still[0]?.reason ?? ''}`, 'warning')
  }
}

/** What can be said about saving what a plan loses. `planned`: whether there is a plan, or why nothing can be done. */
function savingActions(
  services: ConsoleServices,
  planned: (context: Context) => true | string,
): readonly Action<Context>[] {
  const change = ({ control }: Context, to: Partial<SavingState>) =>
    control.update((data) => ({ ...data, saving: { ...data.saving, ...to } }), 'now')
  return [
    {
      id: 'plan.saveFirst',
      keys: ['S'],
      label: 'switch saving before an election on or off',
      scope: PLAN_SCREEN,
      enabled: planned,
      run(context) {
        const first = !context.data.saving.first
        change(context, { first })
        if (first) context.control.notice('Records that an election cuts are saved first.', 'ok')
        else context.control.notice('Records that an election cuts are NOT saved, and are lost for good.', 'warning')
      },
    },
    {
      id: 'plan.saveOnly',
      keys: ['w'],
      label: 'save the records that the plan cuts, and elect nothing',
      hint: ({ data }) => (data.place.readOnly ? 'save' : ''),
      hintOrder: 10,
      scope: PLAN_SCREEN,
      enabled: planned,
      run: ({ control }) => saveOnly(control, services),
    },
    {
      id: 'plan.saveInto',
      keys: [],
      label: 'choose the folder for saved records',
      argument: 'FOLDER',
      scope: PLAN_SCREEN,
      enabled: planned,
      async run(context, argument) {
        const { control, data } = context
        const given =
          argument ??
          (await control.ask({
            label: 'Folder for saved records (each run makes a subfolder):',
            initial: data.saving.folder ?? services.salvagesFolder,
          }))
        if (given === null || given.trim() === '') return
        const folder = absolutePath(given)
        // What was saved elsewhere stays there: a new folder begins with nothing.
        change(context, { first: true, folder, open: null })
        control.notice(`Records will be saved below ${folder}.`, 'ok')
      },
    },
  ]
}
