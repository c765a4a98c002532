import type { ReactElement } from 'react'
import type { Document } from '../../views/document.js'
import { type Column, tableLayout } from '../../views/layout/columns.js'
import { type Line, plainText, spansOf } from '../../views/layout/line.js'
import { documentLines } from '../../views/render.js'
import { Lines } from '../components/lines.js'
import { listLines, positionLine } from '../components/list.js'
import type { Action } from '../engine/keys/registry.js'
import { cursorOf } from '../state/list-state.js'
import { createRows, type RowKind, type Rows } from '../state/rows.js'
import type { ActionContext, AppView, Screen } from './screen.js'

/** How a list shows beside its columns, and what stands around it. */
export interface ListLook<Data, Row> {
  /** A row that is a line of text; null: its cells show. */
  line?(row: Row, view: AppView<Data>): Line | null
  /** Above the titles. */
  head?(view: AppView<Data>): readonly Line[]
  /** Where there are no rows. */
  empty(view: AppView<Data>): string
  /** What is reported of the row under the cursor, below the list; null: the cursor is on none. */
  details?(row: Row | null, view: AppView<Data>): readonly Line[]
  /** Lines that are kept for it, whatever the row, so that the list does not jump. Without it there are as many as there are details. */
  detailRows?(width: number): number
  /** Below that. */
  notes?(view: AppView<Data>): readonly Line[]
  /** The last line, where it is not the position among all rows. */
  position?(rows: Rows<Row>, view: AppView<Data>): Line
}

/** A screen that is one list: its rows, its columns, what is said around them, and what can be done. Pure. */
export interface ListSpec<Data, Row extends object>
  extends ListLook<Data, Row>,
    Omit<RowKind<Row>, 'words' | 'wordsKept'> {
  readonly id: string
  readonly title: string
  /** All rows, before filter and sort; the same array while nothing changed (`lastOf`). */
  all(view: AppView<Data>): readonly Row[]
  /** By the rows that there are and the columns of the screen. None: every row is a line. */
  columns(rows: readonly Row[], width: number): readonly Column<Row>[]
  /** What the filter looks through, where it is not what the cells show. */
  words?(row: Row): string
  /** `rowsOf`: the rows as they show. */
  actions?(rowsOf: (view: AppView<Data>) => Rows<Row>): readonly Action<ActionContext<Data>>[]
}

/** Rows that a list keeps, whatever stands above it. */
const LEAST_ROWS = 3

/** Columns of a screen. A row is looked through by the filter as it would show with room for all of it. */
const WIDE = 1_000

export function listScreen<Data, Row extends object>(spec: ListSpec<Data, Row>): Screen<Data> {
  const make = createRows<Row>({
    ...spec,
    words: (row) => spec.words?.(row) ?? wordsIn(row, spec.columns([row], WIDE)),
  })
  const rowsOf = (view: AppView<Data>) => make(spec.all(view), view.list)
  return rowsScreen<Data, Row>({
    ...spec,
    rows: rowsOf,
    columns: (view) => spec.columns(rowsOf(view).rows, view.body.columns),
    actions: spec.actions?.(rowsOf) ?? [],
  })
}

/** A list whose rows something else keeps, since several screens show them. */
export interface RowsSpec<Data, Row> extends ListLook<Data, Row>, Pick<Screen<Data>, 'id' | 'title' | 'actions'> {
  rows(view: AppView<Data>): Rows<Row>
  columns(view: AppView<Data>): readonly Column<Row>[]
}

export function rowsScreen<Data, Row>(spec: RowsSpec<Data, Row>): Screen<Data> {
  const { id, title, rows, columns, actions = [] } = spec
  return {
    id,
    title,
    rows,
    render: (view) => <ListScreen view={view} rows={rows(view)} columns={columns(view)} look={spec} />,
    actions,
  }
}

function wordsIn<Row>(row: Row, columns: readonly Column<Row>[]): string {
  return plainText(columns.flatMap(({ cell }) => [...spansOf(cell(row, null)), '  ']))
}

/** A screen that is text, line by line, with what can be done about it. */
export interface TextSpec<Data> extends Pick<Screen<Data>, 'id' | 'title' | 'actions'> {
  /** What the lines are made of: while these are the same, by identity, so are the lines. */
  parts(view: AppView<Data>): readonly unknown[]
  /** In so many columns. */
  lines(view: AppView<Data>, width: number): readonly Line[]
  head?(view: AppView<Data>): readonly Line[]
  readonly empty: string
}

interface TextRow {
  readonly key: string
  readonly line: Line
}

/** Text as a list: it can be gone through and filtered. */
export function textScreen<Data>({ parts, lines, empty, actions = [], ...spec }: TextSpec<Data>): Screen<Data> {
  const rows = lastOf<TextRow>()
  // A cursor stands before each line.
  const room = ({ body }: AppView<Data>) => body.columns - 4
  return listScreen<Data, TextRow>({
    ...spec,
    key: ({ key }) => key,
    markable: false,
    words: ({ line }) => plainText(line),
    sorts: [{ id: 'asReported', label: 'as reported', compare: null }],
    all: (view) =>
      rows([...parts(view), room(view)], () =>
        lines(view, room(view)).map((line, index) => ({ key: `#${index}`, line })),
      ),
    columns: () => [],
    line: ({ line }) => line,
    empty: () => empty,
    actions: () => actions,
  })
}

/** A screen that shows a document, with what can be done about it. */
export interface DocumentSpec<Data> extends Omit<TextSpec<Data>, 'lines'> {
  document(view: AppView<Data>): Document
}

/** A document as a list: it can be gone through and filtered, and only its visible lines are made. */
export function documentScreen<Data>({
  parts,
  document,
  empty,
  actions = [],
  ...spec
}: DocumentSpec<Data>): Screen<Data> {
  const rows = lastOf<{ readonly key: string; readonly line: () => Line }>()
  return listScreen({
    ...spec,
    key: ({ key }) => key,
    markable: false,
    words: ({ line }) => plainText(line()),
    sorts: [{ id: 'asReported', label: 'as reported', compare: null }],
    all: (view: AppView<Data>) => {
      // A cursor stands before each line.
      const page = { width: view.body.columns - 4, all: true, glyphs: view.look.glyphs }
      return rows([...parts(view), page.width], () =>
        documentLines(document(view), page).map((line, index) => ({ key: `#${index}`, line })),
      )
    },
    columns: () => [],
    line: ({ line }) => line(),
    empty: () => empty,
    actions: () => actions,
  })
}

export interface ListScreenProps<Data, Row> {
  readonly view: AppView<Data>
  readonly rows: Rows<Row>
  readonly columns: readonly Column<Row>[]
  readonly look: ListLook<Data, Row>
}

/** A whole screen: what is said first, the titles, the list, what is reported of the row under the cursor, notes, and the position. */
export function ListScreen<Data, Row>(props: ListScreenProps<Data, Row>): ReactElement {
  return <Lines lines={listScreenLines(props)} width={props.view.body.columns} />
}

/** The lines that `ListScreen` draws. */
export function listScreenLines<Data, Row>({ view, rows, columns, look }: ListScreenProps<Data, Row>): readonly Line[] {
  const { list } = view
  const { glyphs } = view.look
  const { columns: width, rows: height } = view.body
  const layout = tableLayout(columns, rows.rows, width - 3, glyphs)
  const titles: readonly Line[] = columns.length === 0 ? [] : [['   ', ...spansOf(layout.titles)]]
  const { key, index } = cursorOf(list, rows)
  const details = look.details?.((key === null ? undefined : rows.rows[index]) ?? null, view) ?? []
  const kept = look.detailRows?.(width) ?? details.length
  const below = [
    ...details.slice(0, kept),
    ...Array<Line>(Math.max(0, kept - details.length)).fill(''),
    ...(look.notes?.(view) ?? []),
    look.position?.(rows, view) ?? positionLine(rows, list, glyphs),
  ]
  // A long head gives way, so that the list can still be gone through.
  const headRoom = height - titles.length - below.length - Math.min(LEAST_ROWS, rows.rows.length)
  const above = [...(look.head?.(view) ?? []).slice(0, Math.max(1, headRoom)), ...titles]
  const shown = listLines(
    {
      rows,
      list,
      width,
      height: Math.max(1, height - above.length - below.length),
      empty: `   ${look.empty(view)}`,
      row: (row) => look.line?.(row, view) ?? layout.row(row),
    },
    glyphs,
  )
  return [...above, ...shown, ...below].slice(0, height)
}

/** Remembers the last answer: the same parts, by identity, give the same object. Make one for each list. */
export function lastOf<Row>(): (parts: readonly unknown[], make: () => readonly Row[]) => readonly Row[] {
  // A screen that is not shown must not keep an old assessment in memory.
  const weak = (part: unknown): unknown => (typeof part === 'object' && part !== null ? new WeakRef(part) : part)
  const isSame = (kept: unknown, part: unknown): boolean =>
    kept instanceof WeakRef ? part !== undefined && kept.deref() === part : kept === part
  let last: { readonly parts: readonly unknown[]; readonly rows: readonly Row[] } | null = null
  return (parts, make) => {
    if (last?.parts.every((kept, index) => isSame(kept, parts[index])) !== true) {
      last = { parts: parts.map(weak), rows: make() }
    }
    return last.rows
  }
}
