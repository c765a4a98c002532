import { alarmSubject } from '../../../incident/detectors/alarm.js'
import { lossText } from '../../../lib/text/wording.js'
import { lossOver, type OfflinePartition } from '../../../recovery/watch/outage.js'
import { wholeNumber } from '../../../views/layout/amounts.js'
import { cutEnd, pad, sized } from '../../../views/layout/cut.js'
import { type Line, type Span, selectedLine, span } from '../../../views/layout/line.js'
import { wrapSentence } from '../../../views/layout/wrap.js'
import type { AppView } from '../../app/screen.js'
import { ruleLine } from '../../components/section.js'
import type { ConsoleData } from '../../model/console-data.js'
import { cursorOf } from '../../state/list-state.js'
import type { Rows } from '../../state/rows.js'
import { neededStepsText } from '../../steps/step-lines.js'
import type { PartitionLists } from '../listing/partition-lists.js'
import { GROUP_WORDS } from '../plan/draft/group-words.js'
import type { Level } from './about-lines.js'
import { onceFor } from './counts.js'
import { type OverviewRow, passing, passingLed } from './overview-rows.js'

type View = AppView<ConsoleData>

/** Columns. Beyond it the numbers would stand too far from what they count. */
const WIDEST_GROUPS = 132

export interface GroupLines {
  readonly lines: Line[]
  /** Which of them has the cursor. */
  readonly cursor: number
}

/** The alarms and groups as rows. */
export function groupBlock(view: View, rows: Rows<OverviewRow>, lists: PartitionLists, level: Level): GroupLines {
  const { body, look, list } = view
  const width = Math.min(body.columns, WIDEST_GROUPS)
  const cursor = cursorOf(list, rows)
  const rule = level.rules ? [ruleLine('', body.columns, look.glyphs)] : []
  const cells = rows.rows.map((row) => (row.kind === 'alarm' ? null : rowCells(row, view, lists)))
  const hasGroups = rows.rows.some(({ kind }) => kind !== 'led')
  const countWidth = Math.max(10, ...cells.map((cell) => cell?.count.length ?? 0))
  const lossWidth = Math.max(13, ...cells.map((cell) => cell?.loss.length ?? 0))
  const labelWidth = width - 6 - countWidth - lossWidth - 4
  const filtered = list.filter.trim() === '' ? '' : ` (filter ${list.filter.trim()})`
  const title: Line = [
    '   ',
    span(
      'title',
      sized(
        `${hasGroups ? 'GROUPS TO PLAN BY HAND' : 'PARTITIONS'}${filtered}`,
        labelWidth + 3,
        'left',
        look.glyphs.ellipsis,
      ),
    ),
    span(
      'muted',
      `  ${pad('partitions', countWidth, 'right')}  ${pad(hasGroups ? 'lost at least' : '', lossWidth, 'right')}`,
    ),
  ]
  const length = level.terse ? 'shortest' : level.shortGroups ? 'short' : 'long'
  const lines: Line[] = []
  let at = 0
  rows.rows.forEach((row, index) => {
    const here = index === cursor.index
    if (here) at = lines.length
    const sign = !here ? ' ' : cursor.key !== null ? look.glyphs.cursor : cursor.gone !== null ? look.glyphs.gone : ' '
    const mark = list.marks.has(rows.keyAt(index)) ? look.glyphs.mark : ' '
    const selected = here && cursor.key !== null
    if (row.kind === 'alarm') {
      const text = sized(
        `${look.glyphs.warning}  ALARM, ${alarmSubject(row.alarm)}: enter: steps`,
        width - 3,
        'left',
        look.glyphs.ellipsis,
      )
      const line = [`${sign}${mark} `, span('danger', text)]
      lines.push(selected ? selectedLine(line, body.columns) : line)
      return
    }
    const cell = cells[index]
    if (cell === null || cell === undefined) return
    const [label = '', ...more] = level.terse
      ? [cutEnd(cell.label(length), labelWidth, look.glyphs.ellipsis)]
      : wrapSentence(cell.label(length), labelWidth)
    const before = `${sign}${mark} ${pad(cell.letter, 3, 'left')}`
    const numbers = `  ${pad(cell.count, countWidth, 'right')}  ${pad(cell.loss, lossWidth, 'right')}`
    const first: Span[] = [before, pad(label, labelWidth, 'left'), numbers]
    lines.push(selected ? selectedLine(first, body.columns) : first)
    lines.push(...more.map((text): Line => [span('muted', `      ${text}`)]))
  })
  return { lines: [...rule, title, ...lines], cursor: rule.length + 1 + at }
}

/** Once for each answer of a filter: a hundred thousand rows may pass it. */
const lossOfRows = onceFor((rows: Rows<OfflinePartition>) => ({ loss: lossOver(rows.rows) }))

interface RowCells {
  readonly letter: string
  label(length: 'long' | 'short' | 'shortest'): string
  readonly count: string
  readonly loss: string
}

function rowCells(row: Exclude<OverviewRow, { kind: 'alarm' }>, view: View, lists: PartitionLists): RowCells {
  return row.kind === 'group' ? groupCells(row, view, lists) : ledCells(row, view, lists)
}

function ledCells({ group, partitions }: Extract<OverviewRow, { kind: 'led' }>, view: View, lists: PartitionLists) {
  const isFiltered = view.list.filter.trim() !== ''
  const found = isFiltered ? `${wholeNumber(passingLed(lists, view.data, group, view.list).length)} of ` : ''
  return {
    letter: group === 'underMinIsr' ? 'U' : '-',
    label: (length: 'long' | 'short' | 'shortest') => LED_LABELS[group][length],
    count: `${found}${wholeNumber(partitions)}`,
    loss: '',
  }
}

const LED_LABELS = {
  underMinIsr: {
    long: 'under min ISR: have a leader, which refuses writes with acks=all',
    short: 'under min ISR: refuse acks=all',
    shortest: 'under min ISR',
  },
  others: {
    long: 'have a leader, and are not under min ISR',
    short: 'have a leader',
    shortest: 'have a leader',
  },
} as const

function groupCells({ group }: Extract<OverviewRow, { kind: 'group' }>, view: View, lists: PartitionLists): RowCells {
  const { data, list } = view
  const filtered = list.filter.trim() !== ''
  const rows = filtered ? passing(lists, data, group.id, list) : null
  const total = group.partitions.length
  const { loss } = rows === null ? group : lossOfRows(rows)
  const { label } = GROUP_WORDS[group.id]
  const { assessment, isCurrent } = data.steps
  const steps = assessment === null || !isCurrent ? null : neededStepsText(assessment, group.partitions)
  return {
    letter: group.id === 'reading' ? '-' : group.id,
    label: (length) =>
      `${length === 'shortest' ? label.split(':')[0] : label}${steps === null ? '' : ` (${length === 'long' ? 'see ' : ''}${steps})`}`,
    count: rows === null ? wholeNumber(total) : `${wholeNumber(rows.length)} of ${wholeNumber(total)}`,
    loss: loss === null ? '' : lossText(loss, 'cell'),
  }
}
