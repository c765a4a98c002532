import type { Alarm } from '../../../incident/detectors/alarm.js'
import type { ConsoleControl } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'

export const RECOVERY_SCREEN = 'recovery'

/** Opens the steps. `alarm`: the one that the keys p and r are about; absent: the gravest, else the last one. */
export function openRecovery(control: ConsoleControl<ConsoleData>, alarm?: Alarm): void {
  control.update((data) => ({ ...data, alarmOpened: alarm ?? data.outage?.alarms[0] ?? data.alarmOpened }), 'now')
  control.open(RECOVERY_SCREEN)
}
