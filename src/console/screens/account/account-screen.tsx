import { displayWidth } from '../../../lib/text/display-width.js'
import { accountParts } from '../../../views/account-parts.js'
import { type Line, plainText, span } from '../../../views/layout/line.js'
import { wrapSentence } from '../../../views/layout/wrap.js'
import type { RunPart } from '../../../views/run-parts.js'
import { SummaryAndList } from '../../app/list-panel.js'
import { type ListLook, lastOf } from '../../app/list-screen.js'
import type { ActionContext, AppView, Screen } from '../../app/screen.js'
import { panelColumns } from '../../components/panel.js'
import type { Action } from '../../engine/keys/registry.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { createRows, type Rows } from '../../state/rows.js'
import { readAccount } from './follow-account.js'

type View = AppView<ConsoleData>

const ACCOUNT_SCREEN = 'account'

interface AccountRow {
  readonly key: string
  readonly line: Line
}

/** Reads the account as `incident show` does, and opens it. */
export function accountAction(services: ConsoleServices): Action<ActionContext<ConsoleData>> {
  return {
    id: 'account',
    keys: ['A'],
    label: 'read the account of the incident: timeline and totals',
    aliases: ['account', 'incident', 'timeline'],
    hint: ({ data: { steps }, screen }) =>
      screen.id === 'saved' || (steps.assessment?.steps.length === 0 && steps.assessment.done.length > 0)
        ? 'account'
        : '',
    hintOrder: 25,
    scope: 'global',
    enabled({ data: { steps }, screen }) {
      if (screen.id === ACCOUNT_SCREEN) return false
      if (steps.assessment === null) return 'the incident record has not been read yet'
      return steps.assessment.incident.progress.id !== null || 'no incident is recorded'
    },
    async run({ control }) {
      await readAccount(control, services)
      control.open(ACCOUNT_SCREEN)
    },
  }
}

/** What the incident has cost, above its partitions, its salvages and its timeline. */
export function accountScreen(): Screen<ConsoleData> {
  const parts = lastOf<RunPart>()
  const all = lastOf<AccountRow>()
  const make = createRows<AccountRow>({
    key: ({ key }) => key,
    words: ({ line }) => plainText(line),
    sorts: [{ id: 'time', label: 'oldest first', compare: null }],
    markable: false,
  })
  const partsOf = ({ data: { saved, steps } }: View): readonly RunPart[] =>
    parts([saved.account], () => {
      if (saved.account === null) return []
      const { account, problems } = saved.account
      const unread = { title: 'Reports that cannot be read', heads: [''], rows: problems.map((text) => [text]) }
      // The timeline is long, and would push the other tables off the screen.
      const rank = ({ isTimeline }: RunPart): number => (isTimeline ? 1 : 0)
      return [
        ...accountParts(steps.assessment?.view.snapshot.clusterId ?? '', account).sort((a, b) => rank(a) - rank(b)),
        ...(problems.length > 0 ? [unread] : []),
      ]
    })
  const rows = (view: View): Rows<AccountRow> => {
    // A cursor stands before each line.
    const width = panelColumns(view.body.columns) - 3
    const lines = (): AccountRow[] =>
      partsOf(view)
        .slice(1)
        .flatMap((part, index): Line[] => [
          ...(index === 0 ? [] : ['']),
          [span('title', part.title)],
          ...tableLines(part, width),
        ])
        .map((line, index) => ({ key: `#${index}`, line }))
    return make(all([partsOf(view), width], lines), view.list)
  }
  return {
    id: ACCOUNT_SCREEN,
    title: 'Account',
    rows,
    render(view) {
      const [totals] = partsOf(view)
      const width = panelColumns(view.body.columns)
      const summary = totals === undefined ? null : { title: totals.title, lines: tableLines(totals, width) }
      const list = { view, rows: rows(view), columns: [], look: LOOK }
      return <SummaryAndList title="Account" summary={summary} leastList={LEAST_LIST} {...list} />
    },
  }
}

/** Rows that the timeline keeps, with its borders. */
const LEAST_LIST = 6

const LOOK: ListLook<ConsoleData, AccountRow> = { line: ({ line }) => line, empty: () => 'No line matches the filter.' }

/** Columns that the last cell needs beside the others. With fewer, it goes below them. */
const LEAST_LAST_CELL = 10

/** Aligned cells. The last one is wrapped, so that no event is cut. Two columns need no titles. */
function tableLines({ heads, rows }: RunPart, width: number): Line[] {
  const hasTitles = heads.length > 2
  const table = hasTitles ? [heads.map((head) => head.toUpperCase()), ...rows] : rows
  const widths = heads
    .slice(0, -1)
    .map((_, column) => table.reduce((most, row) => Math.max(most, displayWidth(row[column] ?? '')), 0) + 2)
  const indent = widths.reduce((sum, cell) => sum + cell, 0)
  return table.flatMap((row, index): Line[] => {
    const isTitle = hasTitles && index === 0
    const before = widths.map((cell, column) => (row[column] ?? '').padEnd(cell)).join('')
    const last = row.at(-1) ?? ''
    const [first, rest] = isTitle ? (['muted', 'muted'] as const) : ([hasTitles ? 'plain' : 'muted', 'plain'] as const)
    if (width - indent < LEAST_LAST_CELL) {
      return wrapSentence(`${row.join('  ')}`, width, '  ').map((text): Line => [span(rest, text)])
    }
    return wrapSentence(last, width - indent).map(
      (text, line): Line => [span(first, line === 0 ? before : ' '.repeat(indent)), span(rest, text)],
    )
  })
}
