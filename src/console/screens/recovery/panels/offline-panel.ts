import { partitionName } from '../../../../kafka/cluster/snapshot.js'
import { count } from '../../../../lib/text/wording.js'
import { type Column, tableLayout } from '../../../../views/layout/columns.js'
import { type Line, selectedLine, span, spansOf } from '../../../../views/layout/line.js'
import type { AppView } from '../../../app/screen.js'
import { windowTop } from '../../../components/list.js'
import { type PanelProps, panelColumns, panelRows } from '../../../components/panel.js'
import type { ConsoleData } from '../../../model/console-data.js'
import { cursorOf } from '../../../state/list-state.js'
import { needText, stepNumber } from '../../../steps/step-lines.js'
import { replicaBarLines } from '../../compare/compared.js'
import { countsOf } from '../../listing/counts.js'
import { healthLines } from '../../partitions/health-lines.js'
import { hasOfflineFocus, type OfflineRow, offlineList, offlineRows, selectedOffline } from './offline-rows.js'

type View = AppView<ConsoleData>

function columnsOf(data: ConsoleData): Column<OfflineRow>[] {
  const { isCurrent, assessment } = data.steps
  const withoutStep = assessment?.cutShort === undefined ? 'no step helps' : 'not known yet'
  const name = ({ partition, count: number }: OfflineRow): string =>
    number === 1 ? partitionName(partition) : `${partition.topic} (${count(number)})`
  const needs = ({ need, isAtRisk }: OfflineRow) => {
    if (isAtRisk) return span('danger', `AT RISK${need === null ? '' : `, step ${stepNumber(data, need)}`}`)
    if (need === null) return span('warning', isCurrent ? withoutStep : '')
    return span(isCurrent ? 'plain' : 'muted', needText(data, need))
  }
  return [
    {
      title: '',
      min: 14,
      want: 'rest',
      cut: 'middle',
      cell: (row) => span(row.isAtRisk ? 'danger' : 'plain', name(row)),
    },
    { title: '', min: 17, want: 18, cell: needs },
  ]
}

/** The offline partitions by topic, each with the step that recovers it. Without any, the health of the cluster. */
export function offlinePanel({ data, ui, look: { glyphs } }: View, width: number, height: number): PanelProps {
  const [columns, room] = [panelColumns(width), panelRows(height)]
  const rows = offlineRows(data)
  const { snapshot } = data.watched
  if (data.outage === null || snapshot === null || rows.length === 0) {
    return { title: 'Cluster', lines: healthLines(data, columns, room), width, height }
  }
  const layout = tableLayout(columnsOf(data), [], columns - 2, glyphs)
  const list = offlineList(ui, rows)
  const cursor = cursorOf(list, rows)
  const top = windowTop(list.window, cursor, room, rows.length)
  const hasFocus = hasOfflineFocus({ data, ui })
  const line = (row: OfflineRow, index: number): Line => {
    const [isHere, cells] = [top + index === cursor.index, spansOf(layout.row(row))]
    if (isHere && hasFocus) return selectedLine([`${glyphs.cursor} `, ...cells], columns)
    return [span('key', isHere ? `${glyphs.mark} ` : '  '), ...cells]
  }
  const hidden = rows.length - top - room
  const { partitions, ledUnderMinIsr } = countsOf(snapshot)
  const footer = [
    ...(hidden > 0 ? [span('muted', `${glyphs.below} ${count(hidden)} more`)] : []),
    ...(hidden > 0 && ledUnderMinIsr > 0 ? ['  '] : []),
    ...(ledUnderMinIsr > 0 ? [span('warning', `${count(ledUnderMinIsr)} online under min ISR`)] : []),
  ]
  return {
    title: [span('danger', `${count(data.outage.partitions.length)} OFFLINE of ${count(partitions)}`)],
    tone: hasFocus ? 'key' : 'muted',
    lines: rows.rows.slice(top, top + room).map(line),
    footer: footer.length === 0 ? '' : footer,
    width,
    height,
  }
}

/** The logs of the selected partition, as Compare draws them. Null: nothing is offline. */
export function replicasPanel(view: View, width: number, height: number): PanelProps | null {
  const partition = selectedOffline(view)?.partition
  if (partition === undefined) return null
  const name = partitionName(partition)
  return {
    title: `Replicas of ${name}`,
    lines: replicaBarLines(view.data, name, panelColumns(width), view.look),
    footer: [span('key', 'c'), ' compare or elect  ', span('key', hasOfflineFocus(view) ? 'j/k' : 'tab'), ' select'],
    width,
    height,
  }
}
