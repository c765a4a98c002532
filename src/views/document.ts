import type { Column } from './layout/columns.js'
import type { Line, Token } from './layout/line.js'
import type { Sentence } from './layout/sentence.js'

/**
 * A piece of output that can be rendered for a terminal, a pipe, Markdown or the console. It has no widths and no
 * escapes, because the renderers wrap, escape and shorten it.
 */
export type Document = readonly Block[]

export type Block =
  | Sentence
  /** Begins a section. */
  | { readonly heading: string }
  | { readonly facts: readonly Fact[] }
  /** A program and its arguments, to be quoted for a shell. */
  | { readonly command: readonly string[] }
  | { readonly table: Table }
  /** Drawn as it is, such as a bar. */
  | { readonly line: Line }

/** A label and its value. Neighbouring values are aligned. */
export type Fact = readonly [label: string, text: string, token?: Token]

/** Cells are made by the row's index when they are shown, so a screen formats only the visible rows. */
export interface Table {
  readonly length: number
  readonly columns: readonly Column<number>[]
  /** Replaces a long table if not all rows are wanted. Without it, the table's first rows are shown. */
  readonly summary?: () => Document
}

/** Makes a table, or an empty document if there are no rows. */
export function table<Row>(columns: readonly Column<Row>[], rows: readonly Row[], summary?: () => Document): Document {
  return rows.length === 0 ? [] : [{ table: { ...tableOf(columns, rows), ...(summary && { summary }) } }]
}

export function tableOf<Row>(columns: readonly Column<Row>[], rows: readonly Row[]): Table {
  const byIndex = columns.map(
    (column): Column<number> => ({
      ...column,
      cell: (index, room) => {
        const row = rows[index]
        return row === undefined ? '' : column.cell(row, room)
      },
    }),
  )
  return { length: rows.length, columns: byIndex }
}

/** Makes a sentence of each text, skipping null and empty ones. */
export function sentences(texts: readonly (string | null)[], token: Token = 'plain'): Document {
  return texts.flatMap((sentence) => (sentence === null || sentence === '' ? [] : [{ sentence, token }]))
}

/** Makes a block of facts, skipping null ones. */
export function facts(...given: readonly (Fact | null)[]): Document {
  const known = given.filter((fact) => fact !== null)
  return known.length === 0 ? [] : [{ facts: known }]
}

/** Puts a heading above the contents, or returns an empty document if there are none. */
export function section(heading: string, ...contents: readonly Document[]): Document {
  const blocks = contents.flat()
  return blocks.length === 0 ? [] : [{ heading }, ...blocks]
}
