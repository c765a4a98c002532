import type { Step } from '../../../recovery/advice/step.js'
import type { StepSummary } from '../../../recovery/incident/record.js'
import { someNames } from '../../../recovery/missing-brokers/alarm-lines.js'
import { counted } from '../../../text/wording.js'
import { type ListLook, lastOf, rowsScreen } from '../../app/list-screen.js'
import type { ActionContext, AppView, Screen } from '../../app/screen.js'
import { ruleLine } from '../../components/panel.js'
import type { Action } from '../../engine/keys/registry.js'
import { cutEnd } from '../../engine/layout/cut.js'
import { type Line, span } from '../../engine/layout/line.js'
import { sentenceLines } from '../../engine/layout/sentence.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import type { StepRun } from '../../model/steps-state.js'
import type { Rows } from '../../state/rows.js'
import { labelledLines, notCurrentText } from '../../steps/step-lines.js'
import { alarmActions, RECOVERY_SCREEN } from './alarm-actions.js'
import { type Advised, askToSkip, doStep } from './do-step.js'

type View = AppView<ConsoleData>

interface StepRow {
  readonly key: string
  readonly number: number
  readonly summary: StepSummary
  /** Null: it is done. */
  readonly step: Step | null
}

/** The key of the first ready row, whichever step that is: the cursor stays on what is next. */
const NEXT = 'next'

/** The danger, all steps of the incident, and the reason for the one under the cursor. */
export function recoveryScreen(services: ConsoleServices): Screen<ConsoleData> {
  const remembered = lastOf<StepRow>()
  const rows = ({ data }: View): Rows<StepRow> => {
    const all = remembered([data.steps.guide], () => stepRows(data))
    const start = Math.max(
      0,
      all.findIndex(({ key }) => key === NEXT),
    )
    const keyAt = (index: number): string => all[index]?.key ?? ''
    return { rows: all, length: all.length, total: all.length, sort: null, sorts: [], markable: false, start, keyAt }
  }
  const look: ListLook<ConsoleData, StepRow> = {
    head: headLines,
    line: stepLine,
    empty: ({ data }) => (data.steps.isCurrent ? 'No step is left.' : ''),
    details: detailLines,
    position: (_, { data }) => positionLine(data),
  }
  const actions = [...stepActions(services, (view) => rows(view).rows), ...alarmActions(services)]
  return {
    ...rowsScreen<ConsoleData, StepRow>({
      id: RECOVERY_SCREEN,
      title: 'Recovery',
      rows,
      columns: () => [],
      actions,
      ...look,
    }),
    filters: false,
  }
}

function stepActions(
  services: ConsoleServices,
  rowsOf: (view: View) => readonly StepRow[],
): Action<ActionContext<ConsoleData>>[] {
  /** The step under the cursor if it can be done now, else why not. */
  const ready = (context: ActionContext<ConsoleData>): Advised | string => {
    const { steps, stepRun } = context.data
    if (stepRun?.state === 'running') return 'a step is running: ctrl-c stops it'
    if (!steps.isCurrent || steps.guide === null) return 'the steps are not current: wait a moment'
    const step = rowsOf(context).find(({ key }) => key === context.row)?.step ?? null
    if (step?.state === 'ready') return { step, guide: steps.guide }
    return steps.guide.steps.length === 0 ? 'no step is left' : 'move to a step that is ready'
  }
  return [
    {
      id: 'recovery.do',
      keys: ['enter', 'right'],
      label: 'do this step',
      changes: true,
      hint: 'do this step',
      hintOrder: 10,
      scope: RECOVERY_SCREEN,
      enabled(context) {
        const found = ready(context)
        return typeof found === 'string' ? found : true
      },
      run(context) {
        const found = ready(context)
        if (typeof found === 'string') return
        // The list has another next step afterwards, and the cursor follows it.
        context.control.changeList((list) => ({ ...list, cursor: NEXT }))
        return doStep(context.control, services, found, context.body.columns)
      },
    },
    {
      id: 'recovery.skip',
      keys: ['S'],
      label: 'skip this optional step',
      changes: true,
      hint: 'skip',
      hintOrder: 15,
      scope: RECOVERY_SCREEN,
      enabled(context) {
        const found = ready(context)
        return typeof found === 'string' ? found : found.step.isOptional || 'later steps are unsafe without this one'
      },
      run(context) {
        const found = ready(context)
        return typeof found === 'string' ? undefined : askToSkip(context.control, services, found)
      },
    },
  ]
}

function stepRows({ steps: { guide } }: ConsoleData): StepRow[] {
  const { done = [], steps = [] } = guide ?? {}
  return [
    ...done.map((summary, index) => ({ key: `done ${index}`, summary, step: null })),
    ...steps.map((step, index) => ({ key: index === 0 ? NEXT : step.id, summary: step, step })),
    ...(steps.length === 0 && done.length > 0 ? [{ key: NEXT, summary: END, step: null }] : []),
  ].map((row, index) => ({ ...row, number: index + 1 }))
}

const END: StepSummary = { id: 'end', kind: 'end', title: 'No step is left.', reason: '', broker: null, partitions: [] }

function headLines({ data, body }: View): Line[] {
  const { guide, isCurrent } = data.steps
  const urgent = isCurrent ? guide?.steps.find(({ isUrgent }) => isUrgent) : undefined
  return [
    ...(urgent === undefined ? [] : labelledLines('DANGER', urgent.reason, body.columns, 'danger')),
    ...(guide?.view.isLive === false
      ? sentenceLines('No broker answers. These steps come from the incident record.', body.columns, 'warning')
      : []),
    ...(data.stepRun === null ? [] : runLines(data.stepRun, body.columns)),
  ]
}

/** Lines of a step's output or notes that stand above the list. */
const RUN_LINES = 3

function runLines({ title, state, text, lines }: StepRun, width: number): Line[] {
  const [label, token] = (
    { running: ['RUNNING', 'warning'], done: ['LAST', 'ok'], failed: ['NOT DONE', 'danger'] } as const
  )[state]
  const more = lines.length > RUN_LINES ? [`and ${counted(lines.length - RUN_LINES, 'more line')}: see [5]`] : []
  return [
    ...labelledLines(label, state === 'done' ? text : `${title} ${text}`.trim(), width, token),
    ...[...lines.slice(0, RUN_LINES), ...more].flatMap((line) => labelledLines('', line, width, 'muted')),
  ]
}

function stepLine({ number, summary, step }: StepRow, { data, body, look }: View): Line {
  if (summary === END) return [span(data.steps.isCurrent ? 'ok' : 'muted', summary.title)]
  const { stepRun, steps } = data
  const waiting = stepRun?.state !== 'running' ? 'outdated' : stepRun.title === summary.title ? 'running' : 'blocked'
  const state = step === null ? 'done' : steps.isCurrent ? step.state : waiting
  const token = state === 'done' ? 'ok' : state !== 'ready' ? 'muted' : step?.isUrgent === true ? 'danger' : 'title'
  const before = `${String(number).padStart(2)}  ${state.padEnd(8)} `
  return [span(token, before + cutEnd(summary.title, body.columns - 4 - before.length, look.glyphs.ellipsis))]
}

function detailLines(row: StepRow | null, { data, body, look }: View): Line[] {
  if (row === null || row.summary === END) return []
  const { title, reason, partitions } = row.summary
  const named = partitions.length > 2 ? `Partitions: ${someNames(partitions)}.` : ''
  const forecast = row.step?.state === 'blocked' ? 'This is a forecast: the steps before it can change it.' : ''
  const lines = [
    ...sentenceLines(`${title} ${reason}`.trim(), body.columns, data.steps.isCurrent ? 'plain' : 'muted'),
    ...[named, forecast].flatMap((text) => (text === '' ? [] : sentenceLines(text, body.columns, 'muted'))),
  ]
  return [ruleLine(`step ${row.number}`, body.columns, look.glyphs), ...lines].slice(0, Math.max(2, body.rows - 6))
}

function positionLine({ steps, stepRun }: ConsoleData): Line {
  if (stepRun?.state === 'running') return [span('warning', ' A step is running: ctrl-c stops it.')]
  const notCurrent = notCurrentText(steps)
  if (notCurrent !== null) return [span('warning', ` ${notCurrent}`)]
  const { done = [], steps: left = [] } = steps.guide ?? {}
  return [span('muted', ` Recovery: ${counted(done.length, 'step')} done, ${left.length} left`)]
}
