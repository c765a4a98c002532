import { cutMiddle } from '../../lib/text/cut-middle.js'
import { displayWidth } from '../../lib/text/display-width.js'
import { type Align, pad, sized } from './cut.js'
import type { Glyphs } from './glyphs.js'
import { cutLine, type Line, lineWidth, type Span, spansOf } from './line.js'

/** A column of a table. Widths are the screen's, not the content's: columns must not jump while a list of 100,000 rows scrolls. */
export interface ColumnSpec {
  readonly title: string
  /** Narrowest useful width, in columns. */
  readonly min: number
  /** What it takes where there is room; `rest`: everything that the others leave. */
  readonly want: number | 'rest'
  readonly align?: Align
  /** `middle`: for names; they keep their end. */
  readonly cut?: 'end' | 'middle'
  /** Dropped first where the screen is too narrow: the highest number goes first; 0 (and none) stays always. */
  readonly drop?: number
}

/** What a cell is drawn with. */
export interface CellRoom {
  /** Of its column. */
  readonly width: number
  readonly glyphs: Glyphs
}

/** A cell of one meaning, or of several, such as a bar. */
export type Cell = Span | readonly Span[]

/** A column, and what a row shows in it. Without `min` and `want`, its cells are measured. */
export interface Column<Row> extends Omit<ColumnSpec, 'min' | 'want'>, Partial<Pick<ColumnSpec, 'min' | 'want'>> {
  /** `room` null: the words alone are wanted, for a filter, a measurement or Markdown. */
  readonly cell: (row: Row, room: CellRoom | null) => Cell
}

/** Rows that are measured on a terminal. A longer table is sampled evenly, since a screen shows only a few rows of it. */
const MEASURED_ROWS = 2_000
/** A name or a text that may be shortened keeps at least so many columns. */
const LEAST_CUT = 16

/** The titles and rows of a table in `width` columns. Null: a pipe or a file, where every cell is whole. */
export function tableLayout<Row>(
  columns: readonly Column<Row>[],
  rows: readonly Row[],
  width: number | null,
  glyphs: Glyphs,
): { readonly titles: Line; row(row: Row): Line } {
  const stride = width === null ? 1 : Math.ceil(rows.length / MEASURED_ROWS)
  const specs = columns.map((column): ColumnSpec => {
    const { min, want } = column
    if (width !== null && min !== undefined && want !== undefined) return { ...column, min, want }
    let widest = displayWidth(column.title)
    for (let index = 0; index < rows.length; index += stride) {
      const row = rows[index]
      if (row !== undefined) widest = Math.max(widest, lineWidth(spansOf(column.cell(row, null))))
    }
    // A number in a row that was not measured may have one more digit and its separator.
    if (stride > 1 && column.align === 'right') widest += 2
    if (width === null) return { ...column, min: 0, want: Math.max(widest, min ?? 0) }
    return {
      ...column,
      min: min ?? (column.cut === undefined ? widest : Math.min(widest, LEAST_CUT)),
      want: want ?? widest,
    }
  })
  const widths = width === null ? specs.map(({ want }) => Number(want)) : columnWidths(specs, width)
  const cells = (row: Row): Cell[] =>
    columns.map(({ cell }, at) => {
      const own = widths[at] ?? null
      return own === null ? '' : cell(row, { width: own, glyphs })
    })
  return {
    titles: titleSpans(specs, widths, glyphs.ellipsis),
    row: (row) => rowSpans(specs, widths, cells(row), glyphs.ellipsis),
  }
}

/** Width of each column, in the order of the specs; null: dropped. */
type ColumnWidths = readonly (number | null)[]

const GAP = 2

/** Columns. A wider table tears a row's name from its numbers; names of up to 60 characters have room in it beside them. */
const WIDEST_TABLE = 132

/**
 * Shares `width` out: first columns are dropped until the narrowest widths fit, then each gets what it wants from left to right, then the
 * `rest` columns share what is left, up to the widest that a table may be.
 */
export function columnWidths(specs: readonly ColumnSpec[], width: number): ColumnWidths {
  const kept = new Set(specs)
  const least = () => [...kept].reduce((sum, { min }) => sum + min, 0) + GAP * Math.max(0, kept.size - 1)
  while (least() > width) {
    const next = [...kept]
      .filter(({ drop = 0 }) => drop > 0)
      .sort((a, b) => (b.drop ?? 0) - (a.drop ?? 0))
      .at(0)
    if (next === undefined) break
    kept.delete(next)
  }
  let spare = Math.max(0, Math.min(width, WIDEST_TABLE) - least())
  const widths = new Map<ColumnSpec, number>()
  for (const spec of kept) {
    const more = spec.want === 'rest' ? 0 : Math.min(spare, Math.max(0, spec.want - spec.min))
    widths.set(spec, spec.min + more)
    spare -= more
  }
  const greedy = [...kept].filter(({ want }) => want === 'rest')
  greedy.forEach((spec, index) => {
    const share = Math.floor(spare / (greedy.length - index))
    widths.set(spec, spec.min + share)
    spare -= share
  })
  return specs.map((spec) => widths.get(spec) ?? null)
}

/** A row of cells in those widths; a cell keeps its meaning. Cells are in the order of the specs, dropped ones included. */
export function rowSpans(
  specs: readonly ColumnSpec[],
  widths: ColumnWidths,
  cells: readonly Cell[],
  ellipsis: string,
): Span[] {
  const spans: Span[] = []
  specs.forEach((spec, index) => {
    const width = widths[index]
    if (width === null || width === undefined) return
    const cell = cells[index] ?? ''
    if (spans.length > 0) spans.push(' '.repeat(GAP))
    if (typeof cell !== 'string' && !('text' in cell)) {
      const pieces = spansOf(cutLine(cell, width, ellipsis))
      spans.push(...pieces, ' '.repeat(Math.max(0, width - lineWidth(pieces))))
      return
    }
    const text = typeof cell === 'string' ? cell : cell.text
    const align = spec.align ?? 'left'
    const cut =
      spec.cut === 'middle' ? pad(cutMiddle(text, width, ellipsis), width, align) : sized(text, width, align, ellipsis)
    spans.push(typeof cell === 'string' ? cut : { text: cut, token: cell.token })
  })
  return spans
}

/** The titles, as a row of the same columns. */
function titleSpans(specs: readonly ColumnSpec[], widths: ColumnWidths, ellipsis: string): Span[] {
  return rowSpans(
    specs,
    widths,
    specs.map(({ title }) => ({ text: title, token: 'muted' })),
    ellipsis,
  )
}
