import { codeWords, partitionsNeedDecision } from '../../../assessment/plan/code-words.js'
import { acceptCode, forget, takeOut } from '../../../assessment/plan/draft.js'
import { acceptText } from '../../../assessment/plan/election-policy.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import type { AcceptableCode } from '../../../kafka/replication/planning-context.js'
import { commandText } from '../../../lib/text/command-text.js'
import { counted } from '../../../lib/text/wording.js'
import { section, sentences } from '../../../views/document.js'
import { listed } from '../../../views/plan.js'
import { riskSentences, riskText } from '../../../views/risks.js'
import type { ActionContext } from '../../app/screen.js'
import type { Action } from '../../engine/keys/registry.js'
import { copySequence } from '../../engine/terminal/sequences.js'
import type { ConsoleData } from '../../model/console-data.js'
import { isAsInFile } from '../../model/opened-plan.js'
import { type SavingState, salvageParentOf } from '../../model/saving-state.js'
import type { ConsoleServices } from '../../model/services.js'
import type { Rows } from '../../state/rows.js'
import { showConsumers } from './consumers-screen.js'
import { changeDraft } from './draft/change-draft.js'
import { editPlan } from './draft/edit-plan.js'
import { absolutePath, electWords, exportPlan } from './draft/export-plan.js'
import { takeOverChanges } from './draft/follow.js'
import { changePlan, PLAN_SCREEN } from './draft/open-plan.js'
import type { PlanRow } from './plan-rows.js'
import { applyPlan, nothingToElect, saveOnly, termsIn } from './run/apply-plan.js'
import { REPORT_SCREEN } from './run/runs.js'

type Context = ActionContext<ConsoleData>

/** Id of the screen with all that is known of one planned partition, or of the whole plan. */
export const PLANNED_SCREEN = 'planned'

/** The keys of the Plan screen. Only `apply` writes to the cluster, after its confirmation. */
export function planActions(services: ConsoleServices, rowsOf: (view: Context) => Rows<PlanRow>): Action<Context>[] {
  const rowAt = (context: Context) => rowsOf(context).rows.find(({ key }) => key === context.row)
  /** Marked rows that show, else the one under the cursor. */
  const chosen = (context: Context) => {
    const marked = rowsOf(context).rows.flatMap(({ key }) => (context.list.marks.has(key) ? key : []))
    return new Set(marked.length > 0 || context.row === null ? marked : [context.row])
  }
  const onRows = (change: typeof takeOut): Pick<Action<Context>, 'enabled' | 'run'> => ({
    enabled: (context) =>
      context.row !== null || chosen(context).size > 0 || 'no partition is under the cursor, nor marked',
    run(context) {
      const names = chosen(context)
      const partitions =
        context.data.plan?.scope.partitions.filter((partition) => names.has(partitionName(partition))) ?? []
      changeDraft(context.control, (draft) => change(draft, partitions))
    },
  })
  const elects = ({ data }: Context) => nothingToElect(data) ?? true
  const actions: readonly Omit<Action<Context>, 'scope'>[] = [
    {
      id: 'plan.apply',
      keys: ['a'],
      label: 'apply this plan',
      changes: true,
      hint: 'apply',
      hintOrder: 10,
      enabled: (context) =>
        context.data.place.readOnly
          ? 'read-only: nothing is elected; x exports the plan, w saves what it truncates'
          : elects(context),
      run: ({ control }) => applyPlan(control, services),
    },
    {
      id: 'plan.saveFirst',
      keys: ['S'],
      label: 'switch saving before an election on or off',
      run(context) {
        const first = !context.data.saving.first
        changeSaving(context, { first })
        if (first) context.control.notice('Records that an election truncates are saved first.', 'ok')
        else
          context.control.notice('Records that an election truncates are NOT saved, and are lost for good.', 'warning')
      },
    },
    {
      id: 'plan.saveOnly',
      keys: ['w'],
      label: 'save the records that the plan truncates, and elect nothing',
      hint: ({ data }) => (data.place.readOnly ? 'save' : ''),
      hintOrder: 10,
      run: ({ control }) => saveOnly(control, services),
    },
    {
      id: 'plan.saveInto',
      keys: [],
      label: 'choose the folder for saved records',
      argument: 'FOLDER',
      run: (context, folder) => chooseFolder(context, folder, services),
    },
    { id: 'plan.takeOut', keys: ['-'], label: 'take out', hint: 'take out', hintOrder: 20, ...onRows(takeOut) },
    {
      id: 'plan.takeOutRisk',
      keys: ['X'],
      label: 'leave out the partitions of a risk',
      hint: 'skip a risk',
      hintOrder: 25,
      run: takeOutRisk,
    },
    { id: 'plan.forget', keys: ['+'], label: 'add back, as ranked', changes: true, ...onRows(forget) },
    {
      id: 'plan.overrule',
      keys: ['o'],
      label: 'override the reason, for everything listed',
      changes: true,
      hint: 'override',
      hintOrder: 18,
      enabled(context) {
        const row = rowAt(context)
        if (row?.kind === 'left')
          return row.overrulable !== null || `${codeWords(row.skipped.code)}: cannot be overridden`
        return (
          rowsOf(context).rows.some(({ kind }) => kind === 'left') && 'move the cursor to one that needs your decision'
        )
      },
      async run(context) {
        const row = rowAt(context)
        if (row?.kind === 'left' && row.overrulable !== null) await overrule(context, row.overrulable, rowsOf(context))
      },
    },
    {
      id: 'plan.takeOver',
      keys: ['c'],
      label: 'update the plan with what changed',
      changes: true,
      enabled: ({ data }) => (data.plan?.now?.changed.size ?? 0) > 0 || 'nothing has changed',
      run: ({ control, data }) => data.plan && changePlan(control, data.plan.planId, takeOverChanges),
    },
    { id: 'plan.takeOutAlarmed', keys: [], label: 'take out what an alarm is about', run: takeOutAlarmed },
    {
      id: 'plan.details',
      keys: ['i', 'enter'],
      label: 'all details',
      enabled: ({ row }) => row !== null,
      run: ({ control, row }) => control.open(PLANNED_SCREEN, { partition: row ?? '' }),
    },
    {
      id: 'plan.whole',
      keys: ['v', 'd'],
      label: 'the whole plan, with its reasons and exact requests',
      hint: 'whole plan',
      hintOrder: 28,
      run: ({ control }) => control.open(PLANNED_SCREEN),
    },
    {
      id: 'plan.consumers',
      keys: ['C'],
      label: 'effects on consumers',
      enabled: elects,
      run: ({ control }) => showConsumers(control, services),
    },
    {
      id: 'plan.export',
      keys: ['x'],
      label: 'export plan',
      argument: 'FILE',
      hint: 'export',
      hintOrder: 60,
      run: ({ control }, file) => exportPlan(control, file),
    },
    {
      id: 'plan.edit',
      keys: ['e'],
      label: 'edit in $EDITOR',
      changes: true,
      hint: 'edit',
      hintOrder: 70,
      run: ({ control }) => editPlan(control, process.env),
    },
    { id: 'plan.copy', keys: ['y'], label: 'copy the command that applies the plan', run: copyCommand },
  ]
  const planned = ({ data }: Context) =>
    data.run !== null ? 'this plan is being applied' : data.plan?.now != null || 'nothing is planned'
  return [
    ...actions.map(({ enabled, ...action }) => ({
      ...action,
      scope: PLAN_SCREEN,
      enabled: (context: Context) => (planned(context) === true ? (enabled?.(context) ?? true) : planned(context)),
    })),
    {
      id: 'plan.report',
      keys: ['r'],
      label: 'show the last report',
      scope: PLAN_SCREEN,
      enabled: ({ data }) => data.run === null && (data.finished !== null || 'no plan was applied yet'),
      run: ({ control }) => control.open(REPORT_SCREEN),
    },
  ]
}

/** Also of what has changed since it was seen: once taken over, it would have the same risks. */
function wholeTerms({ plan, steps }: ConsoleData) {
  return plan?.now == null ? { refused: [], wanted: [] } : termsIn(steps.assessment, plan.now.selection.plan)
}

function takeOutAlarmed({ control, data }: Context): void {
  const alarmed = wholeTerms(data).refused.map(({ planned }) => planned)
  if (alarmed.length === 0) control.notice('No alarm is about a partition of this plan.', 'warning')
  else changeDraft(control, (draft) => takeOut(draft, alarmed))
}

async function takeOutRisk({ control, data }: Context): Promise<void> {
  const { wanted } = wholeTerms(data)
  if (wanted.length === 0) return control.notice('This plan has no risk to accept.', 'muted')
  const body = listed(wanted.map(({ code, partitions }, index) => `${index + 1} ${riskText(code, partitions)}`))
  const answer = await control.ask({
    title: 'Leave out a risk',
    label: 'Number of the risk whose partitions are taken out:',
    body,
  })
  if (answer === null) return
  const risk = wanted.find((_, index) => String(index + 1) === answer.trim())
  if (risk === undefined)
    return control.notice(`Nothing was taken out: give a number from 1 to ${wanted.length}.`, 'warning')
  changeDraft(control, (draft) => takeOut(draft, risk.partitions))
  control.notice(`You took out ${counted(risk.partitions.length, 'partition')}. Press + on a row to add it back.`, 'ok')
}

/** Overrides one code for all listed partitions, after its phrase was typed. */
async function overrule({ control, data }: Context, code: AcceptableCode, { rows }: Rows<PlanRow>): Promise<void> {
  const { assessment } = data.steps
  const left = rows.flatMap((row) => (row.kind === 'left' && row.skipped.code === code ? [row.skipped] : []))
  if (assessment === null) return
  const expected = acceptText(code, left.length)
  const body = [
    ...sentences([
      `${partitionsNeedDecision(left.length)} (${codeWords(code)}). Each of them gets its best replica as leader anyway.`,
    ]),
    ...riskSentences([riskText(code, left)]),
    ...section('Reasons', listed(left.map((skipped) => `${partitionName(skipped)}: ${skipped.reason}`))),
  ]
  if ((await control.ask({ label: `Type: ${expected}`, expected, body })) === null) return
  const { draft } = control.data
  if (draft === null) return
  const accepted = acceptCode(
    draft,
    code,
    left.flatMap(({ evidence }) => evidence ?? []),
    assessment.reading.planning,
  )
  changeDraft(control, () => accepted.draft)
  const [first] = accepted.stillLeft
  if (first === undefined) return
  control.notice(`${partitionsNeedDecision(accepted.stillLeft.length)} for another reason: ${first.reason}`, 'warning')
}

function copyCommand({ control, data }: Context): void {
  const { plan } = data
  if (plan?.file == null || plan.now === null || !isAsInFile(plan)) {
    const why = plan?.file == null ? 'is not in a file yet' : `has changed since it was saved in ${plan.file.path}`
    control.notice(`The plan ${why}: x exports it`, 'warning')
    return
  }
  const line = commandText(electWords(data, plan.file.path))
  control.send(copySequence(line))
  control.notice(`Copied: ${line}`, 'ok')
}

function changeSaving({ control }: Context, change: Partial<SavingState>): void {
  control.update((data) => ({ ...data, saving: { ...data.saving, ...change } }), 'now')
}

async function chooseFolder(
  context: Context,
  named: string | null,
  { salvagesFolder }: ConsoleServices,
): Promise<void> {
  const { control, data } = context
  const label = 'Folder for saved records (each run makes a subfolder):'
  const given = named ?? (await control.ask({ label, initial: salvageParentOf(data, salvagesFolder) }))
  if (given === null || given.trim() === '') return
  const folder = absolutePath(given)
  // What was saved elsewhere stays there: a new folder begins with nothing.
  changeSaving(context, { first: true, folder, open: null })
  control.notice(`Records will be saved below ${folder}.`, 'ok')
}
