import { textScreen } from '../../app/list-screen.js'
import type { AppView, Screen } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { PlanRow } from './draft/plan-rows.js'
import { rowDetails } from './draft/plan-rows.js'
import { PLANNED_SCREEN } from './plan-actions.js'

/** All that is said of one partition of the plan, in whole sentences. */
export function plannedScreen(
  rowNamed: (view: AppView<ConsoleData>, name: string) => PlanRow | undefined,
): Screen<ConsoleData> {
  const rowOf = (view: AppView<ConsoleData>) => rowNamed(view, view.view.params.partition ?? '')
  return textScreen<ConsoleData>({
    id: PLANNED_SCREEN,
    title: 'Planned partition',
    parts: (view) => [rowOf(view)],
    lines(view, width) {
      const row = rowOf(view)
      return row === undefined || row.kind === 'text' ? [] : rowDetails(row, width)
    },
    empty: 'this partition is not in the plan any more',
  })
}
