import type { Document } from '../../views/document.js'
import type { Column } from '../../views/layout/columns.js'
import { type Line, plainText, spansOf } from '../../views/layout/line.js'
import { documentLines } from '../../views/render.js'
import { CURSOR_COLUMNS } from '../components/list.js'
import { Panels } from '../components/panel.js'
import type { Action } from '../engine/keys/registry.js'
import { createRows, type RowKind, type Rows } from '../state/rows.js'
import { inListPanel, type ListLook, listPanels, wholeText } from './list-panels.js'
import type { ActionContext, AppView, Screen } from './screen.js'

export type { ListLook }

/** A screen that is one list: its rows, its columns, what is said around them, and what can be done. Pure. */
export interface ListSpec<Data, Row extends object> extends ListLook<Data, Row>, Omit<RowKind<Row>, 'words'> {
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
    actions: spec.actions?.((view) => rowsOf(inListPanel(view, spec))) ?? [],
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
    rows: (view) => rows(inListPanel(view, spec)),
    ...((spec.head ?? spec.details) && { whole: (view) => wholeText(view, rows(inListPanel(view, spec)), spec) }),
    render(view) {
      const inner = inListPanel(view, spec)
      return <Panels rows={listPanels({ view, title, rows: rows(inner), columns: columns(inner), look: spec })} />
    },
    actions,
  }
}

function wordsIn<Row>(row: Row, columns: readonly Column<Row>[]): string {
  return plainText(columns.flatMap(({ cell }) => [...spansOf(cell(row, null)), '  ']))
}

/** A screen that shows a document, with what can be done about it. */
export interface DocumentSpec<Data>
  extends Pick<Screen<Data>, 'id' | 'title' | 'actions'>,
    Pick<ListLook<Data, never>, 'heading' | 'head' | 'headTitle' | 'notes'> {
  /** What the document is made of: while these are the same, by identity, so is the document. */
  parts(view: AppView<Data>): readonly unknown[]
  document(view: AppView<Data>): Document
  readonly empty: string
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
      const page = { width: view.body.columns - CURSOR_COLUMNS, all: true, glyphs: view.look.glyphs }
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
