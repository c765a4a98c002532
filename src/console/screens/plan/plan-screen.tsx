import type { ReactElement } from 'react'
import { codeWords, needDecision } from '../../../assessment/plan/code-words.js'
import { leadsEmpty } from '../../../assessment/plan/gravity.js'
import { findPartition } from '../../../kafka/cluster/partition-map.js'
import { displayWidth } from '../../../lib/text/display-width.js'
import { ageText, wholeNumber } from '../../../views/layout/amounts.js'
import type { Column } from '../../../views/layout/columns.js'
import { type Line, type Span, span } from '../../../views/layout/line.js'
import { factLines, headingLines, sentenceLines } from '../../../views/layout/sentence.js'
import { type ListLook, ListScreen, textScreen } from '../../app/list-screen.js'
import type { AppView, Screen } from '../../app/screen.js'
import { Lines } from '../../components/lines.js'
import { partitionsPosition } from '../../components/partitions-position.js'
import { sectionLines } from '../../components/section.js'
import type { ConsoleData } from '../../model/console-data.js'
import { type OpenedPlan, planToElect } from '../../model/opened-plan.js'
import type { ConsoleServices } from '../../model/services.js'
import { createRows, type Rows } from '../../state/rows.js'
import { PLAN_SCREEN } from './draft/open-plan.js'
import { chooserText, isPartitionKey, type PlanRow, planRows, planRowWords, rowDetails } from './draft/plan-rows.js'
import { codesText, evidenceTime, lossOf, lostText } from './draft/plan-words.js'
import { savingFact } from './draft/salvage-words.js'
import { PLANNED_SCREEN, planActions } from './plan-actions.js'
import { RunView } from './run/run-view.js'
import { sentOfPlan } from './run/runs.js'

/** With changes there is more to say of a row. Not by what is in sight: columns must not jump while the list scrolls. */
const columnsFor = (changed: boolean): readonly Column<PlanRow>[] => [
  { title: 'partition', min: 20, want: 'rest', cut: 'middle', cell: ({ key }) => key },
  {
    title: 'leader',
    min: 6,
    want: 6,
    align: 'right',
    cell(row) {
      if (row.kind !== 'elect') return '-'
      return row.changed === null ? String(row.planned.designatedLeader) : span('danger', '-')
    },
  },
  { title: 'method', min: 7, want: 7, drop: 3, cell: (row) => (row.kind === 'elect' ? row.planned.method : '-') },
  {
    title: "Kafka's pick",
    min: 12,
    want: 12,
    align: 'right',
    drop: 2,
    cell(row) {
      const kafka =
        row.kind === 'elect' ? row.planned.kafkaWouldElect : row.kind === 'left' ? row.skipped.kafkaWouldElect : null
      return kafka === null ? '-' : String(kafka)
    },
  },
  {
    title: 'lost at least',
    min: 13,
    want: 13,
    align: 'right',
    cell(row) {
      if (row.kind === 'left') return span('warning', 'your decision')
      if (row.kind !== 'elect') return '-'
      return span(row.planned.loss.all ? 'danger' : 'plain', lostText(row.planned.loss))
    },
  },
  { title: 'notes', min: 11, want: changed ? 50 : 26, drop: 1, cell: (row, room) => notesCell(row, room?.width ?? 0) },
]
const COLUMNS = columnsFor(false)
const CHANGED_COLUMNS = columnsFor(true)

const NO_ROWS: readonly PlanRow[] = []

/** The dry run: what would be elected, what that loses, what is left, and every request. While a recovery runs: its progress. */
export function planScreens(services: ConsoleServices): Screen<ConsoleData>[] {
  const listRows = createRows<PlanRow>({
    key: ({ key }) => key,
    words: planRowWords,
    sorts: [
      { id: 'plan', label: 'worst first', compare: null },
      { id: 'loss', label: 'most lost first', compare: (a, b) => lossIn(b) - lossIn(a) },
    ],
  })
  let last: {
    readonly plan: OpenedPlan
    readonly width: number
    readonly sent: string
    readonly rows: readonly PlanRow[]
  } | null = null

  const rowsOf = ({ data, body }: AppView<ConsoleData>): readonly PlanRow[] => {
    const { plan } = data
    if (plan?.now == null || data.run !== null) return NO_ROWS
    const width = Math.max(20, body.columns - 4)
    const sent = sentOfPlan(data, plan.planId)
    // Identity of the parts: a tick of the clock must not make the rows again.
    if (last?.plan.now === plan.now && last.plan.target === plan.target && last.width === width && last.sent === sent)
      return last.rows
    const rows = planRows(plan, plan.now, {
      width,
      requestTimeoutMs: services.requestTimeoutMs,
      leaderOf: (partition) => findPartition(data.watched.snapshot?.partitions ?? [], partition)?.leader ?? null,
      internalTopics: data.watched.snapshot?.internalTopics ?? new Set(),
      sent,
    })
    last = { plan, width, sent, rows }
    return rows
  }
  const rows = (view: AppView<ConsoleData>): Rows<PlanRow> => listRows(rowsOf(view), view.list)

  const look: ListLook<ConsoleData, PlanRow> = {
    line: (row) => (row.kind === 'text' ? row.line : null),
    head: headLines,
    empty: ({ data }) => (data.plan?.now == null ? 'reading' : 'no row matches the filter'),
    details: detailLines,
    position: (shown, view) => partitionsPosition(shown, rowsOf(view), view.list, view.look.glyphs),
  }
  const screen: Screen<ConsoleData> = {
    id: PLAN_SCREEN,
    title: 'Plan',
    tab: { digit: 4, label: () => 'Plan' },
    rows,
    mayMark: isPartitionKey,
    render: (view) => {
      if (view.data.run !== null) return <RunView view={view} run={view.data.run} />
      const { now } = view.data.plan ?? { now: null }
      if (now == null) return nothingPlanned(view)
      const columns = now.changed.size > 0 ? CHANGED_COLUMNS : COLUMNS
      return <ListScreen view={view} rows={rows(view)} columns={columns} look={look} />
    },
    actions: planActions(services, (view) => rows(view)),
  }
  const rowNamed = (view: AppView<ConsoleData>, name: string) => rowsOf(view).find(({ key }) => key === name)
  return [screen, plannedScreen(rowNamed)]
}

function lossIn(row: PlanRow): number {
  return row.kind === 'elect' ? row.planned.loss.atLeast : row.kind === 'text' ? -2 : -1
}

function nothingPlanned({ body }: AppView<ConsoleData>): ReactElement {
  const text =
    'Nothing is planned. To plan by hand, go to Partitions (1): p plans the marked rows or the current one, and P plans the whole group.'
  return <Lines lines={['', ...sentenceLines(text, body.columns)]} width={body.columns} />
}

function headLines({ data, body, look }: AppView<ConsoleData>): Line[] {
  const { plan, now: time, outage } = data
  if (plan?.now == null) return []
  const toElect = planToElect(plan.now)
  const { partitions, skipped } = toElect
  const oldest = evidenceTime(toElect, outage)
  const age = oldest === null ? '' : `logs read ${ageText(time.getTime() - oldest.getTime())}`
  const title = `${plan.file?.kind === 'opened' ? `Plan ${plan.file.path}: ` : 'Plan for '}${plan.scope.title}`
  const { notRead, gone } = plan.now.selection
  const facts: Span[] = [
    partitions.length === 0
      ? span('title', 'nothing to elect')
      : span('title', `${wholeNumber(partitions.length)} to elect, lost at least ${lostText(lossOf(partitions))}`),
  ]
  const committed = partitions.reduce((sum, { committedAtLeast }) => sum + committedAtLeast, 0)
  if (committed > 0) facts.push(span('danger', `${wholeNumber(committed)} of them COMMITTED`))
  const saving = savingFact(partitions, data.saving.first, data.watched.snapshot?.logDirs ?? null)
  if (saving !== null) facts.push(saving)
  if (plan.now.changed.size > 0)
    facts.push(span('danger', `${wholeNumber(plan.now.changed.size)} CHANGED: c updates the plan`))
  if (skipped.length > 0) facts.push(span('warning', `${needDecision(skipped.length)}: ${codesText(skipped)}`))
  if (notRead.length > 0) facts.push(`${wholeNumber(notRead.length)} being read`)
  if (gone.length > 0) facts.push(`${wholeNumber(gone.length)} not offline any more`)
  return [
    ...headingLines(title, look.profile.screenReader ? '' : [span('muted', age)], body.columns),
    ...factLines(facts, body.columns),
  ]
}

function notesCell(row: PlanRow, width: number): Span {
  switch (row.kind) {
    case 'elect': {
      const { planned, changed } = row
      if (changed !== null) return span('danger', whole(`CHANGED: ${changed}`, 'CHANGED', width))
      const codes = planned.warnings.flatMap(({ code }) => (code === 'loss' ? [] : codeWords(code)))
      const says = [
        ...(leadsEmpty(planned) ? ['EMPTY log'] : []),
        ...(planned.byHand ? [chooserText(row)] : []),
        ...codes,
      ]
      return says.length === 0 ? span('muted', 'as planned') : span('warning', asManyAsFit(says, width))
    }
    case 'left':
      return span('warning', codeWords(row.skipped.code))
    case 'aside':
      return span('muted', row.why)
    case 'text':
      return ''
  }
}

/** The end of a sentence about a change is its point: without room for it only that it changed, and the details below the list say what. */
function whole(text: string, short: string, width: number): string {
  return displayWidth(text) <= width ? text : short
}

/** Whole notes, and how many more there are: "better replica missing +2". */
function asManyAsFit(words: readonly string[], width: number): string {
  for (let count = words.length; count > 1; count -= 1) {
    const more = words.length - count
    const text = `${words.slice(0, count).join(', ')}${more === 0 ? '' : ` +${more}`}`
    if (text.length <= width) return text
  }
  return `${words[0] ?? ''}${words.length > 1 ? ` +${words.length - 1}` : ''}`
}

/** What is said of the row under the cursor, in whole sentences, as far as there is room; `i` shows all of it. */
function detailLines(row: PlanRow | null, { body, look }: AppView<ConsoleData>): Line[] {
  if (row === null || row.kind === 'text')
    return sectionLines({ title: '', lines: [], width: body.columns, height: 1 }, look.glyphs)
  const lines = rowDetails(row, body.columns)
  const height = Math.min(lines.length + 1, Math.max(3, Math.floor(body.rows * 0.3)))
  return sectionLines({ title: row.key, lines, width: body.columns, height }, look.glyphs)
}

/** All that is said of one partition of the plan, in whole sentences. */
function plannedScreen(
  rowNamed: (view: AppView<ConsoleData>, name: string) => PlanRow | undefined,
): Screen<ConsoleData> {
  const rowOf = (view: AppView<ConsoleData>) => rowNamed(view, view.view.params.partition ?? '')
  return textScreen<ConsoleData>({
    id: PLANNED_SCREEN,
    title: 'Planned partition',
    parts: (view) => [rowOf(view)],
    lines(view, width) {
      const row = rowOf(view)
      return row === undefined || row.kind === 'text' ? [] : rowDetails(row, width)
    },
    empty: 'this partition is not in the plan any more',
  })
}
