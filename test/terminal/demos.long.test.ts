import { expect, it } from 'vitest'
import { DEFAULT_SCENARIO_NAME, listNamedScenarios } from '../../src/simulator/scenarios/named.js'
import { pressOn, startDemo } from './harness/played-demo.js'

/** Records that no one can read: their broker is gone with its disk, or never answers. */
const UNREADABLE: Readonly<Record<string, readonly string[]>> = {
  'nobody-can-serve': ['audit-1 on 3: 10'],
  'slow-and-silent': [0, 1, 2].flatMap((partition) => [`events-${partition} on 4: 20`, `events-${partition} on 3: 10`]),
}

const others = listNamedScenarios().filter(({ name }) => name !== DEFAULT_SCENARIO_NAME)

it.each(others)('Enter and the typed confirmations finish the demo $name', async ({ name }) => {
  const { screen, progress, outcome } = await startDemo(name)
  await screen.waitFor(/Partitions/)
  screen.send('!')
  await pressOn(screen, progress)
  await screen.waitFor('No step is left')
  expect(await outcome()).toEqual({ offline: [], failedDirs: [], lostUnsaved: UNREADABLE[name] ?? [] })
})
