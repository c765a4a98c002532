import { errorText } from '../../../../lib/text/error-text.js'
import { leftToDo } from '../../../../recovery/history/left-to-do.js'
import { type EarlierRun, readRun } from '../../../../recovery/history/list-runs.js'
import { readHistory } from '../../../../recovery/history/read-history.js'
import type { ConsoleControl } from '../../../app/screen.js'
import type { ConsoleData } from '../../../model/console-data.js'
import type { ConsoleServices } from '../../../model/services.js'
import { newList } from '../../../state/list-state.js'
import { REPORT_SCREEN } from './runs.js'

/** Id of the screen with earlier elections. */
export const EARLIER_SCREEN = 'earlier'

type Control = ConsoleControl<ConsoleData>

/** Shows the elections that were made on this machine, by whichever program. */
export async function openEarlierRuns(
  control: Control,
  { reportsFolder, journals }: Pick<ConsoleServices, 'reportsFolder' | 'journals'>,
): Promise<void> {
  control.update((data) => ({ ...data, earlier: { kind: 'reading' } }), 'now')
  control.open(EARLIER_SCREEN)
  const earlier = await readHistory(reportsFolder, journals).then(
    (found) => ({ kind: 'read', ...found }) as const,
    (error: unknown) => ({ kind: 'failed', text: errorText(error) }) as const,
  )
  control.update((data) => ({ ...data, earlier }), 'now')
}

/** Opens the report of one of them, with the disks that are still to be saved after it. */
export async function openEarlierRun(
  control: Control,
  { recordPorts }: Pick<ConsoleServices, 'recordPorts'>,
  { path }: EarlierRun,
): Promise<void> {
  try {
    const run = await readRun(path)
    const { trouble, ...left } = await leftToDo(recordPorts, run, path)
    const openedRun = { ...run, saved: { path }, ...left }
    control.update((data) => ({ ...data, openedRun }), 'now')
    const params = { run: path }
    control.changeList(newList, { screen: REPORT_SCREEN, params })
    control.open(REPORT_SCREEN, params)
    if (trouble !== null) control.notice(trouble, 'warning')
  } catch (error) {
    control.notice(errorText(error), 'warning')
  }
}
