import type { ReactElement } from 'react'
import type { Line } from '../../views/layout/line.js'
import type { ListScreenProps } from './list-panels.js'
import { ListScreen } from './list-screen.js'

interface SummaryProps<Data, Row> extends ListScreenProps<Data, Row> {
  readonly summary: { readonly title: string; readonly lines: readonly Line[] } | null
  readonly leastList: number
}

export function SummaryAndList<Data, Row>({ summary, look, ...list }: SummaryProps<Data, Row>): ReactElement {
  const head = { head: () => summary?.lines ?? [], headTitle: () => summary?.title ?? '' }
  return <ListScreen {...list} look={{ ...look, ...head }} />
}

export function ListPanel<Data, Row>(list: ListScreenProps<Data, Row> & { readonly height: number }): ReactElement {
  return <ListScreen {...list} />
}
