import { expect, it } from 'vitest'
import { listNamedScenarios, loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { confirm, KEY, press, readConfirmation, recoverAll } from './harness/operate.js'
import { startDemo } from './harness/played-demo.js'

/** Records that no one can read: their broker is gone with its disk, or never answers. */
const UNREADABLE: Readonly<Record<string, readonly string[]>> = {
  'nobody-can-serve': ['audit-1 on 3: 10'],
  'slow-and-silent': [0, 1, 2].flatMap((partition) => [`events-${partition} on 4: 20`, `events-${partition} on 3: 10`]),
}

const demos = listNamedScenarios().flatMap(({ name }) => [
  [name, 'one approval'] as const,
  [name, 'single steps'] as const,
])

it.each(demos)('the demo %s is finished by %s', async (name, way) => {
  const { screen, outcome } = await startDemo(name)
  await recoverAll(screen, { isStepwise: way === 'single steps' })
  // Whether a lost broker can be replaced depends on the demo's spare brokers.
  const hasLostBroker = loadNamedScenario(name).brokers.some(
    ({ state, disks }) => state === 'down' && (disks === 'gone' || disks === 'readable'),
  )
  await screen.waitFor(hasLostBroker ? /FINISHED {2}(Recovered|Online, but not fully)/ : 'FINISHED  Recovered')
  expect(await outcome()).toEqual({ offline: [], failedDirs: [], lostUnsaved: UNREADABLE[name] ?? [] })
})

it('s skips the replay after a typed word, and refuses to skip an election', async () => {
  const { screen } = await startDemo('save-first')
  screen.send('r')
  await readConfirmation(screen)
  await press(screen, 'steps\r', 'Confirm this step')
  await press(screen, KEY.esc, 'Next: Elect')
  await press(screen, 's', 'Later steps are unsafe without')
  screen.send('r')
  await readConfirmation(screen)
  await press(screen, 'steps\r', 'Confirm this step')
  expect(await confirm(screen)).toBe('elect 2 partitions on demo')
  await readConfirmation(screen)
  await press(screen, KEY.esc, 'Next: Replay')
  await press(screen, 's', 'Consumers miss these records')
  expect(await confirm(screen)).toBe('skip')
  await screen.waitFor('Not replayed')
})
