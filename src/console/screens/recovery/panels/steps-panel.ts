import { mayNeedMoreSteps, type PhaseSteps, phaseOf, phasesOf } from '../../../../assessment/steps/phases.js'
import type { Step } from '../../../../assessment/steps/step.js'
import { endsByItself } from '../../../../assessment/steps/step.js'
import { STEP_PHASES } from '../../../../assessment/steps/traits.js'
import type { IncidentTotals } from '../../../../incident/outcome/totals.js'
import { count, counted } from '../../../../lib/text/wording.js'
import { uncertainOf } from '../../../../views/cost-facts.js'
import { type Line, lineWidth, type Span, span, spansOf, type Token, withRight } from '../../../../views/layout/line.js'
import { clauseWithin, factLines } from '../../../../views/layout/sentence.js'
import { phaseName, phaseSummary } from '../../../../views/phases.js'
import type { AppView } from '../../../app/screen.js'
import { CURSOR_COLUMNS, listLines } from '../../../components/list.js'
import { PANEL_EDGES, type PanelProps, panelColumns, panelRows } from '../../../components/panel.js'
import { barSpans } from '../../../components/progress-bar.js'
import type { ConsoleData } from '../../../model/console-data.js'
import { cursorOf } from '../../../state/list-state.js'
import { stepNumber } from '../../../steps/step-lines.js'
import { shownSummary } from '../../summary/follow-summary.js'
import { hasOfflineFocus } from './offline-rows.js'
import { headline, NEXT, type StepRow, stepRows } from './step-rows.js'

type View = AppView<ConsoleData>

export const PHASES_HEIGHT = STEP_PHASES.length + PANEL_EDGES

/** The five phases, each with its progress, and below them what the incident has cost so far. */
export function phasesPanel(view: View, width: number, height: number): PanelProps {
  const { data, look } = view
  const { assessment } = data.steps
  const { lesson } = data.place
  const cells = width < 64 ? 6 : width < 110 ? 12 : 20
  const phases = assessment === null ? [] : phasesOf(assessment)
  return {
    title: progressTitle(view),
    lines: [...phases.map((phase) => phaseLine(phase, cells, view)), ...totalsLines(data, width)],
    footer: lesson === null ? '' : [span('muted', clauseWithin(`Demo: ${lesson}`, width - 6, look.glyphs.ellipsis))],
    width,
    height,
  }
}

/** "Recovery: 7 of 20 steps done", with a bar. */
function progressTitle({ data: { steps }, look }: View): Line {
  const { done = [], steps: left = [] } = steps.assessment ?? {}
  const total = done.length + left.length
  return [
    span('title', `Recovery: ${done.length} of ${counted(total, 'step')} done `),
    ...barSpans(done.length / Math.max(1, total), 12, look),
  ]
}

function phaseLine(phase: PhaseSteps, cells: number, { data: { stepRun, steps }, look }: View): Line {
  const { state, done, left } = phase
  const { glyphs } = look
  const name = phaseName(phase.phase).padEnd(9)
  const isRunning = stepRun?.state === 'running' && stepRun.step !== null
  const running = isRunning && phaseOf(stepRun.step) === phase.phase ? stepRun : null
  const share = (done.length + (running?.share ?? 0)) / Math.max(1, done.length + left.length)
  const bar = (token: Token): Span[] => [...barSpans(share, cells, look, token), '  ']
  if (running !== null || (state === 'current' && !isRunning)) {
    const text =
      running === null ? phaseSummary(phase) : headline(running.share === null ? running.title : running.text)
    return [span('title', `${glyphs.current} ${name}`), ...bar('key'), span('title', text)]
  }
  if (state === 'done') return [span('ok', `${glyphs.ok} ${name}`), ...bar('ok'), `done: ${phaseSummary(phase)}`]
  if (state === 'none') {
    const need = steps.assessment === null || mayNeedMoreSteps(steps.assessment) ? 'not known yet' : 'not needed'
    return [span('muted', `  ${name}${' '.repeat(lineWidth(bar('ok')))}${need}`)]
  }
  return [`  ${name}`, ...bar('ok'), span(steps.isCurrent ? 'plain' : 'muted', phaseSummary(phase))]
}

const SO_FAR = '  So far  '

/** What the incident has cost, on as many lines as it needs in a panel of this width. */
export function totalsLines(data: ConsoleData, width: number): Line[] {
  const totals = shownSummary(data)?.totals
  if (totals === undefined) return []
  const { cut, produced, lostEntirely } = totals
  const unknown = uncertainOf(totals).length
  const parts = [
    ...(lostEntirely.length === 0
      ? []
      : [span('offline', `${counted(lostEntirely.length, 'partition')} LOST ENTIRELY`)]),
    ...(unknown === 0 ? [] : [span('unknown', `loss unknown in ${counted(unknown, 'partition')}`)]),
    ...(cut > 0 ? [cutSpan(totals)] : unknown + lostEntirely.length === 0 ? ['nothing truncated'] : []),
    `${counted(produced, 'record')} replayed`,
  ]
  return factLines(parts, panelColumns(width) - SO_FAR.length, ', ').map((line, index) => [
    span('muted', index === 0 ? SO_FAR : ' '.repeat(SO_FAR.length)),
    ...spansOf(line),
  ])
}

/** Offsets count from when their leader lacks them. A stopped broker's disk may still hold them, until a step saves them. */
function cutSpan({ cut, saved, partitions }: IncidentTotals): Span {
  const offsets = counted(cut, 'offset')
  const isAnyGone = partitions.some(
    ({ lost, givenUp, salvageMissing }) => (lost ?? givenUp ?? salvageMissing) !== undefined,
  )
  return cut > saved && !isAnyGone
    ? span('warning', `leaders lack ${offsets} (${count(saved)} saved)`)
    : span(isAnyGone ? 'offline' : 'plain', `${offsets} truncated (${count(saved)} saved)`)
}

/** Every step of the incident. The top panel explains the one under the cursor. */
export function stepsPanel(view: View, width: number, height: number, withProgress: boolean): PanelProps {
  const { list, look } = view
  const rows = stepRows(view)
  const [columns, room] = [panelColumns(width), panelRows(height)]
  const cursor = cursorOf(list, rows)
  const active = !hasOfflineFocus(view)
  // What comes next matters more than what is done: one finished step stays in sight.
  if (cursor.key === NEXT) list.window.top = cursor.index - (room > 2 ? 1 : 0)
  const row = (one: StepRow): Line => stepLine(one, String(rows.length).length, columns - CURSOR_COLUMNS, view)
  const lines = listLines({ rows, list, width: columns, height: room, empty: '', row, active }, look.glyphs)
  const footer = rows.length > list.window.top + room ? [span('muted', `${look.glyphs.below} more`)] : ''
  return {
    title: withProgress ? progressTitle(view) : 'Steps',
    tone: active ? 'key' : 'muted',
    lines,
    footer,
    width,
    height,
  }
}

function stepLine({ summary, step }: StepRow, digits: number, width: number, { data, look }: View): Line {
  if (summary === null) {
    const end = span(data.steps.isCurrent ? 'ok' : 'muted', 'No step is left.')
    return withRight([end], [], width, look.glyphs.ellipsis)
  }
  const [token, note] = step === null ? (['ok', `${look.glyphs.ok} done`] as const) : stepBadge(step, data)
  const titleToken = step === null || !data.steps.isCurrent ? 'muted' : token === 'muted' ? 'plain' : token
  const title = `${stepNumber(data, summary).padStart(digits)}  ${headline(summary.title)}`
  return withRight([span(titleToken, title)], [span(token, ` ${note}`)], width, look.glyphs.ellipsis)
}

function stepBadge(step: Step, { steps, stepRun }: ConsoleData): readonly [Token, string] {
  if (stepRun?.state === 'running' && stepRun.title === step.title)
    return ['warning', stepRun.isByHand === true ? 'your turn' : 'running']
  if (steps.isCurrent && step.state === 'ready') {
    return endsByItself(step) ? ['warning', 'waiting'] : [step.isUrgent ? 'danger' : 'title', 'now']
  }
  return steps.isCurrent && step.isUrgent ? ['danger', 'urgent'] : ['muted', phaseName(phaseOf(step))]
}
