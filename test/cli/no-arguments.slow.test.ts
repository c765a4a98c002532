import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { startProgram } from '../terminal/harness/screen-program.js'
import { bin, ownFolder, recovery } from './harness.js'
import { played } from './played.js'

// A new user's first call has no arguments, and has to lead to the demo.

const folder = ownFolder()

function onTerminal(home: string) {
  const screen = startProgram(process.execPath, [bin('kafka-recovery')], { env: { KAFKA_RECOVERY_HOME: home } })
  onTestFinished(() => screen.dispose())
  return screen
}

it('without a terminal it names the demo in one line, and exits with 2', async () => {
  const ran = await recovery()
  expect(ran).toMatchObject({ exit: 2, stdout: '', stderr: expect.stringMatching(/^.*kafka-recovery demo.*$/) })
})

it('on a terminal without saved clusters it names the demo, and exits with 2', async () => {
  const screen = onTerminal(folder.path('empty'))
  await screen.waitFor('kafka-recovery demo')
  expect(await screen.exited).toMatchObject({ code: 2 })
})

it('the list of saved clusters names the demo', async () => {
  await recovery('profiles', 'add', 'prod', '--bootstrap-server', '127.0.0.1:1')
  const screen = onTerminal(folder.path('home'))
  await screen.waitFor('127.0.0.1:1')
  await screen.waitFor('kafka-recovery demo')
})

it('the list says why a picked cluster cannot be reached, and opens the console once it can', async () => {
  const brokers = [{ id: 1, state: 'up', logDirs: ['/d'] }]
  const night = await played({ clusterId: 'SIMULATED-picked', brokers, topics: [] })
  await recovery('profiles', 'add', 'picked', ...night.server.slice(0, 2))
  await night.simulator.apply({ brokerDown: 1 })
  const screen = onTerminal(join(night.folder, 'home'))
  await screen.waitFor('Saved clusters')
  screen.send('\r')
  await screen.waitFor('picked: no broker could be reached')
  await night.simulator.apply({ brokerUp: 1 })
  screen.send('\r')
  await screen.waitFor('Partitions')
  screen.send('q')
  expect(await screen.exited).toMatchObject({ code: 0 })
})
