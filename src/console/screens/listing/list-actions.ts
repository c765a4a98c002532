import type { OfflinePartition } from '../../../recovery/watch/outage.js'
import type { ActionContext } from '../../app/screen.js'
import type { Action } from '../../engine/keys/registry.js'
import { wholeNumber } from '../../engine/layout/amounts.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import type { ListState } from '../../state/list-state.js'
import type { ListRows, Rows } from '../../state/rows.js'
import { planGroups, planPartitions, type Selection, selectionIn, wholeOf } from './planning.js'

type Context = ActionContext<ConsoleData>

/** What `p` and `P` of a list need to know. */
interface PlannedList<Row> {
  rows(context: Context): Rows<Row>
  /** "group B, topic orders" */
  whole(context: Context): string
  partitionsOf(row: Row): readonly OfflinePartition[]
  /** The plan's title, from how the rows are called and what they hold. */
  title(rows: string, partitions: number): string
  /** What one row is: "this partition", "this topic". */
  readonly one: string
}

/** `p`: the marked rows, else the row under the cursor. `P`: all that the list shows. Both say how many before they are pressed. */
export function listPlanActions<Row extends object>(
  screen: string,
  services: ConsoleServices,
  { rows, whole, partitionsOf, title, one }: PlannedList<Row>,
): Action<Context>[] {
  const plan = ({ control }: Context, selection: Selection<Row>) => {
    if (selection.kind === 'refused') return control.notice(selection.reason, 'warning')
    const partitions = selection.rows.flatMap(partitionsOf)
    return planPartitions(control, services, title(selection.title, partitions.length), partitions)
  }
  const any = (context: Context) => rows(context).total > 0 || 'There is nothing in this list to plan.'
  const marked = createMarkedCount()
  return [
    {
      id: `${screen}.plan`,
      keys: ['p'],
      label: `plan the marked ones, else ${one}`,
      changes: true,
      hint: (context) => {
        const number = marked(rows(context), context.list)
        return number > 0 ? `plan ${wholeNumber(number)} marked` : context.row === null ? '' : 'plan this one'
      },
      hintOrder: 20,
      scope: screen,
      enabled: any,
      run: (context) => plan(context, selectionIn(rows(context), context.list, whole(context))),
    },
    {
      id: `${screen}.planAll`,
      keys: ['P'],
      label: 'plan all of the list, as far as the filter shows it',
      changes: true,
      hint: (context) => {
        const { length, total } = rows(context)
        return length === 0 ? '' : `plan all ${wholeNumber(length)}${length === total ? '' : ' shown'}`
      },
      hintOrder: 21,
      scope: screen,
      enabled: any,
      run: (context) => plan(context, wholeOf(rows(context), context.list, whole(context))),
    },
  ]
}

/** How many marked rows are in sight; remembered, the bottom line asks with each frame. */
function createMarkedCount(): (rows: ListRows, list: ListState) => number {
  let last: { readonly rows: ListRows; readonly marks: ReadonlySet<string>; readonly count: number } | null = null
  return (rows, { marks }) => {
    if (marks.size === 0) return 0
    if (last === null || last.rows !== rows || last.marks !== marks) {
      let count = 0
      for (let index = 0; index < rows.length; index += 1) if (marks.has(rows.keyAt(index))) count += 1
      last = { rows, marks, count }
    }
    return last.count
  }
}

/** What every list of groups or partitions offers: the plans of whole groups. */
export function groupPlanActions(screen: string, services: ConsoleServices): Action<Context>[] {
  return [
    {
      id: `${screen}.planA`,
      keys: ['a'],
      label: 'plan the ready partitions',
      aliases: ['plan group A'],
      changes: true,
      hint: ({ data }) => `plan ${wholeNumber(sizeOf(data, ['A']))} ready`,
      hintOrder: 22,
      scope: screen,
      enabled: ({ data }) => has(data, ['A']) || 'no partition is ready to elect',
      run: ({ control }) => planGroups(control, services, ['A']),
    },
    {
      id: `${screen}.planAB`,
      keys: ['b'],
      label: 'plan the ready and waiting partitions, if the missing brokers will not return',
      changes: true,
      scope: screen,
      enabled: ({ data }) => has(data, ['A', 'B']) || 'no partition is ready or waiting',
      run: ({ control }) => planGroups(control, services, ['A', 'B']),
    },
  ]
}

function has(data: ConsoleData, ids: readonly string[]): boolean {
  return sizeOf(data, ids) > 0
}

function sizeOf({ outage }: ConsoleData, ids: readonly string[]): number {
  const groups = outage?.groups.filter(({ id }) => ids.includes(id)) ?? []
  return groups.reduce((sum, { partitions }) => sum + partitions.length, 0)
}
