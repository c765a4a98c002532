import { symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { unwrapped } from '../../cli/played.js'
import { saveProfile } from '../guided/host-commands.js'
import { sharedCluster } from '../guided/stage.js'
import { BUSY_LOGS } from '../harness/busy-logs.js'
import { restartLoops } from './restart-loops.js'

const FAILING = 101

const current = sharedCluster({ brokers: 3, controllers: 3, config: BUSY_LOGS })

test('a dedicated controller in a crash loop is remedied while the brokers serve', async () => {
  const stage = current()
  const { kafka } = stage
  const load = await stage.load('served', [[1, 2, 3]], 2)
  await load.untilFlowing(100)
  const { process: controller } = kafka.controllers.find(({ id }) => id === FAILING)!
  const supervisor = restartLoops(() => ({
    isRunning: controller.isRunning,
    launch: () => controller.launch('start'),
    stop: () => controller.end('SIGTERM'),
  }))
  const robot = await stage.robot(['--profile', 'site'])
  const home = join(kafka.folder, 'broker{broker}')
  symlinkSync(join(kafka.folder, `controller${FAILING}`), join(kafka.folder, `broker${FAILING}`))
  await saveProfile(robot.home, 'site', kafka.bootstrapServers, supervisor, {
    hostPrefix: ['env'],
    serverProperties: join(home, 'server.properties'),
    serverLog: join(home, 'server.log'),
  })
  const status = async () => JSON.parse((await robot.run('status', '--json')).stdout)

  await controller.end('SIGKILL')
  const log = join(kafka.folder, `controller${FAILING}`, 'metadata', '__cluster_metadata-0')
  writeFileSync(join(log, 'leader-epoch-checkpoint'), Buffer.alloc(80))
  await supervisor.start(FAILING)
  await expect.poll(async () => JSON.stringify(await status()), { timeout: 60_000 }).toContain('stopRestarts-101')

  const output = await robot.succeed('recover', '--yes').then(unwrapped).finally(supervisor.end)
  expect(output).toMatch(/Hold node 101 down.+Made \d+ change.+Start controller 101/s)
  expect(controller.isRunning).toBe(true)
  expect(await robot.succeed('status', '--exit-code')).toContain('all is well')
  expect(await load.finish()).toMatchObject({ missing: 0, duplicated: 0 })
})
