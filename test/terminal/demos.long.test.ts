import { expect, it } from 'vitest'
import { DEFAULT_SCENARIO_NAME, listNamedScenarios } from '../../src/simulator/scenarios/named.js'
import { pressOn, startDemo } from './harness/played-demo.js'

/** Records that no one can read: their broker is gone with its disk, or never answers. */
const UNREADABLE: Readonly<Record<string, readonly string[]>> = {
  'nobody-can-serve': ['audit-1 on 3: 10'],
  'slow-and-silent': [0, 1, 2].flatMap((partition) => [`events-${partition} on 4: 20`, `events-${partition} on 3: 10`]),
}

it('single steps finish the default demo with at most 30 keys besides confirmations, and lose nothing unsaved', async () => {
  const { screen, progress, outcome } = await startDemo(DEFAULT_SCENARIO_NAME)
  const { keys, confirmations } = await pressOn(screen, progress)
  await screen.waitFor('Recovered')

  expect(keys).toBeLessThanOrEqual(30)
  expect(confirmations.join()).toMatch(/^stop broker 6,.*start broker 3,.*replay \d+ partitions/)
  expect(await outcome()).toEqual({ offline: [], failedDirs: [], lostUnsaved: [] })
})

// demo.slow.test.ts plays save-first by single steps, and demo-auto.slow.test.ts the default demo by Auto.
const others = listNamedScenarios()
  .flatMap(({ name }) =>
    name === DEFAULT_SCENARIO_NAME ? [] : [[name, 'Auto'] as const, [name, 'single steps'] as const],
  )
  .filter(([name, way]) => name !== 'save-first' || way === 'Auto')
  .filter(([name, way]) => name !== 'blackout' || way !== 'Auto')

it('Auto finishes a blackout with two approvals', async () => {
  const { screen, progress, outcome } = await startDemo('blackout')
  const sent: string[] = []
  const press = async (keys: string) => {
    sent.push(keys)
    screen.send(keys)
  }
  await pressOn(screen, progress, { isAuto: true, press })
  await screen.waitFor('Recovered')
  expect(sent.filter((keys) => keys !== 'u')).toEqual(['y', 'recover demo\r'])
  expect(await outcome()).toEqual({ offline: [], failedDirs: [], lostUnsaved: [] })
})

it.each(others)('the demo %s is finished by %s', async (name, way) => {
  const { screen, progress, outcome } = await startDemo(name)
  await pressOn(screen, progress, { isAuto: way === 'Auto' })
  await screen.waitFor('Recovered')
  expect(await outcome()).toEqual({ offline: [], failedDirs: [], lostUnsaved: UNREADABLE[name] ?? [] })
})

it('saved records are browsed, replayed after their step was skipped, and accounted for', async () => {
  const { screen, progress } = await startDemo('save-first')
  const press = async (keys: string, shown: string | RegExp): Promise<void> => {
    screen.send(keys)
    await screen.waitFor(shown)
  }
  await screen.waitFor('do this step')
  await press('6', 'No records are saved')
  await press('0', 'do this step')
  await pressOn(screen, progress, { until: 'elect' })
  await screen.waitFor(/Step 3: Replay[\s\S]*enter do step/)
  await press('S', 'Type: skip')
  await press('skip\r', 'Recovered')

  await press('6', /salvage-\w+ +2 +601 .*complete/)
  await press('\r', /orders-1 +1 +301 /)
  await press('\r', /> +4,000 +0 .*"orders-0-0-4000"/s)
  await press('o', 'from this offset on')
  await press('4,250\r', /> +4,250 /)
  await press('N', /> +4,000 /)
  await press('h', 'Partitions in salvage-')
  await press('p', 'Type: replay 2 partitions on demo')
  await press('replay 2 partitions on demo\r', /Recovered[\s\S]*Replayed:? 601 records/)
  await press('A', /Truncated:? +601 offsets[\s\S]*Replayed:? +601 records[\s\S]*PARTITION +TRUNCATED/)
  await press('/offline\r', 'Partitions offline: 2 of 3')
  await press('6', /Replayed:? +601\srecords[\s\S]*p replay/)
  await press('p', 'The leaders lack no saved record')
})

it('Enter, pressed again while the demo mounts a disk, does not start the step a second time', async () => {
  const { screen, progress } = await startDemo(DEFAULT_SCENARIO_NAME)
  await pressOn(screen, progress, { until: 'declare' })
  await screen.waitFor(/Declare the state of the disks of broker 2[\s\S]*do this step, asks first/)
  screen.send('\r')
  await screen.waitFor('Question 1 of')
  screen.send('\r')
  await screen.waitFor(/RUNNING .*Declare.*\n.*The demo is mounting the disks.*\n.* \d+ %/)
  screen.send('\r')
  await screen.waitFor(/step is running|Recorded: the disks of broker 2/)
  expect(screen.text()).not.toContain('Question 1 of')
})
