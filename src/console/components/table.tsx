import { clamp } from 'es-toolkit'
import { useContext, useMemo, useRef } from 'react'
import { count } from '../../lib/text/wording.js'
import { type Column, tableLayout } from '../../views/layout/columns.js'
import { type Line, span, spansOf, textOf } from '../../views/layout/line.js'
import type { Cursor } from '../hooks/use-cursor.js'
import { useMoves } from '../hooks/use-moves.js'
import { LookContext } from '../terminal/look.js'
import { Room } from '../terminal/screen.js'
import { Lines } from './line.js'

/** The screen columns to the left of each row, which hold the cursor and the mark. */
const GUTTER = 3

interface TableProps<Row> {
  /** A column without `min` and `want` gets its width by measuring cells, which is slow in a long table. */
  readonly columns: readonly Column<Row>[]
  readonly cursor: Omit<Cursor<Row>, 'reset'>
  readonly isMarked?: (row: Row) => boolean
  /** The number of rows of the available area that something above the table uses. */
  readonly above?: number
  /** Whether j and k move the cursor. Pass false while they are typed into a text field. */
  readonly hasLetters?: boolean
}

/** Shows the column titles and the rows around the cursor. Only visible rows are formatted, so there may be 200,000. */
export function Table<Row>({ columns, cursor, isMarked, above = 0, hasLetters = true }: TableProps<Row>) {
  const { glyphs } = useContext(LookContext)
  const { width, height } = useContext(Room)
  const { rows, index } = cursor
  const visible = Math.max(1, height - above - 1)
  const layout = useMemo(() => tableLayout(columns, rows, width - GUTTER, glyphs), [columns, rows, width, glyphs])
  useMoves(cursor.move, visible, hasLetters)

  // The window jumps when the cursor leaves it. Scrolling by rows would redraw all of them for each key.
  const first = useRef(0)
  if (index >= first.current + visible) first.current = index - 1
  else if (index < first.current) first.current = index - visible + 2
  first.current = clamp(first.current, index - visible + 1, index)
  first.current = clamp(first.current, 0, Math.max(0, rows.length - visible))

  const lines = rows.slice(first.current, first.current + visible).map((row, at): Line => {
    const mark = isMarked?.(row) ? span('marked', glyphs.mark) : ' '
    const cells = spansOf(layout.row(row))
    if (first.current + at !== index) return [' ', mark, ' ', ...cells]
    // A bar in inverse video would look empty, so only the first cell of the selected row is highlighted.
    return [span('title', glyphs.cursor), mark, ' ', span('selected', textOf(cells[0] ?? '')), ...cells.slice(1)]
  })
  return <Lines lines={[[' '.repeat(GUTTER), ...spansOf(layout.titles)], ...lines]} />
}

/** "3 of 1,200" */
export function positionText({ index, rows }: Cursor<unknown>): Line {
  return rows.length === 0 ? '' : [span('muted', `${count(index + 1)} of ${count(rows.length)}`)]
}
