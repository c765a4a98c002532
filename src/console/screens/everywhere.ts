import type { ActionContext } from '../app/screen.js'
import type { Action } from '../engine/keys/registry.js'
import type { ConsoleData } from '../model/console-data.js'
import type { ConsoleServices } from '../model/services.js'
import { ACTIVITY_SCREEN } from './activity/activity-screen.js'
import { openCompare } from './compare/open-compare.js'
import { pathActions } from './dry-run-screen.js'
import { PARTITIONS_SCREEN } from './listing/open-partitions.js'
import { openRecovery, RECOVERY_SCREEN } from './listing/open-recovery.js'
import { PLAN_SCREEN } from './plan/draft/open-plan.js'
import { EARLIER_SCREEN, openEarlierRuns } from './plan/run/earlier-runs.js'
import { REPORT_SCREEN } from './plan/run/runs.js'
import { summaryAction } from './summary/summary-screen.js'

type Context = ActionContext<ConsoleData>

/** Where one looks for what was done before. */
const HISTORY_HINTED: ReadonlySet<string> = new Set([PLAN_SCREEN, REPORT_SCREEN, ACTIVITY_SCREEN])

/** What works on every screen of the console, beside the application's own keys. */
export function everywhereActions(services: ConsoleServices): Action<Context>[] {
  const { live, reportsFolder, journals } = services
  return [
    ...pathActions(services),
    summaryAction(services),
    {
      id: 'read',
      keys: ['ctrl+r'],
      label: 'read everything again',
      scope: 'global',
      run: ({ control }) => {
        control.notice('The program is reading everything again.', 'muted')
        return live.readNow()
      },
    },
    {
      id: 'recovery.open',
      keys: ['!'],
      label: 'Recovery: the steps',
      aliases: ['recovery', 'steps'],
      hint: ({ data }) =>
        (data.steps.assessment?.steps.length ?? 0) + (data.outage?.alarms.length ?? 0) > 0 ? 'Recovery' : '',
      hintOrder: 5,
      scope: 'global',
      enabled: ({ screen }) => screen.id !== RECOVERY_SCREEN,
      run: ({ control, row }) => openRecovery(control, row),
    },
    {
      id: 'earlier',
      keys: ['E'],
      label: 'earlier elections',
      aliases: ['history'],
      hint: ({ screen }) => (HISTORY_HINTED.has(screen.id) ? 'earlier elections' : ''),
      hintOrder: 110,
      scope: 'global',
      enabled: ({ screen }) => screen.id !== EARLIER_SCREEN,
      run: ({ control }) => openEarlierRuns(control, { reportsFolder, journals }),
    },
    {
      id: 'compare.named',
      keys: [],
      label: 'compare',
      aliases: ['elect'],
      argument: 'TOPIC-PARTITION',
      scope: 'global',
      run: ({ control, row, screen }, name) =>
        compareNamed(control, name, screen.id === PARTITIONS_SCREEN ? row : null),
    },
  ]
}

/** `:compare` as `:open plan`: asks for what was not named; the partition under the cursor stands in the line. */
async function compareNamed(control: Context['control'], given: string | null, under: string | null): Promise<void> {
  const name = given ?? (await control.ask({ label: 'Partition to compare (TOPIC-PARTITION):', initial: under ?? '' }))
  if (name !== null && name.trim() !== '') openCompare(control, name.trim(), name.trim() === under)
}
