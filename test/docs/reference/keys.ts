import { globalActions } from '../../../src/console/app/global-actions.js'
import { listActions } from '../../../src/console/app/list-actions.js'
import { appActions } from '../../../src/console/app-actions.js'
import { createRegistry, keyLabel } from '../../../src/console/engine/keys/registry.js'
import type { ConsoleData } from '../../../src/console/model/console-data.js'
import { createScreens } from '../../../src/console/screens/all.js'
import { everywhereActions } from '../../../src/console/screens/everywhere.js'
import { code, table } from './markdown.js'

/** A screen with fewer actions is left to the console's own help. */
const MIN_ACTIONS = 4

/** The actions of the console, by screen, in the words of its help. */
export function keysReference(): string {
  // No action runs, so no service is called.
  const unused = {} as never
  const screens = createScreens(unused)
  const registry = createRegistry([
    ...screens.flatMap((screen) => screen.actions ?? []),
    ...listActions<ConsoleData>(unused),
    ...everywhereActions(unused),
    ...appActions(unused, unused),
    ...globalActions(screens, unused),
  ])
  const titles = new Map([
    ['global', 'Everywhere'],
    ['list', 'In a list'],
    ...screens.map(({ id, title }) => [id, title] as const),
  ])
  return registry
    .help([...titles.keys()])
    .filter(({ actions }) => actions.length >= MIN_ACTIONS)
    .map(({ scope, actions }) => {
      const rows = actions.map(({ keys, label, argument }) => [
        keys.length === 0 ? 'by name' : keys.map((key) => code(keyLabel(key))).join(' '),
        argument === undefined ? label : `${label} ${argument}`,
      ])
      return `## ${titles.get(scope)}\n\n${table(['key', 'action'], rows)}`
    })
    .join('\n\n')
}
