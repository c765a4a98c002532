import { count, lossText, utcText } from '../lib/text/wording.js'
import { type InterruptedRun, interruptedText } from '../recovery/history/interrupted-runs.js'
import type { EarlierRun } from '../recovery/history/list-runs.js'
import type { History } from '../recovery/history/read-history.js'
import { type Document, table } from './document.js'
import type { Column } from './layout/columns.js'
import { span } from './layout/line.js'

/** An election of this machine. An interrupted one has kept no report, so its results are unknown. */
type HistoryRow = { readonly name: string; readonly at: Date } & (
  | { readonly report: EarlierRun }
  | { readonly report: null; readonly interrupted: InterruptedRun }
)

/** Newest first. A report is named by the first 8 characters of its plan id, if those are unique. */
function historyRows({ runs, interrupted }: Pick<History, 'runs' | 'interrupted'>): HistoryRow[] {
  const short = ({ planId }: EarlierRun) => planId.slice(0, 8)
  const isAlone = (run: EarlierRun) => runs.every((other) => other === run || short(other) !== short(run))
  return [
    ...runs.map((run) => ({ name: isAlone(run) ? short(run) : run.id, at: run.endedAt, report: run })),
    ...interrupted.map((run) => ({ name: '-', at: run.startedAt, report: null, interrupted: run })),
  ].sort((a, b) => b.at.getTime() - a.at.getTime())
}

const HISTORY_COLUMNS: readonly Column<HistoryRow>[] = [
  { title: 'TIME', cell: ({ at }) => utcText(at) },
  {
    title: 'CLUSTER',
    cut: 'middle',
    min: 7,
    cell: (row) => (row.report === null ? row.interrupted.clusterId : (row.report.clusterName ?? row.report.clusterId)),
  },
  {
    title: 'ELECTED',
    align: 'right',
    cell: ({ report }) =>
      report === null ? span('warning', 'INTERRUPTED') : `${count(report.elected)}/${count(report.partitions)}`,
  },
  {
    title: 'TRUNCATED',
    align: 'right',
    cell: ({ report }) => {
      if (report === null) return span('unknown', '?')
      return report.elected === 0 ? '-' : lossText(report.truncated, 'cell')
    },
  },
  {
    title: 'SAVED BEFORE',
    align: 'right',
    drop: 1,
    cell: (row) => {
      if (row.report === null) return row.interrupted.salvage === null ? '-' : span('unknown', '?')
      return row.report.saved === null ? '-' : count(row.report.saved)
    },
  },
]

/**
 * The output of `history`: one row for each election that was run on this machine, then advice on the interrupted ones.
 * `program` is the command that starts this program.
 */
export function historyView(history: History, program: readonly string[]): Document {
  return [
    ...table([{ title: 'RUN', cell: ({ name }) => name }, ...HISTORY_COLUMNS], historyRows(history)),
    ...history.interrupted.flatMap((run) => interruptedView(run, program)),
  ]
}

function interruptedView(run: InterruptedRun, program: readonly string[]): Document {
  const told = { sentence: interruptedText(run), token: 'warning' } as const
  if (run.salvage === null) return [told]
  return [
    told,
    { sentence: 'Look at the records that it saved:' },
    { command: [...program, 'salvage', 'show', run.salvage] },
  ]
}
