import type { ReactElement } from 'react'
import type { Step } from '../../../../assessment/steps/step.js'
import { someNames } from '../../../../kafka/cluster/snapshot.js'
import { count } from '../../../../lib/text/wording.js'
import type { Token } from '../../../../views/layout/line.js'
import { type Line, span, withRight } from '../../../../views/layout/line.js'
import { sentenceLines } from '../../../../views/layout/sentence.js'
import type { AppView } from '../../../app/screen.js'
import { listLines } from '../../../components/list.js'
import { Panel, panelColumns, panelRows } from '../../../components/panel.js'
import { ruleLine } from '../../../components/section.js'
import type { ConsoleData } from '../../../model/console-data.js'
import { cursorOf } from '../../../state/list-state.js'
import type { PanelPlace } from './panel-place.js'
import { headline, NEXT, type StepRow, stepRows } from './step-rows.js'

/** Rows that the list keeps beside the details of a step. */
const LEAST_STEPS = 2

/** Every step of the incident, and the reason for the one under the cursor. */
export function StepsPanel({ view, width, height }: PanelPlace): ReactElement {
  const { data, list, look } = view
  const rows = stepRows(data)
  const columns = panelColumns(width)
  const cursor = cursorOf(list, rows)
  // The panel above explains the next step.
  const explained = cursor.key === null || cursor.key === NEXT ? undefined : rows.rows[cursor.index]
  const room = panelRows(height)
  const details =
    explained === undefined ? [] : detailLines(explained, columns, view).slice(0, Math.max(0, room - LEAST_STEPS))
  const listRows = Math.max(1, room - details.length)
  // What comes next matters more than what is done: one finished step stays in sight.
  if (cursor.key === NEXT) list.window.top = cursor.index - (listRows > LEAST_STEPS ? 1 : 0)
  const digits = String(rows.length).length
  const steps = listLines(
    {
      rows,
      list,
      width: columns,
      height: listRows,
      empty: [span('muted', data.steps.isCurrent ? 'No step is needed.' : '')],
      row: (row) => stepLine(row, digits, columns - 3, view),
    },
    look.glyphs,
  )
  const hidden = rows.length - list.window.top - listRows
  const footer = hidden > 0 ? [span('muted', `${look.glyphs.below} ${count(hidden)} more`)] : ''
  return <Panel title={titleOf(data)} lines={[...steps, ...details]} footer={footer} width={width} height={height} />
}

function titleOf({ steps: { assessment } }: ConsoleData): string {
  const { done = [], steps = [] } = assessment ?? {}
  return done.length + steps.length === 0 ? 'Steps' : `Steps: ${done.length} of ${done.length + steps.length} done`
}

function stepLine(
  { number, summary, step }: StepRow,
  digits: number,
  width: number,
  { data, look }: AppView<ConsoleData>,
): Line {
  if (summary === null) return [span(data.steps.isCurrent ? 'ok' : 'muted', 'No step is left.')]
  const [token, note] = step === null ? (['ok', `${look.glyphs.ok} done`] as const) : standing(step, data)
  const titleToken =
    step === null || token === 'muted' ? (step !== null && data.steps.isCurrent ? 'plain' : 'muted') : token
  const title = `${String(number).padStart(digits)}  ${headline(summary.title)}`
  return withRight([span(titleToken, title)], [span(token, note === '' ? '' : ` ${note}`)], width, look.glyphs.ellipsis)
}

/** How a step that is not done stands, or what it will bring. */
function standing(step: Step, { steps, stepRun }: ConsoleData): readonly [Token, string] {
  if (stepRun?.state === 'running' && stepRun.title === step.title) return ['warning', 'running']
  if (steps.isCurrent && step.state === 'ready') {
    if (step.kind === 'wait') return ['warning', 'waiting']
    return [step.isUrgent ? 'danger' : 'title', 'now']
  }
  if (steps.isCurrent && step.isUrgent) return ['danger', 'urgent']
  const { action, partitions } = step
  const elected = action.kind === 'elect' || action.kind === 'recreate' ? partitions.length : 0
  const length = action.kind === 'start' ? action.recovers + action.emptied.length : elected
  return ['muted', length === 0 ? '' : `recovers ${count(length)}`]
}

function detailLines({ number, summary, step }: StepRow, width: number, { look }: AppView<ConsoleData>): Line[] {
  if (summary === null) return []
  const { title, reason, partitions } = summary
  const named = partitions.length > 2 ? ` Partitions: ${someNames(partitions)}.` : ''
  const heading = `Step ${number}${step?.state === 'blocked' ? ': a forecast, which earlier steps can change' : ''}`
  return [ruleLine(heading, width, look.glyphs), ...sentenceLines(`${title} ${reason}${named}`, width, 'plain', '')]
}
