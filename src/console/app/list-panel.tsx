import type { ReactElement } from 'react'
import type { Line } from '../../views/layout/line.js'
import { PANEL_EDGES, Panel, panelColumns, panelRows } from '../components/panel.js'
import { type ListScreenProps, listScreenLines } from './list-screen.js'

interface ListPanelProps<Data, Row> extends ListScreenProps<Data, Row> {
  readonly title: string
  /** Borders included. */
  readonly height: number
}

interface SummaryProps<Data, Row> extends Omit<ListPanelProps<Data, Row>, 'height'> {
  readonly summary: { readonly title: string; readonly lines: readonly Line[] } | null
  /** Rows that the list keeps, borders included. */
  readonly leastList: number
}

/** A summary panel above a list panel. On a small screen the summary gives way. */
export function SummaryAndList<Data, Row>({ summary, leastList, ...list }: SummaryProps<Data, Row>): ReactElement {
  const { columns, rows } = list.view.body
  const above = Math.min((summary?.lines.length ?? 0) + PANEL_EDGES, rows - leastList)
  const hasSummary = summary !== null && above > PANEL_EDGES
  return (
    <>
      {hasSummary && <Panel {...summary} width={columns} height={above} />}
      <ListPanel {...list} height={hasSummary ? rows - above : rows} />
    </>
  )
}

/** A list with the cursor in a panel across the screen. `columns` are made for `panelColumns` of that width. */
export function ListPanel<Data, Row>({ title, height, ...list }: ListPanelProps<Data, Row>): ReactElement {
  const { view } = list
  const width = view.body.columns
  const body = { columns: panelColumns(width), rows: panelRows(height) }
  const lines = listScreenLines({ ...list, view: { ...view, body } })
  return <Panel title={title} tone="key" lines={lines} width={width} height={height} />
}
