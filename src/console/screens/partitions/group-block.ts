import type { Draft } from '../../../assessment/drafts/draft.js'
import { lossWithChoices } from '../../../assessment/drafts/loss-with-choices.js'
import { lossOver } from '../../../assessment/drafts/topic-roll-up.js'
import { alarmSubject } from '../../../incident/detectors/alarm.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import type { LossSum } from '../../../recovery/diagnosis/decision-groups.js'
import type { DiagnosedPartition } from '../../../recovery/diagnosis/diagnosed-partition.js'
import type { AppView } from '../../app/screen.js'
import { ruleLine } from '../../components/section.js'
import { wholeNumber } from '../../engine/layout/amounts.js'
import { cutEnd, pad, sized } from '../../engine/layout/cut.js'
import { type Line, type Span, selectedLine, span } from '../../engine/layout/line.js'
import { wrapSentence } from '../../engine/layout/wrap.js'
import type { ConsoleData } from '../../model/console-data.js'
import { neededStepsText } from '../../model/recovering-steps.js'
import { cursorOf } from '../../state/list-state.js'
import type { Rows } from '../../state/rows.js'
import { lossText } from '../listing/partition-cells.js'
import type { PartitionLists } from '../listing/partition-lists.js'
import { groupLabel, groupLetter } from '../plan/draft/group-words.js'
import type { Level } from './overview-level.js'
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
const losses = new WeakMap<object, { readonly draft: Draft | null; readonly loss: LossSum }>()

function lossOfRows(rows: Rows<DiagnosedPartition>, draft: Draft | null): LossSum {
  const known = losses.get(rows)
  if (known?.draft === draft) return known.loss
  const loss = lossOver(rows.rows, (one) => draft?.entries.get(partitionName(one))?.choice)
  losses.set(rows, { draft, loss })
  return loss
}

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
  const withChoices = data.diagnosis === null ? group.loss : lossWithChoices(group, data.diagnosis, data.draft)
  const loss = withChoices === null || total === 0 ? null : rows === null ? withChoices : lossOfRows(rows, data.draft)
  const { guide, isCurrent } = data.steps
  const steps = guide === null || !isCurrent ? null : neededStepsText(guide, group.partitions)
  return {
    letter: groupLetter(group.id),
    label: (length) =>
      `${groupLabel(group, length)}${steps === null ? '' : ` (${length === 'long' ? 'see ' : ''}${steps})`}`,
    count: rows === null ? wholeNumber(total) : `${wholeNumber(rows.length)} of ${wholeNumber(total)}`,
    loss: loss === null ? '' : lossText(loss),
  }
}
