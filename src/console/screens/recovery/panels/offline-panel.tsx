import type { ReactElement } from 'react'
import type { ReplicaRead } from '../../../../kafka/cluster/replica-log.js'
import { diskLog, type ReplicaLog } from '../../../../kafka/cluster/replica-log.js'
import { partitionName } from '../../../../kafka/cluster/snapshot.js'
import { isEmptyLog } from '../../../../kafka/replication/rank.js'
import { count } from '../../../../lib/text/wording.js'
import type { OfflinePartition } from '../../../../recovery/watch/outage.js'
import { type ColumnSpec, columnWidths, rowSpans, titleSpans } from '../../../../views/layout/columns.js'
import { pad } from '../../../../views/layout/cut.js'
import { type Line, type Span, span } from '../../../../views/layout/line.js'
import { windowTop } from '../../../components/list.js'
import type { Look } from '../../../components/look.js'
import { Panel, panelColumns, panelRows } from '../../../components/panel.js'
import { barParts } from '../../../components/progress-bar.js'
import type { ConsoleData } from '../../../model/console-data.js'
import { cursorOf } from '../../../state/list-state.js'
import { needText } from '../../../steps/step-lines.js'
import { replicaWords } from '../../listing/partition-cells.js'
import { countsOf } from '../../partitions/counts.js'
import { healthLines } from '../../partitions/health-lines.js'
import { type OfflineRow, offlineList, offlineRows, selectedOffline } from './offline-rows.js'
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

/** The replicas of the selected partition, as bars up to their log end offsets. */
export function ReplicasPanel({ view, width, height }: PanelPlace): ReactElement | null {
  const row = selectedOffline(view)
  if (row === null) return null
  const { partition } = row
  const pick = view.data.outage?.assessment?.verdicts.of(partition)?.plan?.kafkaWouldElect ?? null
  const lines = replicaLines(partition, pick, panelColumns(width), view.look)
  return (
    <Panel
      title={`Replicas of ${partitionName(row.partition)}`}
      lines={lines}
      footer={[span('key', 'c'), ' choose a leader  ', span('key', 'n'), ' next']}
      width={width}
      height={height}
    />
  )
}

/** `pick`: the broker that Kafka would elect. */
function replicaLines(
  partition: OfflinePartition,
  pick: number | null,
  width: number,
  { glyphs, profile }: Look,
): Line[] {
  if (partition.evidence === null) return [[span('muted', 'Reading the logs.')]]
  const { replicas } = partition.evidence
  const best = partition.best?.broker
  const logOf = (replica: ReplicaRead): ReplicaLog | undefined =>
    replica.kind === 'read' ? replica : replica.onDisk?.log
  const furthest = Math.max(1, ...replicas.map((replica) => logOf(replica)?.logEndOffset ?? 0))
  const nameOf = (replica: ReplicaRead): string => `broker ${replica.broker} ${diskLog(replica) ? '(disk) ' : ''}`
  const names = Math.max(0, ...replicas.map((replica) => nameOf(replica).length))
  const numbers = count(furthest).length + 1
  const room = Math.max(1, width - names - numbers)
  const bars = replicas.map((replica): Line => {
    const name = pad(nameOf(replica), names, 'left')
    const log = logOf(replica)
    if (log === undefined) return [name, span('unknown', `? ${replicaWords(replica)}`)]
    const end = pad(count(log.logEndOffset), numbers, 'right')
    if (isEmptyLog(log)) return [name, span('offline', pad('empty', room, 'left') + end)]
    const bar = profile.screenReader ? 'ends at' : barParts(log.logEndOffset / furthest, room, glyphs, 1).done
    return [name, span(replica.broker === best ? 'ok' : 'muted', pad(bar, room, 'left')), end]
  })
  return [
    ...bars,
    [span('muted', 'Best live copy  '), best === undefined ? 'none' : span('ok', `broker ${best}`)],
    ...(pick === null
      ? []
      : [[span('muted', "Kafka's pick    "), span(pick === best ? 'plain' : 'warning', `broker ${pick}`)]]),
  ]
}
