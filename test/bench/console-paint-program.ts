import { listScreen } from '../../src/console/app/list-screen.js'
import { runConsole } from '../../src/console/app/run-console.js'
import { openTerminal } from '../../src/console/engine/terminal/terminal.js'
import { count } from '../../src/lib/text/wording.js'
import type { Column } from '../../src/views/layout/columns.js'
import { span } from '../../src/views/layout/line.js'

// The program that console-paint.bench.ts measures: the console over a list of partitions. BENCH_ROWS; BENCH_SAME: ms between data that is new
// but equal; BENCH_CHANGE: ms between data in which a hundred rows changed and one left.

interface Row {
  readonly name: string
  readonly index: number
  readonly lost: number
}

const COLUMNS: readonly Column<Row>[] = [
  { title: 'partition', min: 20, want: 'rest', cut: 'middle', cell: ({ name }) => name },
  { title: 'replicas', min: 12, want: 12, cell: () => '7x 2+ 4+' },
  { title: 'best', min: 5, want: 5, align: 'right', cell: ({ index }) => String(index % 9) },
  { title: 'end', min: 14, want: 14, align: 'right', cell: ({ index }) => count(index * 977) },
  { title: 'lost', min: 10, want: 14, align: 'right', cell: ({ lost }) => span('unknown', `${count(lost)} + ?`) },
]

const screen = listScreen<readonly Row[], Row>({
  id: 'partitions',
  title: 'Partitions',
  key: ({ name }) => name,
  words: ({ name }) => name,
  sorts: [{ id: 'read', label: 'as read', compare: null }],
  all: ({ data }) => data,
  columns: () => COLUMNS,
  empty: () => 'none',
})

const { BENCH_ROWS, BENCH_SAME, BENCH_CHANGE } = process.env
const opened = openTerminal({ ascii: false })
if (opened.kind === 'refused') throw new Error(opened.reason)
const { control, finished } = runConsole<readonly Row[]>({
  terminal: opened.terminal,
  screens: [screen],
  first: 'partitions',
  data: Array.from({ length: Number(BENCH_ROWS) }, (_, index) => ({
    name: `orders-eu-${index}`,
    index,
    lost: index % 1000,
  })),
  header: ({ data }) => [`SIMULATED bench  ${count(data.length)} OFFLINE`, ''],
})
if (BENCH_SAME !== undefined) setInterval(() => control.update((data) => [...data]), Number(BENCH_SAME))
if (BENCH_CHANGE !== undefined) {
  const changed = (row: Row) => (row.index % 1000 === 7 ? { ...row, lost: row.lost + 1 } : row)
  setInterval(() => control.update((data) => data.slice(0, -1).map(changed)), Number(BENCH_CHANGE))
}
const end = await finished
if (end.kind === 'failed') throw end.error
process.exit(end.exit)
