import { partitionName, type TopicPartition } from '../../../kafka/cluster/snapshot.js'
import { count, counted } from '../../../lib/text/wording.js'
import type { GroupId, OfflinePartition } from '../../../recovery/watch/outage.js'
import { lastOf } from '../../app/list-screen.js'
import type { ActionContext, ConsoleControl } from '../../app/screen.js'
import type { Action } from '../../engine/keys/registry.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { cursorOf, type ListState } from '../../state/list-state.js'
import type { Rows } from '../../state/rows.js'
import { askWhetherGone, awaitedBy, goneText } from '../plan/draft/ask-whether-gone.js'
import { openPlan } from '../plan/draft/open-plan.js'

type Context = ActionContext<ConsoleData>

/** What `p` and `P` of a list need to know. */
interface PlannedList<Row> {
  rows(context: Context): Rows<Row>
  /** "partitions of topic orders" */
  whole(context: Context): string
  /** Its offline partitions. A row without any is never planned or counted. */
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
  const isOffline = (row: Row): boolean => partitionsOf(row).length > 0
  const plan = ({ control }: Context, selection: Selection<Row>) => {
    if (selection.kind === 'refused') return control.notice(selection.reason, 'warning')
    const partitions = selection.rows.flatMap(partitionsOf)
    if (partitions.length === 0) return control.notice('A partition that has a leader needs no election.', 'warning')
    return planPartitions(control, services, title(selection.title, partitions.length), partitions)
  }
  // The bottom line asks for its counts with each frame.
  const [offline, marked] = [lastOf<Row>(), lastOf<Row>()]
  const offlineIn = (context: Context) => offline([rows(context)], () => rows(context).rows.filter(isOffline))
  const any = ({ data }: Context) => (data.outage?.partitions.length ?? 0) > 0 || 'nothing is offline'
  return [
    {
      id: `${screen}.plan`,
      keys: ['p'],
      label: `plan the marked ones, else ${one}`,
      changes: true,
      hint(context) {
        const { list, row } = context
        const { length } = marked([rows(context), list.marks], () => markedIn(rows(context), list).filter(isOffline))
        return length > 0 ? `plan ${count(length)} marked` : row === null ? '' : 'plan this one'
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
      hint(context) {
        const { length } = offlineIn(context)
        return length === 0 ? '' : `plan all ${count(length)}${context.list.filter === '' ? '' : ' shown'}`
      },
      hintOrder: 21,
      scope: screen,
      enabled: any,
      run(context) {
        const shown = offlineIn(context)
        return plan(
          context,
          wholeOf({ ...rows(context), rows: shown, length: shown.length }, context.list, whole(context)),
        )
      },
    },
  ]
}

/** `a` and `b`, which plan by verdict in the whole cluster. */
export function groupPlanActions(screen: string, services: ConsoleServices): Action<Context>[] {
  return [
    {
      id: `${screen}.planA`,
      keys: ['a'],
      label: 'plan the ready partitions',
      changes: true,
      hint: ({ data }) => `plan ${count(sizeOf(data, ['A']))} ready`,
      hintOrder: 22,
      scope: screen,
      enabled: ({ data }) => sizeOf(data, ['A']) > 0 || 'no partition is ready to elect',
      run: ({ control }) => planGroups(control, services, ['A']),
    },
    {
      id: `${screen}.planAB`,
      keys: ['b'],
      label: 'plan the ready and waiting partitions, if the missing brokers will not return',
      changes: true,
      scope: screen,
      enabled: ({ data }) => sizeOf(data, ['A', 'B']) > 0 || 'no partition is ready or waiting',
      run: ({ control }) => planGroups(control, services, ['A', 'B']),
    },
  ]
}

function sizeOf({ outage }: ConsoleData, ids: readonly GroupId[]): number {
  return outage?.groups.reduce((sum, { id, partitions }) => sum + (ids.includes(id) ? partitions.length : 0), 0) ?? 0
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
    const title = `${count(marked.length)} of ${count(rows.total)} (marked in ${whole}${filterText(list)})${hiddenText(hidden)}`
    return { kind: 'selected', title, rows: marked }
  }
  if (hidden > 0) {
    return {
      kind: 'refused',
      reason: `None of the ${counted(hidden, 'marked row')} is in this list. Mark what you mean, or press u to remove all marks.`,
    }
  }
  const { key, index } = cursorOf(list, rows)
  const under = key === null ? undefined : rows.rows[index]
  if (under === undefined) return { kind: 'refused', reason: 'Move to a row first, or mark some.' }
  return { kind: 'selected', title: `1 of ${count(rows.total)} (${key} in ${whole})`, rows: [under] }
}

/** What `P` plans: all of the list, as far as the filter shows it; marks do not matter. */
export function wholeOf<Row>(rows: Rows<Row>, list: ListState, whole: string): Selection<Row> {
  if (rows.length === 0) return { kind: 'refused', reason: 'There is nothing in this list to plan.' }
  if (list.filter.trim() === '') {
    return { kind: 'selected', title: `${whole}, ${count(rows.length)}`, rows: rows.rows }
  }
  const title = `${count(rows.length)} of ${count(rows.total)} (${whole}${filterText(list)})`
  return { kind: 'selected', title, rows: rows.rows }
}

function filterText({ filter }: ListState): string {
  return filter.trim() === '' ? '' : `, filter ${filter.trim()}`
}

function hiddenText(hidden: number): string {
  return hidden === 0 ? '' : `; ${count(hidden)} ${hidden === 1 ? 'mark' : 'marks'} hidden`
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
