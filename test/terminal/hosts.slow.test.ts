import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { bin } from '../cli/harness.js'
import { OUTAGE, onHosts } from '../hosts/on-hosts.js'
import { confirm, KEY, press, readConfirmation } from './harness/operate.js'
import { startProgram } from './harness/screen-program.js'

test("Auto asks for a dead broker's host, and says why it asks again", async () => {
  const { night, hosts, disk } = await onHosts({ ...OUTAGE, personality: 'zookeeper' }, ['env', 'HOST={host}'])
  mkdirSync(join(disk.a, 'backup'))
  const env = { KAFKA_RECOVERY_HOME: join(night.folder, 'home') }
  const screen = startProgram(process.execPath, [bin('kafka-recovery'), ...night.server, ...hosts], {
    env,
    columns: 120,
    rows: 30,
  })
  onTestFinished(() => screen.dispose())
  await screen.waitFor('Next step')
  await press(screen, 'r', /Where is broker 1\?.*enter go on/s)
  await press(screen, KEY.esc, 'the recovery has stopped')
  await press(screen, 'r', /Where is broker 1\?.*enter go on/s)
  await press(screen, 'localhost!\r', /not a host name.*Host: localhost!.*enter go on/s)
  await press(screen, '\x7f\r', 'The remedy makes 1 change')
  mkdirSync(join(disk.a, 'late'))
  await confirm(screen)
  expect((await readConfirmation(screen)).text).toMatch(/Not done:.*changed since the preview/s)
  await press(screen, KEY.esc, 'the recovery has stopped')
  await press(screen, 'i', 'Timeline')
  await press(screen, KEY.end, /The host of broker 1 is localhost.*Not done/s)
}, 90_000)
