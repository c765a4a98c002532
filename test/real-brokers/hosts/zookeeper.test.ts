import { expect, onTestFinished, test } from 'vitest'
import { unwrapped } from '../../cli/played.js'
import { Site } from '../guided/site.js'
import { Operated } from '../guided/stage.js'
import { startLoad } from '../harness/live-load.js'
import { beginMigration } from '../harness/migration.js'
import { tear } from '../harness/torn-segment.js'
import { until } from '../harness/until.js'
import { startZookeeperCluster, untilSessionsExpired } from '../harness/zookeeper.js'
import { damageCheckpoints, underRestartLoops } from './restart-loops.js'

async function operated(version: string, brokers: number, logDirsPerBroker = 2) {
  const config = {
    'offsets.topic.replication.factor': `${brokers}`,
    'offsets.topic.num.partitions': '2',
    'zookeeper.session.timeout.ms': '5000',
    'zookeeper.connection.timeout.ms': '30000',
  }
  const kafka = await startZookeeperCluster({ version, brokers, logDirsPerBroker, config })
  onTestFinished(() => kafka.dispose())
  const topics = [{ name: 'orders', assignment: [kafka.brokers.map(({ id }) => id)] }]
  await kafka.createTopics(topics)
  return { kafka, topics, ...(await underRestartLoops(new Operated(new Site(kafka)))) }
}

test.each([
  ['3.9.2', 3],
  ['2.8.2', 1],
])('Kafka %s with %i brokers is remedied and started after a power loss', async (version, brokers) => {
  const { kafka, topics, robot, supervisor } = await operated(version, brokers)
  const load = await startLoad(kafka, topics)
  await load.untilFlowing(100)
  await Promise.all(kafka.brokers.map((broker) => broker.kill()))
  // The broker that a plain start would take first has the shortest log.
  if (brokers > 1) tear(kafka.broker(1), { topic: 'orders', partition: 0, share: 0.5 })
  damageCheckpoints(kafka.broker(brokers))
  // A host takes longer to boot than a session lasts. An earlier start exits with NodeExists (docs/blackout.md).
  await untilSessionsExpired(kafka)

  const forecast = (await robot.run('recover', '--dry-run', '--all')).stdout
  if (brokers > 1) expect(forecast).not.toMatch(/Start broker 1|Truncated +nothing/)
  const said = await robot.succeed('recover', '--yes', '--accept', 'committedLoss').finally(supervisor.end)
  expect(said).toMatch(new RegExp(`Remedy \\d faults on the disks of broker ${brokers}`))
  expect(said).not.toContain('not compared')
  expect(await load.finish()).toMatchObject({ missing: 0, moved: 0 })
})

test.each(['down', 'frozen'])('nothing is well while ZooKeeper is %s, although every broker answers', async (state) => {
  const { kafka, robot } = await operated('3.9.2', 1)
  expect(await robot.succeed('status')).toContain('all is well:')
  if (state === 'frozen') kafka.controller.freeze()
  else await kafka.controller.end('SIGKILL')

  const { exit, stdout } = await robot.run('recover', '--yes')
  expect(unwrapped(stdout)).toContain('Start a majority of the ZooKeeper servers')
  expect(exit).toBe(1)
  if (state === 'frozen') kafka.controller.thaw()
  else await kafka.controller.launch('zookeeper')
  await until('the cluster to be well', async () => {
    const seen = await robot.succeed('status')
    return seen.includes('all is well') ? { done: undefined } : { seen }
  })
})

test('a last leader that dies during the migration to KRaft is started, although it stays listed', async () => {
  const { kafka, topics, robot, supervisor } = await operated('3.9.2', 2, 1)
  // A directory with an empty log and no record from before the restarts looks like a new disk, and needs a declaration.
  await kafka.produce('orders', 0, ['old'], { acks: -1 })
  await beginMigration(kafka)
  const load = await startLoad(kafka, topics)
  await kafka.broker(2).stop()
  await load.untilFlowing(50)
  await kafka.broker(1).kill()
  await kafka.start(2)
  await kafka.untilDescribed('orders', 'no leader', ([view]) => view?.leader === -1)
  expect(await kafka.broker(2).aliveBrokers()).toEqual([1, 2])

  expect(await robot.succeed('recover', '--yes').finally(supervisor.end)).toContain('Start broker 1')
  expect(await load.finish()).toMatchObject({ missing: 0, moved: 0 })
})

test('no controller is active once that of a migration has stopped, although ZooKeeper still names it', async () => {
  const { kafka, robot } = await operated('3.9.2', 1, 1)
  const controller = await beginMigration(kafka)
  await expect.poll(async () => (await robot.run('status')).stdout, { timeout: 60_000 }).toContain('all is well')
  await controller.end('SIGTERM')
  const { exit, stdout } = await robot.run('status', '--exit-code')
  expect(unwrapped(stdout)).toMatch(/NO CONTROLLER .* Bring the controller quorum back/)
  expect([exit, stdout.includes('all is well')]).toEqual([1, false])
})
