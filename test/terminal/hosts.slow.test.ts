import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { bin } from '../cli/harness.js'
import { OUTAGE, onHosts } from '../hosts/on-hosts.js'
import { startProgram } from './harness/screen-program.js'

test("Auto asks for a dead broker's host, and says why its steps change and why it asks again", async () => {
  const { night, hosts, disk } = await onHosts({ ...OUTAGE, personality: 'zookeeper' }, ['env', 'HOST={host}'])
  mkdirSync(join(disk.a, 'backup'))
  const env = { KAFKA_RECOVERY_HOME: join(night.folder, 'home') }
  const screen = startProgram(process.execPath, [bin('kafka-recovery'), ...night.server, ...hosts], {
    env,
    columns: 120,
    rows: 30,
  })
  onTestFinished(() => screen.dispose())
  const press = (keys: string, shown: string | RegExp) => {
    screen.send(keys)
    return screen.waitFor(shown)
  }
  await screen.waitFor('enter do step')
  await press('u', 'Where is broker 1?')
  await press('\x1b', /enter do step.*Auto has stopped/s)
  await press('u', 'Where is broker 1?')
  await press('localhost!\r', /not a host name.*Host +localhost!/s)
  await press('\x7f\r', /The remedy makes 1 change.*y confirm/s)
  mkdirSync(join(disk.a, 'late'))
  await press('y', /NOT DONE.*changed since the preview.*y confirm/s)
  await press('\x1b', 'Auto has stopped')
  await press('5', 'NOT DONE: Remedy')
  expect(screen.text()).toMatch(/The host of broker 1 is localhost.*STEPS: .*Added.*Remedy/s)
}, 90_000)
