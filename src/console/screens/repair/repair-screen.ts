import { nextStep } from '../../../assessment/repair/checklist.js'
import type { RepairPhase } from '../../../assessment/repair/facts.js'
import type { Repair } from '../../../assessment/repair/repair.js'
import { ageText, clockText } from '../../../views/layout/amounts.js'
import { cutEnd } from '../../../views/layout/cut.js'
import { type Line, lineWidth, selectedLine, span, spansOf, withRight } from '../../../views/layout/line.js'
import { sentenceLines } from '../../../views/layout/sentence.js'
import { wrapSentence } from '../../../views/layout/wrap.js'
import { METHOD_TITLES, methodReasonText } from '../../../views/repair-lines.js'
import { textScreen } from '../../app/list-screen.js'
import type { ActionContext, AppView, Screen } from '../../app/screen.js'
import { body } from '../../components/body.js'
import type { ConsoleData, RepairState } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { cursorOf, type ListWindow } from '../../state/list-state.js'
import type { ListRows } from '../../state/rows.js'
import { chooseNextMethod, mayTick, planForGate, tickStep } from './repair-actions.js'
import { type RepairRow, repairRows } from './repair-rows.js'
import {
  REPAIR_COMMAND_SCREEN,
  REPAIR_GATE_SCREEN,
  REPAIR_RETURN_SCREEN,
  REPAIR_SCREEN,
  REPAIR_TEXT_SCREEN,
  repairParams,
  repairStateOf,
} from './repair-state.js'
import { runRepairCommand } from './run-command.js'

type Context = ActionContext<ConsoleData>

/** One failed directory: what is known, what its repair costs, and the steps in the safe order, each with how far it is. */
export function repairScreen(services: ConsoleServices): Screen<ConsoleData> {
  const opens =
    (screen: string) =>
    (state: RepairState, { control }: Context) =>
      control.open(screen, repairParams(state))
  return {
    id: REPAIR_SCREEN,
    title: 'Repair of a log directory',
    filters: false,
    rows: (view) => rowsOf(rowsIn(view), repairStateOf(view.data, view.view)),
    render: (view) => body(repairLines(view), view.body),
    actions: [
      {
        ...action('do', 'do this step, or show how to do it by hand', (state, context) =>
          doRow(state, context, services),
        ),
        ...key('do', 10, 'enter', 'right'),
        changes: true as const,
      },
      { ...action('text', 'show all details of this row', showDetails), ...key('details', 20, 'i') },
      {
        ...action('method', METHOD_LABEL, (state, { control }) => chooseNextMethod(control, state)),
        ...key('other method', 30, 'w'),
      },
      {
        ...action('gate', 'list the partitions that block the start, and write them off', opens(REPAIR_GATE_SCREEN)),
        ...key('blockers', 40, 't'),
      },
      { ...action('next', 'move to the next step', (_, context) => toNext(context)), ...key('next step', 15, 'n') },
      {
        ...action('tick', 'tick off a step that you did by hand, or undo the tick', tickRow),
        ...key('tick off', 18, 'x'),
      },
      { ...action('return', 'watch the replicas return', opens(REPAIR_RETURN_SCREEN)), ...key('return', 50, 'v') },
      {
        ...action('restart', 'restart the broker with the same disk', (state, { control }) =>
          runRepairCommand(control, services, state, 'restart'),
        ),
        keys: [],
        changes: true as const,
      },
      {
        ...action('output', 'show the output of the last command', opens(REPAIR_COMMAND_SCREEN)),
        ...key('output', 45, 'o'),
        enabled: ({ data }: Context) => data.command !== null,
      },
    ],
  }
}

const METHOD_LABEL = 'change the method: keep the directory, replace the disk, or remove it from log.dirs'

function action(id: string, label: string, run: (state: RepairState, context: Context) => unknown) {
  return {
    id: `repair.${id}`,
    label,
    scope: REPAIR_SCREEN,
    enabled: ({ data, view }: Context) =>
      repairStateOf(data, view)?.repair != null || 'the directory has not been read yet',
    run(context: Context) {
      const state = repairStateOf(context.data, context.view)
      return state && run(state, context)
    },
  }
}

function key(hint: string, hintOrder: number, ...keys: readonly string[]) {
  return { hint, hintOrder, keys }
}

function showDetails(state: RepairState, { control, row }: Context): void {
  if (row !== null) control.open(REPAIR_TEXT_SCREEN, { ...repairParams(state), of: row })
}

async function doRow(state: RepairState, { control, row, ...view }: Context, services: ConsoleServices): Promise<void> {
  const found = rowsIn(view).find((one) => one.key === row)
  if (found === undefined) return
  const { step } = found
  if (found.key === 'return' || step?.id === 'watch') control.open(REPAIR_RETURN_SCREEN, repairParams(state))
  else if (step?.id === 'elect') planForGate(control, services, state)
  else if (step?.id === 'gate') control.open(REPAIR_GATE_SCREEN, repairParams(state))
  else if (step?.command != null && view.data.place.repairCommands?.[step.command] !== undefined) {
    await runRepairCommand(control, services, state, step.command)
  } else if (step !== null && mayTick(step)) tickRow(state, { control, row, ...view })
  else control.open(REPAIR_TEXT_SCREEN, { ...repairParams(state), of: found.key })
}

/** To the step that is next. */
function toNext(context: Context): void {
  const next = nextStep(repairStateOf(context.control.data, context.view)?.repair?.steps ?? [])
  if (next !== undefined) context.control.changeList((list) => ({ ...list, cursor: next.id }))
}

/** The step under the cursor; then the cursor moves on. */
function tickRow(state: RepairState, context: Context): void {
  const step = rowsIn(context).find((one) => one.key === context.row)?.step ?? null
  if (step === null || !mayTick(step)) {
    context.control.notice(
      'Only a step that is done by hand can be ticked off: the cluster shows the others.',
      'warning',
    )
    return
  }
  tickStep(context.control, state, step)
  if (step.status === 'byHand') toNext(context)
}

const NONE: readonly RepairRow[] = []
const known = new WeakMap<object, readonly RepairRow[]>()

function rowsIn({ data, view, look }: Pick<AppView<ConsoleData>, 'data' | 'view' | 'look'>): readonly RepairRow[] {
  const state = repairStateOf(data, view)
  if (state?.repair == null) return NONE
  let rows = known.get(state.repair)
  if (rows === undefined) {
    rows = repairRows(state, look.glyphs)
    known.set(state.repair, rows)
  }
  return rows
}

/** The cursor begins at the step that is next. */
function rowsOf(rows: readonly RepairRow[], state: RepairState | null): ListRows {
  const next = nextStep(state?.repair?.steps ?? [])
  const now = rows.findIndex(({ step }) => step !== null && step === next)
  return {
    length: rows.length,
    total: rows.length,
    sort: null,
    sorts: [],
    markable: false,
    start: state?.repair == null ? null : Math.max(0, now),
    keyAt: (index) => rows[index]?.key ?? '',
  }
}

const PHASES: Readonly<Record<RepairPhase, string>> = {
  nothing: 'nothing to repair',
  failed: 'FAILED',
  away: 'the broker is down',
  emptyBack: 'BACK AND EMPTY, may wipe other replicas',
  wiped: 'MAYBE WIPED',
  catchingUp: 'back, catching up',
  unknown: 'not reported',
}

/** Lines below the row under the cursor: as many as leave the rows around it in sight. */
function roomBelow(height: number): number {
  return Math.max(4, height - 5)
}

function repairLines(view: AppView<ConsoleData>): Line[] {
  const { data, body: size, list, look } = view
  const width = size.columns
  const state = repairStateOf(data, view.view)
  if (state === null) return [' This repair was not opened in this console.']
  const head = headLines(state, data, width, look.glyphs.ellipsis)
  const rows = rowsIn(view)
  const cursor = cursorOf(list, rowsOf(rows, state))
  const height = Math.max(1, size.rows - head.length)
  const lines: Line[] = []
  let block = { from: 0, to: 1 }
  rows.forEach((row, index) => {
    const here = cursor.key !== null && index === cursor.index
    const from = lines.length
    const title = cutEnd(row.title, width - row.sign.length - 4, look.glyphs.ellipsis)
    const spans = [`${here ? look.glyphs.cursor : ' '} ${row.sign} `, span(row.token, title)]
    lines.push(here ? selectedLine(spans, width) : spans)
    if (!here) return
    const told = row.lines(width - INDENT.length - 1, false, data)
    const room = roomBelow(height)
    const shown = told.length <= room ? told : told.slice(0, room - 1)
    lines.push(...shown.map((line): Line => [INDENT, ...spansOf(line)]))
    const more = told.length - shown.length
    if (more > 0) lines.push([span('muted', `${INDENT}${look.glyphs.below} ${more} more lines: i`)])
    block = { from, to: lines.length }
  })
  const top = topFor(list.window, block, height, lines.length)
  return [...head, ...lines.slice(top, top + height)]
}

const INDENT = '     '

function headLines(
  { broker, path, repair, failure: own }: RepairState,
  { now, watched, steps }: ConsoleData,
  width: number,
  ellipsis: string,
): Line[] {
  const failure = own ?? watched.failure ?? steps.problem
  const host = repair?.host == null ? '' : ` (${repair.host})`
  const phase = repair === null ? '' : `: ${PHASES[repair.phase]}`
  const bad = repair !== null && repair.phase !== 'nothing' && repair.phase !== 'catchingUp'
  const readAt = repair?.assessment.view.snapshot.readAt
  const age =
    readAt === undefined ? (failure === null ? 'reading' : '') : `read ${ageText(now.getTime() - readAt.getTime())}`
  const title: Line = [' ', span('title', `${path} on broker ${broker}${host}`), span(bad ? 'danger' : 'ok', phase)]
  const right: Line = [span('muted', age)]
  const fits = lineWidth(title) + lineWidth(right) < width
  return [
    ...(fits
      ? [withRight(title, right, width, ellipsis)]
      : wrapSentence(`${path} on broker ${broker}${host}${phase}`, width - 1).map(
          (text): Line => [' ', span(bad ? 'danger' : 'title', text)],
        )),
    ...(failure === null
      ? []
      : wrapSentence(`Not read: ${failure}`, width - 1).map((text): Line => [' ', span('warning', text)])),
    ...(repair?.assessment.steps.slice(0, 1) ?? []).map(
      ({ title: next, isUrgent }): Line => [
        ' ',
        span(isUrgent ? 'danger' : 'plain', cutEnd(`Next in the recovery: ${next}`, width - 1, ellipsis)),
      ],
    ),
    ...(repair === null || repair.steps.length === 0 ? [] : wayLines(repair, width)),
  ]
}

/** Which method is taken, and why; where facts have changed it, from which. */
function wayLines(repair: Repair, width: number): Line[] {
  const { method, changedFrom } = repair
  const why = methodReasonText(repair, clockText)
  const text =
    changedFrom === null
      ? `Method: ${METHOD_TITLES[method]} (${why})`
      : `The method has CHANGED from "${METHOD_TITLES[changedFrom]}" to "${METHOD_TITLES[method]}": ${why}`
  return wrapSentence(text, width - 1).map(
    (line): Line => [' ', span(changedFrom === null ? 'muted' : 'warning', line)],
  )
}

/** The first line to show, so that the row under the cursor is seen with what stands below it; no further than that needs. */
function topFor(window: ListWindow, block: { from: number; to: number }, height: number, length: number): number {
  const shown = Math.min(Math.max(window.top, block.to - height), block.from)
  window.top = Math.max(0, Math.min(shown, length - height))
  return window.top
}

/** All that is said of one row of a repair, line by line: every partition by its name. */
export function repairTextScreen(): Screen<ConsoleData> {
  return textScreen<ConsoleData>({
    id: REPAIR_TEXT_SCREEN,
    title: 'Details of a repair',
    parts: ({ data, view }) => [repairStateOf(data, view)?.repair, view.params.of],
    lines: (view, width) => rowIn(view)?.lines(width, true, view.data) ?? [],
    head: (view) => sentenceLines(titleOf(view), view.body.columns, 'title'),
    empty: 'not read yet',
  })
}

function rowIn(view: AppView<ConsoleData>): RepairRow | undefined {
  return rowsIn(view).find((row) => row.key === view.view.params.of)
}

function titleOf(view: AppView<ConsoleData>): string {
  const row = rowIn(view)
  return row?.step?.title ?? TITLES[row?.key ?? ''] ?? ''
}

const TITLES: Readonly<Record<string, string>> = {
  known: 'What is known',
  cost: 'What a restart costs',
  return: 'The replicas',
}
