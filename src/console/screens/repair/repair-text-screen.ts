import { textScreen } from '../../app/list-screen.js'
import type { AppView, Screen } from '../../app/screen.js'
import { sentenceLines } from '../../engine/layout/sentence.js'
import type { ConsoleData } from '../../model/console-data.js'
import { repairRows } from './repair-rows.js'
import { REPAIR_TEXT_SCREEN, repairOf } from './repair-state.js'

/** All that is said of one row of a repair, line by line: every partition by its name. */
export function repairTextScreen(): Screen<ConsoleData> {
  return textScreen<ConsoleData>({
    id: REPAIR_TEXT_SCREEN,
    title: 'Details of a repair',
    parts: ({ data, view }) => [repairOf(data, view)?.repair, view.params.of],
    lines: (view, width) => rowIn(view)?.lines(width, true, view.data) ?? [],
    head: (view) => sentenceLines(titleOf(view), view.body.columns, 'title'),
    empty: 'not read yet',
  })
}

function rowIn({ data, view, look }: AppView<ConsoleData>) {
  const state = repairOf(data, view)
  return state === null ? undefined : repairRows(state, look.glyphs).find(({ key }) => key === view.params.of)
}

function titleOf(view: AppView<ConsoleData>): string {
  const row = rowIn(view)
  return row?.step?.title ?? TITLES[row?.key ?? ''] ?? ''
}

const TITLES: Readonly<Record<string, string>> = {
  known: 'What is known',
  cost: 'What a restart costs',
  return: 'The replicas',
}
