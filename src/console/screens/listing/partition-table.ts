import type { Draft } from '../../../assessment/plan/draft.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { recordTimeKey } from '../../../recovery/read/last-record-time.js'
import type { GroupId, OfflinePartition } from '../../../recovery/watch/outage.js'
import { bytesText } from '../../../views/layout/amounts.js'
import { type ColumnSpec, columnWidths, rowSpans, titleSpans } from '../../../views/layout/columns.js'
import { type Line, plainText, type Span, span } from '../../../views/layout/line.js'
import { listLines } from '../../components/list.js'
import type { Look } from '../../components/look.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ListState } from '../../state/list-state.js'
import type { Rows } from '../../state/rows.js'
import { choiceText, logLengths, lossCell, partitionCells, showsLogLengths } from './partition-cells.js'
import { recordTimeText } from './record-times.js'

export interface PartitionTable {
  readonly rows: Rows<OfflinePartition>
  readonly list: ListState
  readonly group: GroupId | 'all'
  readonly draft: Draft | null
  /** By `recordTimeKey`: bytes and last record of the log that was read best take the place of the other replicas; null: they do not show. */
  readonly times: ConsoleData['recordTimes'] | null
  /** Title of the first column. */
  readonly title: string
  readonly width: number
  /** Rows of the screen, the titles included. */
  readonly height: number
  readonly empty: Line
  /** Whether it has the cursor. */
  readonly active: boolean
}

/** A column with what it shows of a partition. */
interface Column extends ColumnSpec {
  cell(partition: OfflinePartition): Span
}

/** A list of partitions with its titles. */
export function partitionTable(table: PartitionTable, look: Look): Line[] {
  const { rows, list, width, height } = table
  if (height < 1) return []
  const { ellipsis } = look.glyphs
  const shown = rows.rows.slice(list.window.top, list.window.top + height)
  const columns = columnsFor(table, shown, look)
  const widths = columnWidths(columns, width - 3)
  const row = (partition: OfflinePartition) =>
    rowSpans(
      columns,
      widths,
      columns.map(({ cell }) => cell(partition)),
      ellipsis,
    )
  return [
    ['   ', ...titleSpans(columns, widths, ellipsis)],
    ...listLines({ rows, list, width, height: height - 1, row, empty: table.empty, active: table.active }, look.glyphs),
  ]
}

/** Numbers are never cut: those columns are as wide as what is in sight needs. */
function columnsFor(
  { group, draft, times, title, width }: PartitionTable,
  shown: readonly OfflinePartition[],
  look: Look,
): Column[] {
  const widest = (least: number, of: (partition: OfflinePartition) => { readonly length: number }) =>
    Math.max(least, ...shown.map((partition) => of(partition).length))
  const choiceOf = (one: OfflinePartition) => draft?.entries.get(partitionName(one))?.choice
  const whyOf = (one: OfflinePartition): Span => {
    const choice = choiceText(choiceOf(one))
    return choice === null ? span('warning', partitionCells(one).why) : span('marked', choice)
  }
  const whyWidth = widest(0, (one) => plainText([whyOf(one)]))
  const end = widest(11, (one) => partitionCells(one).end)
  const loss = widest(13, (one) => lossCell(one, choiceOf(one)))
  const reasonFirst = group !== 'A' || (draft?.entries.size ?? 0) > 0

  const names = clamp(widest(0, partitionName), 18, Math.max(18, Math.floor(width / 4)))
  const name: Column = { title, min: names, want: 'rest', cut: 'middle', cell: (one) => partitionCells(one).name }
  const why = (drop: number): Column[] =>
    whyWidth === 0
      ? []
      : [{ title: 'why', min: clamp(whyWidth, 8, 24), want: clamp(whyWidth, 8, 28), drop, cell: whyOf }]
  const bestRead: Column = {
    title: 'best read',
    min: 9,
    want: 9,
    align: 'right',
    cell: (one) => partitionCells(one).best,
  }
  const logEnd: Column = {
    title: 'end (epoch)',
    min: end,
    want: end,
    align: 'right',
    drop: 3,
    cell: (one) => partitionCells(one).end,
  }
  const lost: Column = {
    title: 'lost at least',
    min: loss,
    want: loss,
    align: 'right',
    cell: (one) => lossCell(one, choiceOf(one)),
  }
  if (times !== null) return [name, ...why(8), { ...bestRead, drop: 7 }, logEnd, ...recordColumns(times), lost]

  const replicas = Math.min(
    32,
    widest(8, (one) => partitionCells(one).replicas),
  )
  const logs = widest(4, ({ state }) => state.replicas)
  return [
    name,
    ...why(reasonFirst ? 1 : 4),
    { title: 'offline since', min: 13, want: 13, drop: 5, cell: (one) => partitionCells(one).since },
    { title: 'replicas', min: replicas, want: replicas, drop: 2, cell: (one) => partitionCells(one).replicas },
    ...(showsLogLengths(width, look)
      ? [{ title: 'logs', min: 4, want: logs, drop: 6, cell: (one: OfflinePartition) => logLengths(one, look) }]
      : []),
    bestRead,
    logEnd,
    lost,
  ]
}

/** Of the log that was read best. */
function recordColumns(times: ConsoleData['recordTimes']): Column[] {
  return [
    {
      title: 'size',
      min: 8,
      want: 8,
      align: 'right',
      drop: 4,
      cell: (one) => {
        const log = one.best
        return log === null ? '-' : log.sizeBytes === null ? '?' : bytesText(log.sizeBytes)
      },
    },
    {
      title: 'last record',
      min: 16,
      want: 16,
      align: 'right',
      cell: (one) => {
        const log = one.best
        return log === null ? '-' : recordTimeText(times.get(recordTimeKey(one, log.broker)))
      },
    },
  ]
}

const clamp = (value: number, least: number, most: number) => Math.min(most, Math.max(least, value))
