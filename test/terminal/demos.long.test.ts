import { expect, it } from 'vitest'
import { DEFAULT_SCENARIO_NAME, listNamedScenarios } from '../../src/simulator/scenarios/named.js'
import { pressOn, startDemo } from './harness/played-demo.js'
import { moveTo } from './harness/simulated-console.js'

/** Records that no one can read: their broker is gone with its disk, or never answers. */
const UNREADABLE: Readonly<Record<string, readonly string[]>> = {
  'nobody-can-serve': ['audit-1 on 3: 10'],
  'slow-and-silent': [0, 1, 2].flatMap((partition) => [`events-${partition} on 4: 20`, `events-${partition} on 3: 10`]),
}

const others = listNamedScenarios().filter(({ name }) => name !== DEFAULT_SCENARIO_NAME)

it.each(others)('Enter and the typed confirmations finish the demo $name', async ({ name }) => {
  const { screen, progress, outcome } = await startDemo(name)
  await pressOn(screen, progress)
  await screen.waitFor('No step is left')
  expect(await outcome()).toEqual({ offline: [], failedDirs: [], lostUnsaved: UNREADABLE[name] ?? [] })
})

it('saved records are browsed, produced after their step was skipped, and accounted for', async () => {
  const { screen, progress } = await startDemo('save-first')
  const press = async (keys: string, shown: string | RegExp): Promise<void> => {
    screen.send(keys)
    await screen.waitFor(shown)
  }
  await screen.waitFor('do this step')
  await press('6', 'No records are saved')
  await press('0', 'do this step')
  await pressOn(screen, progress, { until: 'elect' })
  await screen.waitFor(/Step 3: Produce[\s\S]*do this step/)
  await press('S', 'Type: skip')
  await press('skip\r', 'No step is left')

  await press('6', /salvage-\w+ +2 +601 .*complete/)
  await press('\r', /orders-1 +1 +4,000 to 4,300 +301/)
  await press('\r', /> +4,000 +0 .*"orders-0-0-4000"/)
  await press('o', 'from this offset on')
  await press('4,250\r', /> +4,250 /)
  await press('N', /> +4,000 /)
  await press('h', 'Partitions in salvage-')
  await press('p', 'Type: produce 2 demo')
  await press('produce 2 demo\r', /Produced 601 records again[\s\S]*> +No step is left/)
  await press('A', /Cut +601 offsets[\s\S]*Produced again +601 records[\s\S]*Partitions offline: 2 of 3/)
  await press('6', 'Produced again: 601 records')
  await press('p', 'The leaders lack no saved record')
})

it("the Repair screen's recommended method, a restart with the same disk, succeeds in the demo", async () => {
  const { screen, progress, outcome } = await startDemo('failed-directory')
  await pressOn(screen, progress, { until: 'save' })
  screen.send('2')
  await screen.waitFor(/1 +\/data\/b +FAILED/)
  await moveTo(screen, /1 +\/data\/b/)
  screen.send('\r')
  await screen.waitFor('Method: keep the directory')
  await moveTo(screen, /Restart broker 1/)
  screen.send('\r')
  await screen.waitFor('Type: restart broker 1 with its old disk')
  screen.send('restart broker 1 with its old disk\r')
  await screen.waitFor(/exit 0 after/)
  expect(await outcome()).toEqual({ offline: [], failedDirs: [], lostUnsaved: [] })
})
