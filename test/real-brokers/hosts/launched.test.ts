import { expect, test } from 'vitest'
import { sharedCluster } from '../guided/stage.js'
import { BUSY_LOGS } from '../harness/busy-logs.js'
import { tear } from '../harness/torn-segment.js'
import { until } from '../harness/until.js'
import { damageCheckpoints, underRestartLoops } from './restart-loops.js'

const REPLICAS = [1, 2]
const RISKS = 'committedLoss,unread,unknownEpoch,contested,betterMissing,internalTopic'

const current = sharedCluster({ brokers: 3, config: BUSY_LOGS })

test('a torn last leader is not remedied while the JVM of its first restart boots', async () => {
  const stage = current()
  const { kafka, site } = stage
  const load = await stage.load('launched', [REPLICAS, REPLICAS], 2)
  await load.untilFlowing(100)
  const leader = kafka.broker(1)
  await site.kill(2)
  await site.kill(1)
  await site.start(2)
  for (const partition of [0, 1]) tear(leader, { topic: 'launched', partition, share: 0 })
  damageCheckpoints(leader)
  await leader.launch()
  await until('broker 1 to exit', () => (leader.isRunning ? { seen: 'still running' } : { done: undefined }))
  const { supervisor, robot } = await underRestartLoops(stage)
  // The frozen JVM stands for one that needs long before it logs or locks anything.
  await leader.launch()
  leader.freeze()
  await supervisor.start(1)

  await robot.follow(({ kind }) => !['save', 'inspect', 'remedy'].includes(kind))
  expect.soft(robot.did.filter((name) => name.endsWith(' 1'))).toEqual([])

  leader.thaw()
  await robot.succeed('recover', '--yes', '--accept', RISKS).finally(supervisor.end)
  expect(await load.finish()).toMatchObject({ missing: 0, duplicated: 0, moved: 0 })
})
