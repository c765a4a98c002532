import { partitionName, type TopicPartition } from '../../../kafka/cluster/snapshot.js'
import type { OfflinePartition } from '../../../recovery/watch/outage.js'
import { wholeNumber } from '../../../views/layout/amounts.js'
import type { ActionContext, ConsoleControl } from '../../app/screen.js'
import type { Action } from '../../engine/keys/registry.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { cursorOf, type ListState } from '../../state/list-state.js'
import type { ListRows, Rows } from '../../state/rows.js'
import { askWhetherGone, awaitedBy, goneText } from '../plan/draft/ask-whether-gone.js'
import { openPlan } from '../plan/draft/open-plan.js'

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

type Control = ConsoleControl<ConsoleData>

/** What `p` would plan, and how the plan is called; or why it does nothing. */
export type Selection<Row> =
  | { readonly kind: 'selected'; readonly title: string; readonly rows: readonly Row[] }
  | { readonly kind: 'refused'; readonly reason: string }

/**
 * What `p` plans: the marked rows that are in sight, else the row under the cursor. Marks that are not in the list (filtered away, or gone
 * elsewhere) are never planned, and the title says how many there are.
 */
export function selectionIn<Row>(rows: Rows<Row>, list: ListState, whole: string): Selection<Row> {
  const marked = markedIn(rows, list)
  const hidden = list.marks.size - marked.length
  if (marked.length > 0) {
    const title = `${wholeNumber(marked.length)} of ${wholeNumber(rows.total)} (marked in ${whole}${filterText(list)})${hiddenText(hidden)}`
    return { kind: 'selected', title, rows: marked }
  }
  if (hidden > 0) {
    return {
      kind: 'refused',
      reason: `${wholeNumber(hidden)} marked, but none in this list. Mark what you mean, or press u to remove all marks.`,
    }
  }
  const { key, index } = cursorOf(list, rows)
  const under = key === null ? undefined : rows.rows[index]
  if (under === undefined) return { kind: 'refused', reason: 'Move to a row first, or mark some.' }
  return { kind: 'selected', title: `1 of ${wholeNumber(rows.total)} (${key} in ${whole})`, rows: [under] }
}

/** What `P` plans: all of the list, as far as the filter shows it; marks do not matter. */
export function wholeOf<Row>(rows: Rows<Row>, list: ListState, whole: string): Selection<Row> {
  if (rows.length === 0) return { kind: 'refused', reason: 'There is nothing in this list to plan.' }
  if (list.filter.trim() === '') {
    return { kind: 'selected', title: `${whole}, ${wholeNumber(rows.length)}`, rows: rows.rows }
  }
  const title = `${wholeNumber(rows.length)} of ${wholeNumber(rows.total)} (${whole}${filterText(list)})`
  return { kind: 'selected', title, rows: rows.rows }
}

function filterText({ filter }: ListState): string {
  return filter.trim() === '' ? '' : `, filter ${filter.trim()}`
}

function hiddenText(hidden: number): string {
  return hidden === 0 ? '' : `; ${wholeNumber(hidden)} ${hidden === 1 ? 'mark' : 'marks'} hidden`
}

/** The marked rows that are in sight. */
function markedIn<Row>(rows: Rows<Row>, { marks }: ListState): readonly Row[] {
  return marks.size === 0 ? [] : rows.rows.filter((_, index) => marks.has(rows.keyAt(index)))
}

/**
 * Opens the plan of these. If any of them better waits for a broker, the operator first types that those brokers are gone: whichever way
 * such a partition gets into a plan. What was chosen by hand does not count: each of those was looked at by itself.
 */
export async function planPartitions(
  control: Control,
  services: ConsoleServices,
  title: string,
  partitions: readonly TopicPartition[],
): Promise<void> {
  const byRank = partitions.filter((one) => control.data.draft?.entries.has(partitionName(one)) !== true)
  const awaited = awaitedBy(byRank, control.data)
  const { brokers } = awaited
  if (brokers.length > 0 && !(await askWhetherGone(control, awaited))) return
  const gone = brokers.length === 0 ? '' : `; ${goneText(brokers)}`
  openPlan(control, services, { title: `${title}${gone}`, partitions: partitions.map(named), gone: brokers })
}

/** Group A alone, or with B. */
async function planGroups(control: Control, services: ConsoleServices, ids: readonly ('A' | 'B')[]): Promise<void> {
  const { outage } = control.data
  const groups = outage?.groups.filter(({ id }) => ids.some((wanted) => wanted === id)) ?? []
  const partitions = groups.flatMap((group) => group.partitions)
  if (partitions.length === 0) return
  const title = ids.length > 1 ? 'the ready and waiting partitions' : 'the ready partitions'
  await planPartitions(control, services, title, partitions)
}

function named({ topic, partition }: TopicPartition) {
  return { topic, partition }
}
