import type { PartitionState } from '../../../kafka/cluster/snapshot.js'
import { wholeNumber } from '../../../views/layout/amounts.js'
import { columnWidths, rowSpans, titleSpans } from '../../../views/layout/columns.js'
import { type Line, span } from '../../../views/layout/line.js'
import { sentenceLines } from '../../../views/layout/sentence.js'
import type { AppView } from '../../app/screen.js'
import { listLines } from '../../components/list.js'
import { ruleLine } from '../../components/section.js'
import type { ConsoleData } from '../../model/console-data.js'
import { newList } from '../../state/list-state.js'
import type { Rows } from '../../state/rows.js'
import { ledColumns } from '../listing/led-columns.js'
import type { PartitionLists } from '../listing/partition-lists.js'
import { partitionTable } from '../listing/partition-table.js'
import { groupName } from '../plan/draft/group-words.js'
import { sentSoFar } from '../plan/run/runs.js'
import type { Level } from './about-lines.js'
import { aboutLines, lessonLines, startBlock } from './about-lines.js'
import { type GroupLines, groupBlock } from './group-block.js'
import { healthLines } from './health-lines.js'
import { chosenRow, type OverviewRow, passing, passingLed } from './overview-rows.js'

type View = AppView<ConsoleData>

const LEVELS: readonly Level[] = [
  { rules: true, shortGroups: false, laterSteps: 2, terse: false, lesson: 'all', list: 4 },
  { rules: false, shortGroups: false, laterSteps: 2, terse: false, lesson: 'all', list: 4 },
  { rules: false, shortGroups: true, laterSteps: 2, terse: false, lesson: 'all', list: 3 },
  { rules: false, shortGroups: true, laterSteps: 0, terse: false, lesson: 'all', list: 2 },
  { rules: false, shortGroups: true, laterSteps: 0, terse: true, lesson: 'all', list: 1 },
  { rules: false, shortGroups: true, laterSteps: 0, terse: true, lesson: 'line', list: 1 },
  { rules: false, shortGroups: true, laterSteps: 0, terse: true, lesson: 'line', list: 0 },
  { rules: false, shortGroups: true, laterSteps: 0, terse: true, lesson: 'none', list: 0 },
]

const HEALTHY: Level = { rules: true, shortGroups: false, laterSteps: 2, terse: false, lesson: 'none', list: 4 }

/** How bad it is, what to do now, what can be done, and the partitions of the chosen group. */
export function overviewLines(view: View, rows: Rows<OverviewRow>, lists: PartitionLists): Line[] {
  const { data, body } = view
  if (data.outage === null) return readingLines(view)
  const foot = footLines(view)
  if (data.outage.partitions.length === 0 && rows.rows.every(({ kind }) => kind === 'led')) {
    return healthy(view, rows, lists, foot)
  }
  let above: Line[] = []
  let groups: GroupLines = { lines: [], cursor: 0 }
  for (const level of LEVELS) {
    above = [...aboutLines(view, level), ...startBlock(view, level)]
    groups = groupBlock(view, rows, lists, level)
    const list = level.list === 0 ? 0 : level.list + 1
    if (above.length + groups.lines.length + list + foot.length <= body.rows) break
  }
  const lines = [...above, ...groups.lines]
  const room = body.rows - lines.length - foot.length
  if (room >= 0) return [...lines, ...listBlock(view, rows, lists, room), ...foot]
  // Not even the groups fit (many alarms on a small screen): the row under the cursor stays in sight.
  const shown = Math.max(1, body.rows - foot.length)
  const top = Math.max(0, Math.min(above.length + groups.cursor - shown + 2, lines.length - shown))
  return [...lines.slice(top, top + shown), ...foot].slice(0, body.rows)
}

/** Nothing is offline and no alarm is active: what is watched, in place of groups of nothing. */
function healthy(view: View, rows: Rows<OverviewRow>, lists: PartitionLists, foot: readonly Line[]): Line[] {
  const { data, body, look } = view
  const groups = rows.length === 0 ? [] : groupBlock(view, rows, lists, HEALTHY).lines
  const facts = [...healthLines(data, body.columns), ...groups]
  const above = LEVELS.map((level) => [...aboutLines(view, level), ...startBlock(view, level)])
  const fits = above.find((lines) => lines.length + 1 + facts.length + foot.length <= body.rows) ?? above.at(-1) ?? []
  const lines = [...fits, ruleLine('', body.columns, look.glyphs), ...facts].slice(0, body.rows - foot.length)
  return [...lines, ...listBlock(view, rows, lists, body.rows - lines.length - foot.length), ...foot]
}

function readingLines({ data, body }: View): Line[] {
  const { snapshot } = data.watched
  const said =
    snapshot === null
      ? 'Reading brokers and partitions. What is offline is not known yet.'
      : 'Working out which partitions are offline.'
  return [...sentenceLines(said, body.columns), ...lessonLines(data.place.lesson, body.columns)]
}

function listBlock(view: View, rows: Rows<OverviewRow>, lists: PartitionLists, room: number): Line[] {
  const { data, body, look, list } = view
  const chosen = chosenRow(rows, list)
  if (room < 2 || chosen === null) return blanks(room)
  if (chosen.kind === 'led') return ledTable(view, passingLed(lists, data, chosen.group, list), room)
  if (chosen.kind === 'alarm') {
    const names = chosen.alarm.partitions.map(({ topic, partition }): Line => `   ${topic}-${partition}`)
    const title: Line = [span('muted', `   in the alarm: ${wholeNumber(names.length)}`)]
    return [title, ...names, ...blanks(room)].slice(0, room)
  }
  const { id } = chosen.group
  const found = passing(lists, data, id, list)

  return partitionTable(
    {
      rows: found,
      list: newList(),
      group: id,
      times: null,
      draft: data.draft,
      title: found.length === found.total ? groupName(id) : `${found.length} of ${found.total}`,
      width: body.columns,
      height: room,
      empty: '   none',
      active: false,
    },
    look,
  )
}

function ledTable({ data, body, look }: View, found: Rows<PartitionState>, room: number): Line[] {
  const columns = ledColumns(data.watched.snapshot)
  const widths = columnWidths(columns, body.columns - 3)
  const { ellipsis } = look.glyphs
  const row = (state: PartitionState) =>
    rowSpans(
      columns,
      widths,
      columns.map(({ cell }) => cell(state, null)),
      ellipsis,
    )
  const table = {
    rows: found,
    list: newList(),
    width: body.columns,
    height: room - 1,
    row,
    empty: '   none',
    active: false,
  }
  return [['   ', ...titleSpans(columns, widths, ellipsis)], ...listLines(table, look.glyphs)]
}

function footLines({ data, body }: View): Line[] {
  const explained = data.outage?.partitions.length === 0 ? '' : '+ ?: plus what unread replicas hold. '
  return sentenceLines(`${explained}${sentSoFar(data)}`, body.columns, 'muted').slice(0, 1)
}

function blanks(count: number): Line[] {
  return new Array<Line>(Math.max(0, count)).fill('')
}
