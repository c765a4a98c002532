import { existsSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { unwrapped } from '../../cli/played.js'
import { saveProfile } from '../guided/host-commands.js'
import { sharedCluster } from '../guided/stage.js'
import { BUSY_LOGS } from '../harness/busy-logs.js'
import { damageCheckpoints, restartLoops } from './restart-loops.js'

const BROKERS = [1, 2, 3]
const FAILING = 101
const RISKS = 'committedLoss,unread,unknownEpoch,contested,betterMissing,internalTopic'

const current = sharedCluster({ brokers: 3, controllers: 3, config: BUSY_LOGS })

/** Starts the clients, and gives an operator the hosts and the supervisor of the brokers and of the controllers. */
async function underLoad(topic: string) {
  const stage = current()
  const { kafka } = stage
  const load = await stage.load(topic, [BROKERS, BROKERS], 2)
  await load.untilFlowing(100)
  const controllerOf = (node: number) => kafka.controllers.find(({ id }) => id === node)?.process
  const homeOf = (id: number | string) => join(kafka.folder, `broker${id}`)
  for (const [index, { id }] of kafka.controllers.entries())
    if (!existsSync(homeOf(id))) symlinkSync(index === 0 ? 'controller' : `controller${id}`, homeOf(id))
  const supervisor = restartLoops((id) => {
    const controller = controllerOf(id)
    if (controller === undefined) return kafka.broker(id)
    const { isRunning } = controller
    return { isRunning, launch: () => controller.launch('start'), stop: () => controller.end('SIGTERM') }
  })
  const robot = await stage.robot(['--profile', 'site'])
  await saveProfile(robot.home, 'site', kafka.bootstrapServers, supervisor, {
    hostPrefix: ['env'],
    serverProperties: join(homeOf('{broker}'), 'server.properties'),
    serverLog: join(homeOf('{broker}'), 'server.log'),
  })
  /** Kills the controller, and makes it exit at each start. */
  const damageController = async (id: number) => {
    await controllerOf(id)!.end('SIGKILL')
    writeFileSync(join(homeOf(id), 'metadata', '__cluster_metadata-0', 'leader-epoch-checkpoint'), Buffer.alloc(80))
  }
  return { kafka, load, supervisor, robot, controllerOf, damageController }
}

test('a dedicated controller in a crash loop is remedied while the brokers serve', async () => {
  const { load, supervisor, robot, controllerOf, damageController } = await underLoad('served')
  await damageController(FAILING)
  await supervisor.start(FAILING)
  const status = async () => (await robot.run('status', '--json')).stdout
  await expect.poll(status, { timeout: 60_000 }).toContain('stopRestarts-101')

  const output = await robot.succeed('recover', '--yes').then(unwrapped).finally(supervisor.end)
  expect(output).toMatch(/Hold node 101 down.+Made \d+ change.+Start controller 101/s)
  expect(controllerOf(FAILING)!.isRunning).toBe(true)
  expect(await robot.succeed('status', '--exit-code')).toContain('all is well')
  expect(await load.finish()).toMatchObject({ missing: 0, duplicated: 0 })
})

test('one recover ends a blackout in which all brokers and dedicated controllers are in crash loops', async () => {
  const { kafka, load, supervisor, robot, damageController } = await underLoad('dark')
  const controllers = kafka.controllers.map(({ id }) => id)
  for (const broker of kafka.brokers) broker.freeze()
  await Promise.all([...controllers.map(damageController), ...kafka.brokers.map((broker) => broker.kill())])
  for (const broker of kafka.brokers) damageCheckpoints(broker)
  await Promise.all([...controllers, ...BROKERS].map(supervisor.start))

  const output = await robot.succeed('recover', '--yes', '--accept', RISKS).then(unwrapped).finally(supervisor.end)
  expect(output).toContain('Not read nothing')
  expect(kafka.controllers.filter(({ process }) => !process.isRunning)).toEqual([])
  expect(await load.finish()).toMatchObject({ missing: 0, duplicated: 0 })
})
