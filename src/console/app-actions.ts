import type { ActionContext } from './app/screen.js'
import type { Action } from './engine/keys/registry.js'
import type { Leaving } from './leaving.js'
import type { ConsoleData } from './model/console-data.js'
import type { ConsoleServices } from './model/services.js'
import { openSavedPlan } from './screens/plan/draft/open-saved-plan.js'
import { openRestore } from './screens/restore/restore-state.js'

/** What works on every screen of this console, beside what every console has. */
export function appActions(services: ConsoleServices, leaving: Leaving): readonly Action<ActionContext<ConsoleData>>[] {
  const action = (rest: Omit<Action<ActionContext<ConsoleData>>, 'scope'>): Action<ActionContext<ConsoleData>> => ({
    ...rest,
    scope: 'global',
  })
  return [
    action({
      id: 'run.stop',
      keys: ['ctrl+c'],
      label: 'stop the running step or command; an election finishes its batch first',
      enabled: ({ data }) => data.run !== null || data.stepRun?.state === 'running' || data.restore?.kind === 'running',
      run: ({ control }) => leaving.interrupt(control),
    }),
    action({
      id: 'plan.open',
      keys: [],
      label: 'open plan',
      argument: 'FILE',
      run: ({ control }, argument) => openSavedPlan(control, services, argument),
    }),
    action({
      id: 'restore.open',
      keys: ['R'],
      label: 'restore what was left re-ordered',
      enabled: ({ data }) => {
        if (data.run !== null) return 'a recovery is running'
        return data.unfinished.length > 0 || data.restore !== null || 'nothing to restore'
      },
      run: ({ control }) => openRestore(control, services),
    }),
  ]
}
