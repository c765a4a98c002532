import { partitionName } from '../../../kafka/cluster/snapshot.js'
import type { ConsoleControl } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ViewEntry } from '../../state/ui-state.js'

export const RECOVERY_SCREEN = 'recovery'

/** Its offline partitions, which have a cursor of their own beside that of the steps. */
export const OFFLINE_LIST: ViewEntry = { screen: 'recovery-offline', params: {} }

/** Opens the steps. Their key p is about the alarm of the partition named, else the gravest, else the last one. */
export function openRecovery(control: ConsoleControl<ConsoleData>, name: string | null = null): void {
  const alarms = control.data.outage?.alarms ?? []
  const alarm = alarms.find(({ partitions }) => partitions.some((one) => partitionName(one) === name)) ?? alarms[0]
  control.update((data) => ({ ...data, alarmOpened: alarm ?? data.alarmOpened }), 'now')
  control.open(RECOVERY_SCREEN)
}
