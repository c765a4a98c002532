import type { ReactElement } from 'react'
import { Panel, panelColumns, panelRows } from '../components/panel.js'
import { type ListScreenProps, listScreenLines } from './list-screen.js'

interface ListPanelProps<Data, Row> extends ListScreenProps<Data, Row> {
  readonly title: string
  /** Borders included. */
  readonly height: number
}

/** A list with the cursor in a panel across the screen. `columns` are made for `panelColumns` of that width. */
export function ListPanel<Data, Row>({ title, height, ...list }: ListPanelProps<Data, Row>): ReactElement {
  const { view } = list
  const width = view.body.columns
  const body = { columns: panelColumns(width), rows: panelRows(height) }
  const lines = listScreenLines({ ...list, view: { ...view, body } })
  return <Panel title={title} tone="key" lines={lines} width={width} height={height} />
}
