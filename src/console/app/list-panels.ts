import { type Contents, documentOf } from '../../views/document.js'
import { type Column, tableLayout } from '../../views/layout/columns.js'
import { type Line, spansOf } from '../../views/layout/line.js'
import { documentLines } from '../../views/render.js'
import { CURSOR_COLUMNS, listLines, listPosition } from '../components/list.js'
import { PANEL_EDGES, type PanelProps, panelColumns, panelRows } from '../components/panel.js'
import { moreLine } from '../components/section.js'
import { cursorOf } from '../state/list-state.js'
import type { Rows } from '../state/rows.js'
import { askingIn } from '../state/ui-state.js'
import type { AppView } from './screen.js'

/** What the panels of a list show. In each `view`, `body.columns` is the room inside the panel concerned. */
export interface ListLook<Data, Row> {
  /** The title of the list panel. Absent: the screen's title. */
  heading?(view: AppView<Data>): Line
  /** A row that is a line of text. Null: its cells show. */
  line?(row: Row, view: AppView<Data>): Line | null
  /** Shown where there are no rows. */
  empty(view: AppView<Data>): string
  /** The summary panel above the list. A small screen hides its end, so put the gravest fact first. */
  head?(view: AppView<Data>): Contents
  /** Absent: "Summary". */
  headTitle?(view: AppView<Data>): Line
  /** The details panel, about the row under the cursor. Null: the cursor is on none. */
  details?(row: Row | null, view: AppView<Data>): Contents
  /** Stands above the details, if the list leaves enough rows. */
  picture?(row: Row, view: AppView<Data>): Contents
  /** Absent: "Details". */
  detailsTitle?(row: Row | null, view: AppView<Data>): Line
  /** Rows kept for the details of any row, so that a long list does not change its height under the cursor. */
  detailRows?(width: number): number
  /** On a wide terminal the details stand beside the list. */
  readonly detailsBeside?: boolean
  /** At the bottom of the list panel, such as a legend. */
  notes?(view: AppView<Data>): Contents
  /** In the list's bottom border. Absent: the position among all rows. */
  position?(rows: Rows<Row>, view: AppView<Data>): Line
}

interface ShownList<Data, Row> {
  readonly view: AppView<Data>
  readonly title: string
  readonly rows: Rows<Row>
  readonly columns: readonly Column<Row>[]
  readonly look: ListLook<Data, Row>
}

/** Rows that a list keeps, whatever the other panels want. */
const LEAST_ROWS = 3
/** Rows that the details gain for a picture, and rows that a list keeps before they do. */
const [PICTURE_ROWS, ROOMY_ROWS] = [4, 5]
/** Columns from which details may stand beside the list. */
const WIDE = 120

type Lazy = readonly (() => Line)[]

function besideWidth({ columns }: AppView<unknown>['body'], { detailsBeside }: { readonly detailsBeside?: boolean }) {
  return detailsBeside === true && columns >= WIDE ? Math.min(70, Math.floor(columns * 0.38)) : 0
}

function inPanel<Data>(view: AppView<Data>, width: number): AppView<Data> {
  return { ...view, body: { ...view.body, columns: panelColumns(width) } }
}

/** The view with the columns that the list panel has inside. */
export function inListPanel<Data>(view: AppView<Data>, look: { readonly detailsBeside?: boolean }): AppView<Data> {
  return inPanel(view, view.body.columns - besideWidth(view.body, look))
}

function linesOf<Data>(contents: Contents | undefined, { body, look }: AppView<Data>): Lazy {
  return documentLines(documentOf(contents ?? []), { width: body.columns, all: true, glyphs: look.glyphs })
}

function rowUnderCursor<Data, Row>({ list }: AppView<Data>, rows: Rows<Row>): Row | null {
  const { key, index } = cursorOf(list, rows)
  return (key === null ? undefined : rows.rows[index]) ?? null
}

/** The summary and the details, unshortened. */
export function wholeText<Data, Row>(view: AppView<Data>, rows: Rows<Row>, look: ListLook<Data, Row>): Line[] {
  const inner = inPanel(view, view.body.columns)
  const [head, details] = [look.head?.(inner) ?? [], look.details?.(rowUnderCursor(view, rows), inner) ?? []]
  return linesOf([...head, ...(head.length > 0 ? [''] : []), ...details], inner).map((make) => make())
}

/**
 * The summary, the list and the details. On a small screen the list keeps three rows and its notes, and the summary and the details
 * share the rest evenly. On a large one the details get the rows that a short list leaves.
 */
export function listPanels<Data, Row>(props: ShownList<Data, Row>): PanelProps[][] {
  const { view, rows, columns, look } = props
  const { glyphs } = view.look
  const { columns: width, rows: height } = view.body
  const side = besideWidth(view.body, look)
  const [inHead, inList, inDetails] = [inPanel(view, width), inListPanel(view, look), inPanel(view, side || width)]
  const row = rowUnderCursor(view, rows)
  const head = linesOf(look.head?.(inHead), inHead)
  const details = linesOf(look.details?.(row, inDetails), inDetails)
  const notes = linesOf(look.notes?.(inList), inList)
  const layout = tableLayout(columns, rows.rows, inList.body.columns - CURSOR_COLUMNS, glyphs)
  const empty = rows.length === 0 ? linesOf([{ sentence: look.empty(inList) }], inList) : []
  const titles: Line[] =
    columns.length === 0 || rows.length === 0 ? [] : [[' '.repeat(CURSOR_COLUMNS), ...spansOf(layout.titles)]]

  const boxed = (lines: number): number => (lines === 0 ? 0 : lines + PANEL_EDGES)
  const shownOrNot = (rowsLeft: number): number => (rowsLeft > PANEL_EDGES ? rowsLeft : 0)
  const listOf = (length: number): number => boxed(titles.length + Math.max(1, empty.length, length) + notes.length)
  const spare = Math.max(0, height - listOf(Math.min(LEAST_ROWS, rows.total)))
  const kept = side > 0 || rows.length === 0 ? 0 : (look.detailRows?.(inDetails.body.columns) ?? 0)
  const wanted = side > 0 ? 0 : boxed(kept || details.length)
  // A single line of each panel would finish no sentence, so a long summary gets the rows of both.
  const share = spare <= 2 * boxed(1) && boxed(head.length) > spare ? spare : Math.ceil(spare / 2)
  const above = shownOrNot(Math.min(boxed(head.length), Math.max(spare - wanted, share)))
  const leftByList = height - above - listOf(rows.total)
  const isPictured = look.picture !== undefined && height - above - listOf(ROOMY_ROWS) >= wanted + PICTURE_ROWS
  const least = isPictured ? wanted + PICTURE_ROWS : Math.min(wanted, spare - above)
  const below = wanted === 0 ? 0 : shownOrNot(Math.max(least, leftByList))
  const middle = height - above - below
  // The picture matters more than the end of a long text, which is one key away.
  const unused = panelRows(below) - (isPictured ? 1 : Math.max(kept, details.length))
  const picture = row !== null && unused > 0 ? linesOf(look.picture?.(row, inDetails), inDetails) : []

  const listRows = Math.max(1, panelRows(middle) - titles.length - notes.length)
  const shown = listLines(
    {
      rows,
      list: view.list,
      width: inList.body.columns,
      height: listRows,
      empty: '',
      row: (one) => look.line?.(one, inList) ?? layout.row(one),
    },
    glyphs,
  )
  const list: PanelProps = {
    title: look.heading?.(inList) ?? props.title,
    tone: 'key',
    lines: [...titles, ...shown.map((line, index) => empty[index]?.() ?? line), ...notes.map((make) => make())],
    footer: look.position?.(rows, inList) ?? (rows.total === 0 ? '' : listPosition(rows, view.list, glyphs)),
    width: width - side,
    height: middle,
  }
  const text = (title: Line, lines: Lazy, columnsOf: number, rowsOf: number): PanelProps => {
    const hidden = lines.length - panelRows(rowsOf)
    return {
      title,
      lines: lines.slice(0, panelRows(rowsOf)).map((make) => make()),
      footer: hidden > 0 ? moreLine(hidden, askingIn(view.ui) !== null) : '',
      width: columnsOf,
      height: rowsOf,
    }
  }
  const detailsTitle = look.detailsTitle?.(row, inDetails) ?? 'Details'
  return [
    above > 0 ? [text(look.headTitle?.(inHead) ?? 'Summary', head, width, above)] : [],
    side > 0 ? [list, text(detailsTitle, details, side, middle)] : [list],
    below > 0 ? [text(detailsTitle, picture.length <= unused ? [...picture, ...details] : details, width, below)] : [],
  ].filter((panels) => panels.length > 0)
}
