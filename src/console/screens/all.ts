import type { AppView, Screen } from '../app/screen.js'
import type { ConsoleData } from '../model/console-data.js'
import type { ConsoleServices } from '../model/services.js'
import { listOf } from '../state/ui-state.js'
import { activityScreen } from './activity/activity-screen.js'
import { brokersScreen } from './cluster/brokers-screen.js'
import { logDirsScreen } from './cluster/log-dirs-screen.js'
import { compareScreen } from './compare/compare-screen.js'
import { recordsScreen } from './compare/records-screen.js'
import { dryRunScreens } from './dry-run-screen.js'
import { RECOVERY_SCREEN } from './listing/open-recovery.js'
import { partitionScreens } from './partitions/partitions-screen.js'
import { consumersScreen } from './plan/consumers-screen.js'
import { earlierScreen } from './plan/earlier-screen.js'
import { planScreens } from './plan/plan-screen.js'
import { reportScreen } from './plan/report-screen.js'
import { recoveryScreen } from './recovery/recovery-screen.js'
import { restoreScreen } from './restore/restore-screen.js'
import { savedScreen } from './saved/folders-screen.js'
import { savedPartitionsScreen } from './saved/partitions-screen.js'
import { savedRecordsScreen } from './saved/records-screen.js'
import { summaryScreen } from './summary/summary-screen.js'
import { TABS } from './tabs.js'

export const FIRST_SCREEN = RECOVERY_SCREEN

/** Every screen of the console; those among TABS get their digit. */
export function createScreens(services: ConsoleServices): Screen<ConsoleData>[] {
  const byId = new Map<string, Screen<ConsoleData>>()
  const rowsBelow = (view: AppView<ConsoleData>) => {
    const below = view.ui.stack.at(-2)
    const screen = below === undefined ? undefined : byId.get(below.screen)
    return below === undefined ? null : (screen?.rows?.({ ...view, view: below, list: listOf(view.ui, below) }) ?? null)
  }
  const screens: readonly Screen<ConsoleData>[] = [
    recoveryScreen(services),
    ...dryRunScreens(services),
    ...partitionScreens(services),
    compareScreen(services, rowsBelow),
    recordsScreen(),

    logDirsScreen(),
    brokersScreen(),
    ...planScreens(services),
    consumersScreen(),
    reportScreen(services),
    earlierScreen(services),
    restoreScreen(services),
    activityScreen(),
    savedScreen(services),
    savedPartitionsScreen(services),
    savedRecordsScreen(),
    summaryScreen(),
  ]
  return screens.map((screen) => {
    const tab = TABS.find((one) => one.screen === screen.id)
    const whole = tab === undefined ? screen : { ...screen, tab: { digit: tab.digit } }
    byId.set(whole.id, whole)
    return whole
  })
}
