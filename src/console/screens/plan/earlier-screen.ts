import { commandText } from '../../../lib/text/command-text.js'
import { utcText } from '../../../lib/text/wording.js'
import { type InterruptedRun, interruptedText } from '../../../recovery/history/interrupted-runs.js'
import type { EarlierRun } from '../../../recovery/history/list-runs.js'
import type { History } from '../../../recovery/history/read-history.js'
import { wholeNumber } from '../../../views/layout/amounts.js'
import type { Column } from '../../../views/layout/columns.js'
import { type Span, span } from '../../../views/layout/line.js'
import { sentenceLines } from '../../../views/layout/sentence.js'
import { lastOf, listScreen } from '../../app/list-screen.js'
import type { Screen } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { openRow } from '../listing/open-row.js'
import { lostText } from './draft/plan-words.js'
import { salvageCommands } from './draft/salvage-words.js'
import { EARLIER_SCREEN, openEarlierRun } from './run/earlier-runs.js'

type Row = { readonly key: string; readonly at: Date; readonly cells: Cells } & (
  | { readonly kind: 'reported'; readonly run: EarlierRun }
  | { readonly kind: 'interrupted'; readonly run: InterruptedRun }
)

type Cells = Readonly<Record<'cluster' | 'elected' | 'lost' | 'saved', Span>>

const COLUMNS: readonly Column<Row>[] = [
  { title: 'time', min: 23, want: 23, cell: ({ at }) => utcText(at) },
  { title: 'cluster', min: 8, want: 'rest', cut: 'middle', cell: ({ cells }) => cells.cluster },
  { title: 'elected', min: 11, want: 13, align: 'right', cell: ({ cells }) => cells.elected },
  { title: 'lost', min: 9, want: 13, align: 'right', cell: ({ cells }) => cells.lost },
  { title: 'saved', min: 5, want: 9, align: 'right', drop: 1, cell: ({ cells }) => cells.saved },
]

/** The elections that were made on this machine, newest first; enter opens the report of one. */
export function earlierScreen(services: ConsoleServices): Screen<ConsoleData> {
  const rows = lastOf<Row>()
  const all = ({ earlier }: ConsoleData) => rows([earlier], () => (earlier?.kind === 'read' ? rowsOf(earlier) : []))
  return listScreen<ConsoleData, Row>({
    id: EARLIER_SCREEN,
    title: 'Earlier elections',
    key: ({ key }) => key,
    markable: false,
    sorts: [{ id: 'time', label: 'newest first', compare: null }],
    all: ({ data }) => all(data),
    columns: (shown) => (shown.length === 0 ? [] : COLUMNS),
    head: ({ data: { earlier }, body }) => [
      [' ', span('title', 'Elections that were made on this machine')],
      ...(earlier?.kind === 'read'
        ? problemsOf(earlier)
            .slice(0, 3)
            .flatMap((problem) => sentenceLines(problem, body.columns, 'warning'))
        : []),
    ],
    details(row, { data, body }) {
      if (row?.kind !== 'interrupted') return []
      const { salvage } = row.run
      const saved =
        salvage === null
          ? []
          : ['Look at the records that it saved:', commandText(salvageCommands(data.place, salvage).show)]
      return [
        ...sentenceLines(interruptedText(row.run), body.columns, 'warning'),
        ...saved.flatMap((text) => sentenceLines(text, body.columns)),
      ]
    },
    empty({ data: { earlier }, list }) {
      if (list.filter !== '') return 'no row matches the filter'
      if (earlier?.kind === 'failed') return earlier.text
      if (earlier?.kind !== 'read') return 'reading'
      return problemsOf(earlier).length === 0
        ? 'No election was made on this machine yet.'
        : 'No election could be read.'
    },
    actions: () => [
      openRow(EARLIER_SCREEN, { label: 'open its report', hint: 'open' }, async (key, { data, control }) => {
        const row = all(data).find((one) => one.key === key)
        if (row?.kind === 'reported') await openEarlierRun(control, services, row.run)
        else control.notice('This election was interrupted before it kept a report.', 'warning')
      }),
    ],
  })
}

function problemsOf({ problem, damaged }: History): string[] {
  return [...(problem === null ? [] : [problem]), ...damaged.map((report) => report.problem)]
}

function rowsOf({ runs, interrupted }: History): Row[] {
  return [...runs.map(reportedRow), ...interrupted.map(interruptedRow)].sort((a, b) => b.at.getTime() - a.at.getTime())
}

function reportedRow(run: EarlierRun): Row {
  const { elected, partitions, lost, saved } = run
  const cells = {
    cluster: run.clusterName ?? run.clusterId,
    elected: span(elected === partitions ? 'ok' : 'plain', `${wholeNumber(elected)}/${wholeNumber(partitions)}`),
    lost: lost.elected === 0 ? '-' : lostText(lost.measured ?? lost.predicted, 'cell'),
    saved: saved === null ? '-' : wholeNumber(saved),
  }
  return { kind: 'reported', run, key: run.id, at: run.endedAt, cells }
}

function interruptedRow(run: InterruptedRun): Row {
  const unknown = span('unknown', '?')
  const cells = {
    cluster: run.clusterId,
    elected: span('warning', 'INTERRUPTED'),
    lost: unknown,
    saved: run.salvage === null ? '-' : unknown,
  }
  return { kind: 'interrupted', run, key: run.journal, at: run.startedAt, cells }
}
