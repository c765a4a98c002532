import type { ReactElement } from 'react'
import { partitionName } from '../../../../kafka/cluster/snapshot.js'
import { count } from '../../../../lib/text/wording.js'
import { windowTop } from '../../../components/list.js'
import { Panel, panelColumns, panelRows } from '../../../components/panel.js'
import { type ColumnSpec, columnWidths, rowSpans, titleSpans } from '../../../engine/layout/columns.js'
import { type Line, type Span, span } from '../../../engine/layout/line.js'
import type { ConsoleData } from '../../../model/console-data.js'
import { needText } from '../../../model/recovering-steps.js'
import { cursorOf } from '../../../state/list-state.js'
import { countsOf } from '../../partitions/counts.js'
import { healthLines } from '../../partitions/health-lines.js'
import { type OfflineRow, offlineList, offlineRows } from './offline-rows.js'
import type { PanelPlace } from './panel-place.js'

const COLUMNS: readonly ColumnSpec[] = [
  { title: 'topic', min: 10, want: 'rest', cut: 'middle' },
  { title: 'offline', min: 7, want: 7, align: 'right', drop: 1 },
  { title: 'needs', min: 16, want: 21 },
]

/** The offline partitions by topic, each with the step that recovers it. Without any, the health of the cluster. */
export function OfflinePanel({ view, width, height }: PanelPlace): ReactElement {
  const { data, ui, look } = view
  const { glyphs } = look
  const columns = panelColumns(width)
  const rows = offlineRows(data)
  if (data.outage === null || rows.length === 0) {
    return <Panel title="Cluster" lines={healthLines(data, columns)} width={width} height={height} />
  }
  const [offline, partitions] = [data.outage.partitions.length, data.watched.snapshot?.partitions.length ?? 0]
  const widths = columnWidths(COLUMNS, columns - 2)
  const titles: Line[] = panelRows(height) > 3 ? [['  ', ...titleSpans(COLUMNS, widths, glyphs.ellipsis)]] : []
  const room = panelRows(height) - titles.length
  const list = offlineList(ui, rows)
  const cursor = cursorOf(list, rows)
  const top = windowTop(list.window, cursor, room, rows.length)
  const lines = rows.rows.slice(top, top + room).map((row, index): Line => {
    const isSelected = top + index === cursor.index
    const cells = cellsOf(row, isSelected, data)
    return [span('key', isSelected ? `${glyphs.mark} ` : '  '), ...rowSpans(COLUMNS, widths, cells, glyphs.ellipsis)]
  })
  const hidden = rows.length - top - room
  const refusing = data.watched.snapshot === null ? 0 : countsOf(data.watched.snapshot).ledUnderMinIsr
  const footer = [
    ...(hidden > 0 ? [span('muted', `${glyphs.below} ${count(hidden)} more`)] : []),
    ...(hidden > 0 && refusing > 0 ? ['  '] : []),
    ...(refusing > 0 ? [span('warning', `${count(refusing)} online but under min ISR`)] : []),
  ]
  return (
    <Panel
      title={[span('title', 'Partitions: '), span('danger', `${count(offline)} OFFLINE of ${count(partitions)}`)]}
      lines={[...titles, ...lines]}
      footer={footer.length === 0 ? '' : footer}
      width={width}
      height={height}
    />
  )
}

function cellsOf(
  { partition, count: number, need, isAtRisk }: OfflineRow,
  isSelected: boolean,
  { steps }: ConsoleData,
): Span[] {
  const name = number === 1 ? partitionName(partition) : partition.topic
  const needs = need !== null ? needText(need) : steps.isCurrent ? 'no step recovers it' : ''
  return [
    span(isAtRisk ? 'danger' : isSelected ? 'title' : 'plain', name),
    count(number),
    isAtRisk
      ? span('danger', `AT RISK${need === null ? '' : ` (step ${need.number})`}`)
      : span(!steps.isCurrent ? 'muted' : need === null ? 'warning' : 'plain', needs),
  ]
}
