import { readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { unwrapped } from '../cli/played.js'
import { Site } from './guided/site.js'
import { Operated } from './guided/stage.js'
import { startCluster, type TestCluster } from './harness/cluster.js'
import { startLoad } from './harness/live-load.js'
import { startZookeeperCluster } from './harness/zookeeper.js'
import { operatorsOverSsh } from './hosts/reached.js'

const RISKS = 'recreateEmpty,fewerReplicas,betterMissing,committedLoss,unsavedDisk'

const operator = operatorsOverSsh()

function stageOf(kafka: TestCluster): Operated {
  const stage = new Operated(new Site(kafka))
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail' || process.env.SHOW_STEPS) console.log(stage.transcript.join('\n'))
    await kafka.dispose()
  })
  return stage
}

test('in ZooKeeper mode, a broker that returns under a new id gets its old id back, and no record is lost', async () => {
  const kafka = await startZookeeperCluster({ version: '3.9.2', brokers: 2, logDirsPerBroker: 1 })
  const stage = stageOf(kafka)
  // Broker 2 keeps its id. It has no replica of the first topic, and a stale one of the second.
  const topics = [
    { name: 'single', assignment: [[1], [1]] },
    { name: 'stale', assignment: [[1, 2]] },
  ]
  await kafka.createTopics([...topics, { name: '__consumer_offsets', assignment: [[1]] }])
  const load = await startLoad(kafka, topics)
  await kafka.broker(2).stop()
  await load.untilFlowing()

  const renumbered = kafka.broker(1)
  const meta = join(renumbered.logDirs[0]!, 'meta.properties')
  await renumbered.stop()
  await rm(meta)
  const stopAndRestoreSettings = await renumbered.launchWith(() => ({ 'broker.id': '11' }))
  await kafka.start(2)
  await renumbered.untilStarted({ until: 'answering' })
  await kafka.untilAlive([2, 11])
  await kafka.untilDescribed('stale', 'to be offline', ([state]) => state?.leader === -1)

  const robot = await stage.robot()
  const first = await robot.succeed('status')
  await robot.succeed('declare', '--broker', '1', '--disks', 'gone')
  const { stdout } = await robot.run('recover', '--yes', '--accept', RISKS)
  for (const { name, assignment } of topics)
    expect(await kafka.describe(name)).toMatchObject(assignment.map((replicas) => ({ replicas, leader: -1 })))
  expect(stdout).not.toContain('LOST ENTIRELY')
  expect(first).toContain('Bring broker 11 back as broker 1')

  await stopAndRestoreSettings()
  await writeFile(meta, (await readFile(meta, 'utf8')).replace('broker.id=11', 'broker.id=1'))
  await renumbered.start()
  expect(await load.finish()).toMatchObject({ missing: 0, moved: 0 })
  expect(await robot.succeed('recover', '--yes')).not.toContain('LOST ENTIRELY')
})

test('a KRaft broker that is formatted under a new id gets its old id back, and no record is lost', async () => {
  const kafka = await startCluster({ version: '4.4.0', brokers: 2, logDirsPerBroker: 1 })
  const stage = stageOf(kafka)
  const topics = [{ name: 'single', assignment: [[1], [1]] }]
  await kafka.createTopics([...topics, { name: '__consumer_offsets', assignment: [[2]] }])
  const load = await startLoad(kafka, topics)

  const renumbered = kafka.broker(1)
  const home = dirname(renumbered.logDirs[0]!)
  const meta = join(renumbered.logDirs[0]!, 'meta.properties')
  const setId = async (path: string, id: number) =>
    writeFile(path, (await readFile(path, 'utf8')).replace(/^node\.id=\d+/m, `node.id=${id}`))
  await renumbered.stop()
  await rm(meta)
  await setId(join(home, 'server.properties'), 11)
  await symlink(home, `${home}1`)
  await renumbered.launch({ format: true })
  await renumbered.untilStarted({ until: 'answering' })
  await kafka.untilAlive([2, 11])

  const robot = await operator(stage)
  const first = await robot.succeed('status')
  await robot.succeed('declare', '--broker', '1', '--disks', 'gone')
  const { stdout } = await robot.run('recover', '--yes', '--accept', RISKS)
  expect(await kafka.describe('single')).toMatchObject([1, 1].map((id) => ({ replicas: [id], leader: -1 })))
  expect(stdout).not.toContain('LOST ENTIRELY')
  expect(unwrapped(first)).toMatch(/Bring broker 11 back as broker 1.*set node\.id=1.*delete the directory\.id line/)

  await renumbered.stop()
  for (const path of [join(home, 'server.properties'), meta]) await setId(path, 1)
  await writeFile(meta, (await readFile(meta, 'utf8')).replace(/^directory\.id=.*\n/m, ''))
  expect(await robot.succeed('recover', '--yes')).not.toContain('LOST ENTIRELY')
  expect(await load.finish()).toMatchObject({ missing: 0, moved: 0 })
})
