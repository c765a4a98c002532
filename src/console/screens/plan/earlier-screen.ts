import type { History } from '../../../recovery/history/read-history.js'
import { sentences } from '../../../views/document.js'
import { HISTORY_COLUMNS, type HistoryRow, historyRows, interruptedView } from '../../../views/history.js'
import { lastOf, listScreen } from '../../app/list-screen.js'
import type { Screen } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { openRow } from '../listing/open-row.js'
import { EARLIER_SCREEN, openEarlierRun } from './run/earlier-runs.js'

/** The elections that were made on this machine, newest first; enter opens the report of one. */
export function earlierScreen(services: ConsoleServices): Screen<ConsoleData> {
  const rows = lastOf<HistoryRow>()
  const all = ({ earlier }: ConsoleData) =>
    rows([earlier], () => (earlier?.kind === 'read' ? historyRows(earlier) : []))
  const keyOf = (row: HistoryRow) => (row.report === null ? row.interrupted.journal : row.report.id)
  return listScreen<ConsoleData, HistoryRow>({
    id: EARLIER_SCREEN,
    title: 'Earlier elections',
    heading: () => 'Elections that were made on this machine',
    key: keyOf,
    markable: false,
    sorts: [{ id: 'time', label: 'newest first', compare: null }],
    all: ({ data }) => all(data),
    columns: () => HISTORY_COLUMNS,
    headTitle: () => 'Not read',
    head: ({ data: { earlier } }) => sentences(earlier?.kind === 'read' ? problemsOf(earlier) : [], 'warning'),
    details: (row, { data }) => (row?.report === null ? interruptedView(row.interrupted, data.place.program) : []),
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
        const report = all(data).find((row) => keyOf(row) === key)?.report
        if (report != null) await openEarlierRun(control, services, report)
        else control.notice('This election was interrupted before it kept a report.', 'warning')
      }),
    ],
  })
}

function problemsOf({ problem, damaged }: History): string[] {
  return [...(problem === null ? [] : [problem]), ...damaged.map((report) => report.problem)]
}
