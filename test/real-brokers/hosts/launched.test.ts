import { expect, test } from 'vitest'
import { sharedCluster } from '../guided/stage.js'
import type { TestBroker } from '../harness/broker.js'
import { BUSY_LOGS } from '../harness/busy-logs.js'
import { tear } from '../harness/torn-segment.js'
import { until } from '../harness/until.js'
import { damageCheckpoints, underRestartLoops } from './restart-loops.js'

const REPLICAS = [1, 2]
const RISKS = 'committedLoss,unread,unknownEpoch,contested,betterMissing,internalTopic'

const current = sharedCluster({ brokers: 3, config: BUSY_LOGS })

/** Broker 1 led last and has lost its tail. Broker 2 runs with the whole log, and cannot be elected cleanly. */
async function tornLastLeader(topic: string) {
  const stage = current()
  const { kafka, site } = stage
  const load = await stage.load(topic, [REPLICAS, REPLICAS], 2)
  await load.untilFlowing(100)
  const leader = kafka.broker(1)
  await site.kill(2)
  await site.kill(1)
  await site.start(2)
  for (const partition of [0, 1]) tear(leader, { topic, partition, share: 0 })
  return { load, leader }
}

/** Does the steps that are offered while the supervisor's JVM boots, and then recovers. Returns the former. */
async function recoverDuringLaunch(leader: TestBroker): Promise<string[]> {
  const { supervisor, robot } = await underRestartLoops(current())
  // The frozen JVM stands for one that needs long before it logs or locks anything.
  await leader.launch()
  leader.freeze()
  await supervisor.start(leader.id)
  await robot.follow(({ kind }) => !['save', 'inspect', 'remedy'].includes(kind))
  leader.thaw()
  await robot.succeed('recover', '--yes', '--accept', RISKS).finally(supervisor.end)
  return robot.did
}

test('a torn last leader is not remedied while the JVM of its first restart boots', async () => {
  const { load, leader } = await tornLastLeader('faulty')
  damageCheckpoints(leader)
  await leader.launch()
  await until('broker 1 to exit', () => (leader.isRunning ? { seen: 'still running' } : { done: undefined }))
  expect.soft(await recoverDuringLaunch(leader)).toEqual(['save'])
  expect(await load.finish()).toMatchObject({ missing: 0, duplicated: 0, moved: 0 })
})

test('what a torn last leader lacks is saved while its JVM boots, and replayed after its start', async () => {
  const { load, leader } = await tornLastLeader('torn')
  await recoverDuringLaunch(leader)
  const result = await load.finish()
  expect(result).toMatchObject({ missing: 0, duplicated: 0 })
  expect(result.moved).toBeGreaterThan(0)
})

test('a torn last leader is not remedied in the pause of a supervisor that the program does not know', async () => {
  const { load, leader } = await tornLastLeader('paused')
  const { supervisor, robot } = await underRestartLoops(current())
  damageCheckpoints(leader)
  await leader.launch()
  await until('broker 1 to exit', () => (leader.isRunning ? { seen: 'still running' } : { done: undefined }))
  await robot.follow(({ kind }) => !['save', 'inspect', 'remedy'].includes(kind))
  expect.soft(robot.did.join()).not.toContain('remedy')
  await supervisor.start(leader.id)
  await robot.succeed('recover', '--yes', '--accept', RISKS).finally(supervisor.end)
  expect(await load.finish()).toMatchObject({ missing: 0, duplicated: 0, moved: 0 })
})
