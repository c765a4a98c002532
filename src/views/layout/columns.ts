import { cutMiddle } from '../../lib/text/cut-middle.js'
import { displayWidth } from '../../lib/text/display-width.js'
import { type Align, pad, sized } from './cut.js'
import type { Glyphs } from './glyphs.js'
import { cutLine, type Line, lineWidth, type Span, spansOf } from './line.js'

/** A table column. Widths derive from the screen, not the content, so that they stay fixed while rows scroll. */
export interface ColumnSpec {
  readonly title: string
  /** Narrowest useful width, in columns. */
  readonly min: number
  /** The preferred width. `rest` takes whatever the other columns leave. */
  readonly want: number | 'rest'
  readonly align?: Align
  /** Where a long cell is shortened. `middle` suits names, because it keeps their end. */
  readonly cut?: 'end' | 'middle'
  /** On a narrow screen, the column with the highest number is dropped first. 0, the default, is never dropped. */
  readonly drop?: number
}

/** The width and glyphs that are available to a cell. */
export interface CellRoom {
  readonly width: number
  readonly glyphs: Glyphs
}

/** One span, or several if the cell's parts have different styles, as in a bar. */
export type Cell = Span | readonly Span[]

/** A column, and what a row shows in it. Without `min` and `want`, its cells are measured. */
export interface Column<Row> extends Omit<ColumnSpec, 'min' | 'want'>, Partial<Pick<ColumnSpec, 'min' | 'want'>> {
  /** `room` is null if only the text is needed: for a filter, a measurement or Markdown. */
  readonly cell: (row: Row, room: CellRoom | null) => Cell
}

/** Rows that are measured on a terminal. A longer table is sampled evenly, since a screen shows only a few rows of it. */
const MEASURED_ROWS = 2_000
/** The minimum width of a column whose cells may be shortened. */
const LEAST_CUT = 16

/** Lays out a table in `width` columns. A null width means a pipe or a file, where no cell is shortened. */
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

/** The width of each column in the order of the specs, or null for a dropped one. */
type ColumnWidths = readonly (number | null)[]

const GAP = 2

/** In a wider table, a row's name is too far from its numbers. This width leaves room for names of 60 characters. */
const WIDEST_TABLE = 132

/**
 * Distributes `width` among the columns. First, columns are dropped until the minimum widths fit. Then each grows to
 * its preferred width, from left to right. Finally the `rest` columns share what is left, up to WIDEST_TABLE.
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

/**
 * Fits a row's cells to the widths, and keeps their styles. `cells` has one entry per spec, even for dropped columns.
 */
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
