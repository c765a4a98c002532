import type { GroupId, OfflinePartition } from '../../../recovery/watch/outage.js'
import { wholeNumber } from '../../../views/layout/amounts.js'
import { noMatchText } from '../../app/no-match.js'
import type { ActionContext, ConsoleControl, Screen } from '../../app/screen.js'
import { body } from '../../components/body.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { LED_GROUPS, type LedGroup, ledParams } from '../listing/led-lists.js'
import { groupPlanActions, planPartitions, type Selection, wholeOf } from '../listing/list-actions.js'
import { openRecovery } from '../listing/open-recovery.js'
import { type PartitionLists, scopeParams } from '../listing/partition-lists.js'
import { groupName } from '../plan/draft/group-words.js'
import { LED_SCREEN, LED_TOPICS_SCREEN } from './led-screens.js'
import { overviewLines } from './overview-lines.js'
import { chosenRow, isPlannable, type OverviewRow, overviewRows, passing, passingLed } from './overview-rows.js'

type Context = ActionContext<ConsoleData>

const OVERVIEW_SCREEN = 'partitions'
export const GROUP_SCREEN = 'group'
export const TOPICS_SCREEN = 'topics'

/** The Partitions screen. Its rows are the alarms and the groups; what the filter shows is counted group by group. */
export function overviewScreen(services: ConsoleServices, lists: PartitionLists): Screen<ConsoleData> {
  const rowsOf = overviewRows()
  const chosen = ({ data, list }: Context): OverviewRow | null => chosenRow(rowsOf(data, list), list)
  const onGroup = (context: Context) => {
    const kind = chosen(context)?.kind
    return (
      kind === 'group' ||
      (kind === 'led' ? 'these partitions have a leader, and need no election' : whyNoGroup(context))
    )
  }
  return {
    id: OVERVIEW_SCREEN,
    title: 'Partitions',
    rows: ({ data, list }) => rowsOf(data, list),
    filtered: ({ data, list }) => {
      const all = data.watched.snapshot?.partitions.length ?? 0
      // Asked for with each frame: nothing is gone through without a filter.
      if (list.filter.trim() === '') return { length: all, total: all }
      const found = [
        ...(data.outage?.groups ?? []).map(({ id }) => passing(lists, data, id, list)),
        ...LED_GROUPS.map((group) => passingLed(lists, data, group, list)),
      ]
      const sum = (of: (one: (typeof found)[number]) => number) => found.reduce((all, one) => all + of(one), 0)
      return { length: sum(({ length }) => length), total: sum(({ total }) => total) }
    },
    mayMark: isPlannable,
    render: (view) => body(overviewLines(view, rowsOf(view.data, view.list), lists), view.body),
    actions: [
      {
        id: 'partitions.open',
        keys: ['enter', 'right'],
        label: 'open the group, or the steps of the alarm',
        hint: 'open',
        hintOrder: 10,
        scope: OVERVIEW_SCREEN,
        enabled: (context) => chosen(context) !== null || whyNoGroup(context),
        run: (context) => {
          const row = chosen(context)
          if (row?.kind === 'alarm') return openRecovery(context.control, row.alarm)
          if (row === null) return
          const { length, total } =
            row.kind === 'led'
              ? passingLed(lists, context.data, row.group, context.list)
              : passing(lists, context.data, row.group.id, context.list)
          if (length > 0 || total === 0) {
            if (row.kind === 'led') return openLed(context, row.group)
            return openGroup(context.control, row.group.id, context.list.filter)
          }
          const name = row.kind === 'led' ? 'these' : groupName(row.group.id)
          const text = `Nothing in ${name} (${wholeNumber(total)}) matches "${context.list.filter.trim()}". esc clears the filter.`
          context.control.notice(text, 'warning')
        },
      },
      {
        id: 'partitions.plan',
        keys: ['p'],
        label: 'plan the marked groups, else this group, as far as the filter shows them',
        changes: true,
        hint: (context) => countedHint('plan', overviewSelection(context, lists, chosen(context))),
        hintOrder: 20,
        scope: OVERVIEW_SCREEN,
        enabled: (context) => context.list.marks.size > 0 || onGroup(context),
        run: (context) => planned(context, services, overviewSelection(context, lists, chosen(context))),
      },
      {
        id: 'partitions.planGroup',
        keys: ['P'],
        label: 'plan this group, whatever is marked, as far as the filter shows it',
        changes: true,
        // Without marks p is the same.
        hint: (context) =>
          context.list.marks.size === 0
            ? ''
            : countedHint('plan group,', groupSelection(context, lists, chosen(context))),
        hintOrder: 21,
        scope: OVERVIEW_SCREEN,
        enabled: onGroup,
        run: (context) => planned(context, services, groupSelection(context, lists, chosen(context))),
      },
      ...groupPlanActions(OVERVIEW_SCREEN, services),
      {
        id: 'partitions.topics',
        keys: ['t'],
        label: 'this group by topic',
        scope: OVERVIEW_SCREEN,
        enabled: (context) => chosen(context)?.kind === 'led' || onGroup(context),
        run: (context) => {
          const row = chosen(context)
          if (row?.kind === 'led') context.control.open(LED_TOPICS_SCREEN, ledParams({ group: row.group }))
          if (row?.kind === 'group') context.control.open(TOPICS_SCREEN, scopeParamsOfTopics(row.group.id))
        },
      },
      {
        id: 'partitions.all',
        keys: ['o'],
        label: 'all offline partitions in one list',
        scope: OVERVIEW_SCREEN,
        enabled: ({ data }) => data.outage?.partitions.length !== 0 || 'nothing is offline',
        run: (context) => {
          const none = noMatchText(context)
          if (none === null) openGroup(context.control, 'all', context.list.filter)
          else context.control.notice(`${none} esc clears the filter.`, 'warning')
        },
      },
    ],
  }
}

/** Partitions that have a leader, with the filter that was set here. */
function openLed({ control, list }: Context, group: LedGroup): void {
  control.open(LED_SCREEN, ledParams({ group }))
  if (list.filter !== '') control.changeList((own) => ({ ...own, filter: list.filter }))
}

/** Why no group is under the cursor; false: nothing was read yet, and the key has no meaning. */
function whyNoGroup({ data: { outage } }: Context): false | string {
  if (outage === null) return false
  return outage.partitions.length === 0 ? 'nothing is offline' : 'move to a group first'
}

/** The group as a list of its own, with the filter that was set here. */
function openGroup(control: ConsoleControl<ConsoleData>, group: GroupId | 'all', filter: string): void {
  control.open(GROUP_SCREEN, scopeParams({ group }))
  if (filter !== '') control.changeList((list) => ({ ...list, filter }))
}

/** Topics are marked by their names: those marks are no partitions. */
export function scopeParamsOfTopics(group: GroupId | 'all'): Readonly<Record<string, string>> {
  return { group }
}

async function planned(
  { control }: Context,
  services: ConsoleServices,
  selection: Selection<OfflinePartition> | null,
): Promise<void> {
  if (selection === null) return
  if (selection.kind === 'refused') control.notice(selection.reason, 'warning')
  else await planPartitions(control, services, selection.title, selection.rows)
}

/** "plan all 9"; nothing where there is nothing to plan. */
function countedHint(verb: string, selection: Selection<OfflinePartition> | null): string {
  return selection === null || selection.kind === 'refused' ? '' : `${verb} all ${wholeNumber(selection.rows.length)}`
}

/** The group under the cursor, as far as the filter shows it. */
function groupSelection(
  { data, list }: Context,
  lists: PartitionLists,
  row: OverviewRow | null,
): Selection<OfflinePartition> | null {
  if (row?.kind !== 'group') return null
  return wholeOf(passing(lists, data, row.group.id, list), list, groupName(row.group.id))
}

/** The marked groups as far as the filter shows them, else the group under the cursor. */
function overviewSelection(
  context: Context,
  lists: PartitionLists,
  row: OverviewRow | null,
): Selection<OfflinePartition> | null {
  const { data, list } = context
  const marked = data.outage?.groups.filter(({ id }) => list.marks.has(id)) ?? []
  if (marked.length === 0 && list.marks.size > 0) {
    const many = wholeNumber(list.marks.size)
    const reason = `${many} marked, and no group among them. Mark what you mean, or press u to remove all marks.`
    return { kind: 'refused', reason }
  }
  if (marked.length === 0) return groupSelection(context, lists, row)
  const rows = marked.map(({ id }) => passing(lists, data, id, list))
  const partitions = rows.flatMap((one) => one.rows)
  if (partitions.length === 0) return { kind: 'refused', reason: 'There is nothing in the marked groups to plan.' }
  const total = rows.reduce((sum, one) => sum + one.total, 0)
  const filter = list.filter.trim() === '' ? '' : `, filter ${list.filter.trim()}`
  const names = marked.map(({ id }) => groupName(id)).join(', ')
  const title = `${wholeNumber(partitions.length)} of ${wholeNumber(total)} (marked: ${names}${filter})`
  return { kind: 'selected', title, rows: partitions }
}
