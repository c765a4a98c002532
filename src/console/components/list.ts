import { count } from '../../lib/text/wording.js'
import type { Glyphs } from '../../views/layout/glyphs.js'
import { type Line, type Span, selectedLine, span, spansOf } from '../../views/layout/line.js'
import { type Cursor, cursorOf, type ListState, type ListWindow } from '../state/list-state.js'
import type { Rows } from '../state/rows.js'

/** Columns before each row, for the cursor and the mark. */
export const CURSOR_COLUMNS = 3

export interface ListWindowSpec<Row> {
  readonly rows: Rows<Row>
  readonly list: ListState
  readonly width: number
  /** Rows on the screen, the position line not counted. */
  readonly height: number
  /** The row's cells, `width - 3` columns of room: a cursor and a mark stand before them. Only rows in the window are asked for. */
  readonly row: (row: Row) => Line
  /** Shown where there are no rows. */
  readonly empty: Line
  /** Whether the list has the keys; it shows no cursor otherwise. */
  readonly active?: boolean
}

/**
 * A window on a list of any length: cursor `>`, mark `*`, and `~` where the row under the cursor has left the list (keys act on nothing then).
 * It takes `height` rows, however many there are.
 */
export function listLines<Row>(
  { rows, list, width, height, row, empty, active = true }: ListWindowSpec<Row>,
  glyphs: Glyphs,
): readonly Line[] {
  const cursor = cursorOf(list, rows)
  const top = windowTop(list.window, cursor, height, rows.length)
  const lines: Line[] = rows.length === 0 ? [empty] : []
  for (let index = top; index < Math.min(rows.length, top + height); index += 1) {
    const item = rows.rows[index]
    if (item === undefined) break
    const here = active && index === cursor.index
    const sign = here ? (cursor.key === null ? glyphs.gone : glyphs.cursor) : ' '
    const marked = list.marks.has(rows.keyAt(index))
    const before = `${sign}${marked ? glyphs.mark : ' '} `
    const line = [marked ? span('marked', before) : before, ...spansOf(row(item))]
    lines.push(here && cursor.key !== null ? selectedLine(line, width) : line)
  }
  while (lines.length < height) lines.push('')
  return lines.slice(0, height)
}

/** "3 of 1,200", "12 of 9,412 (filter orders)", with marks; and why keys do nothing, if they do. */
export function listPosition<Row>(rows: Rows<Row>, list: ListState, glyphs: Glyphs): Line {
  const { length, total } = rows
  const cursor = cursorOf(list, rows)
  const parts: Span[] = []
  if (length > 0 && cursor.key !== null) parts.push(`${count(cursor.index + 1)} of `)
  parts.push(count(length))
  if (length !== total || list.filter !== '') parts.push(` of ${count(total)} (filter ${list.filter})`)
  if (rows.sort !== null && rows.sorts.length > 1 && length > 1) parts.push(`, ${rows.sort.label}`)
  if (list.marks.size > 0) parts.push(', ', span('marked', `${count(list.marks.size)} marked`))
  if (list.range !== null) parts.push(', marking a range')
  if (cursor.gone !== null)
    parts.push('. ', span('warning', `${glyphs.gone} ${cursor.gone} left the list: move the cursor`))
  return parts
}

/** The window follows the cursor, a row at a time; it never shows blanks while there are rows above. Remembers what it decided. */
export function windowTop(window: ListWindow, cursor: Cursor, height: number, length: number): number {
  const highest = Math.max(0, length - height)
  const shown = Math.min(Math.max(window.top, cursor.index - height + 1), cursor.index)
  window.top = Math.max(0, Math.min(shown, highest))
  window.height = Math.max(1, height)
  return window.top
}
