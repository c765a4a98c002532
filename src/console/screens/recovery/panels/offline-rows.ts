import type { Step } from '../../../../assessment/steps/step.js'
import { findPartition } from '../../../../kafka/cluster/partition-map.js'
import { partitionName } from '../../../../kafka/cluster/snapshot.js'
import type { OfflinePartition } from '../../../../recovery/watch/outage.js'
import { lastOf } from '../../../app/list-screen.js'
import type { ConsoleData } from '../../../model/console-data.js'
import { cursorOf, type ListState } from '../../../state/list-state.js'
import type { Rows } from '../../../state/rows.js'
import { listOf, topView, type UiState } from '../../../state/ui-state.js'
import { OFFLINE_LIST, RECOVERY_SCREEN } from '../../listing/open-recovery.js'

/** The offline partitions of one topic that need the same step. */
export interface OfflineRow {
  /** The first of them, which stands for the row. */
  readonly partition: OfflinePartition
  readonly count: number
  readonly need: Step | null
  readonly isAtRisk: boolean
}

const remembered = lastOf<OfflineRow>()

/** Those at risk first, then in the order of their steps. */
export function offlineRows(data: ConsoleData): Rows<OfflineRow> {
  const { outage, steps } = data
  const rows = remembered([outage?.partitions, outage?.alarms, steps.assessment], () => rowsOf(data))
  const keyAt = (index: number): string => {
    const row = rows[index]
    return row === undefined ? '' : partitionName(row.partition)
  }
  return { rows, length: rows.length, total: rows.length, sort: null, sorts: [], markable: false, keyAt }
}

function rowsOf({ outage, steps }: ConsoleData): OfflineRow[] {
  if (outage === null) return []
  const atRisk = new Set(
    outage.alarms.flatMap(({ partitions }) => partitions.map((named) => findPartition(outage.partitions, named))),
  )
  const rows: { -readonly [Key in keyof OfflineRow]: OfflineRow[Key] }[] = []
  // The partitions come by topic, so only the rows from this index on can be of the same one.
  let firstOfTopic = 0
  for (const partition of outage.partitions) {
    if (rows[firstOfTopic]?.partition.topic !== partition.topic) firstOfTopic = rows.length
    const need = steps.assessment?.verdicts.of(partition)?.step ?? null
    const isAtRisk = atRisk.has(partition)
    let at = firstOfTopic
    while (at < rows.length && (rows[at]?.need !== need || rows[at]?.isAtRisk !== isAtRisk)) at += 1
    const row = rows[at]
    if (row === undefined) rows.push({ partition, count: 1, need, isAtRisk })
    else row.count += 1
  }
  const path = steps.assessment?.steps ?? []
  const place = ({ need }: OfflineRow): number => (need === null ? path.length : path.indexOf(need))
  return rows.sort((a, b) => Number(b.isAtRisk) - Number(a.isAtRisk) || place(a) - place(b))
}

/** The panel's list. Its cursor is on the first row until it is moved, and again once its partition has a leader. */
export function offlineList(ui: UiState, rows: Rows<OfflineRow>): ListState {
  const list = listOf(ui, OFFLINE_LIST)
  return rows.length === 0 || cursorOf(list, rows).key !== null ? list : { ...list, cursor: rows.keyAt(0), index: 0 }
}

/** Whether the arrow keys and Enter act on the partitions, and not on the steps. */
export function hasOfflineFocus({ data, ui }: { readonly data: ConsoleData; readonly ui: UiState }): boolean {
  return (
    topView(ui).screen === RECOVERY_SCREEN && listOf(ui, OFFLINE_LIST).hasFocus === true && offlineRows(data).length > 0
  )
}

/** The row whose replicas are shown. Null: nothing is offline. */
export function selectedOffline({ data, ui }: { readonly data: ConsoleData; readonly ui: UiState }): OfflineRow | null {
  const rows = offlineRows(data)
  return rows.rows[cursorOf(offlineList(ui, rows), rows).index] ?? null
}
