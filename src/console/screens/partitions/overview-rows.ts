import type { Alarm } from '../../../incident/detectors/alarm.js'
import type { ClusterSnapshot, PartitionState } from '../../../kafka/cluster/snapshot.js'
import type { Group, GroupId, OfflinePartition } from '../../../recovery/watch/outage.js'
import { lastOf } from '../../app/list-screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import { cursorOf, type ListState } from '../../state/list-state.js'
import type { Rows } from '../../state/rows.js'
import type { LedGroup } from '../listing/led-lists.js'
import type { ListScope, PartitionLists } from '../listing/partition-lists.js'
import { countsOf, onceFor } from './counts.js'

/** A row of the Partitions screen that the cursor may stand on. */
export type OverviewRow =
  | { readonly kind: 'alarm'; readonly alarm: Alarm }
  | { readonly kind: 'group'; readonly group: Group }
  /** Partitions that have a leader, and how many. */
  | { readonly kind: 'led'; readonly group: LedGroup; readonly partitions: number }

const ALARM = 'alarm '
const LED = 'led '

function alarmKey({ code, broker }: Alarm): string {
  return `${ALARM}${code} ${broker}`
}

/** Nothing is planned from an alarm but by its own steps, and nothing from what has a leader. */
export function isPlannable(key: string): boolean {
  return !key.startsWith(ALARM) && !key.startsWith(LED)
}

/**
 * The alarms, then the groups; none of these where nothing is offline. Then partitions under min ISR, if any are. A filter takes none of them away: it
 * says how many of each group pass, and looks through all other partitions, too.
 */
export function overviewRows(): (data: ConsoleData, list: Pick<ListState, 'filter'>) => Rows<OverviewRow> {
  const remembered = lastOf<OverviewRow>()
  const listOf = onceFor(listed)
  return ({ outage, watched: { snapshot } }, { filter }) => {
    const isFiltered = filter.trim() !== ''
    const make = (): OverviewRow[] => [
      ...(outage?.alarms ?? []).map((alarm) => ({ kind: 'alarm', alarm }) as const),
      ...(outage?.partitions.length ? outage.groups : []).map((group) => ({ kind: 'group', group }) as const),
      ...ledRows(outage === null ? null : snapshot, isFiltered),
    ]
    return listOf(remembered([outage, snapshot, isFiltered], make))
  }
}

function ledRows(snapshot: ClusterSnapshot | null, isFiltered: boolean): OverviewRow[] {
  if (snapshot === null) return []
  const { partitions, led, ledUnderMinIsr } = countsOf(snapshot)
  const others = isFiltered && partitions > 0
  return [
    ...(ledUnderMinIsr === 0 ? [] : [{ kind: 'led', group: 'underMinIsr', partitions: ledUnderMinIsr } as const]),
    ...(others ? [{ kind: 'led', group: 'others', partitions: led - ledUnderMinIsr } as const] : []),
  ]
}

function listed(rows: readonly OverviewRow[]): Rows<OverviewRow> {
  return {
    rows,
    length: rows.length,
    total: rows.length,
    sort: null,
    sorts: [],
    start: startIn(rows),
    keyAt(index) {
      const row = rows[index]
      if (row === undefined) throw new RangeError(`row ${index} of ${rows.length}`)
      if (row.kind === 'alarm') return alarmKey(row.alarm)
      return row.kind === 'led' ? `${LED}${row.group}` : row.group.id
    },
  }
}

/** On the gravest alarm, else on the first group that has any; not before anything was read of the logs. */
function startIn(rows: readonly OverviewRow[]): number | null {
  const filled = rows.findIndex((row) => row.kind !== 'group' || row.group.partitions.length > 0)
  const first = rows[filled]
  return first?.kind === 'group' && first.group.id === 'reading' ? null : Math.max(0, filled)
}

/** What the row under the cursor is: an alarm, a group, or nothing (the group is gone: nothing is chosen in its place). */
export function chosenRow(rows: Rows<OverviewRow>, list: ListState): OverviewRow | null {
  const { key, index } = cursorOf(list, rows)
  return key === null ? null : (rows.rows[index] ?? null)
}

/** What of a group passes the filter. */
export function passing(
  lists: PartitionLists,
  data: ConsoleData,
  group: GroupId,
  { filter }: Pick<ListState, 'filter'>,
): Rows<OfflinePartition> {
  const scope: ListScope = { group }
  return lists.rows(data, scope, { filter, sort: null })
}

/** What of the partitions that have a leader passes the filter. */
export function passingLed(
  lists: PartitionLists,
  data: ConsoleData,
  group: LedGroup,
  { filter }: Pick<ListState, 'filter'>,
): Rows<PartitionState> {
  return lists.led.rows(data, { group }, { filter, sort: null })
}
