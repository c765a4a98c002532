import { expect, test } from 'vitest'
import { unwrapped } from '../../cli/played.js'
import { sharedCluster } from '../guided/stage.js'
import { BUSY_LOGS } from '../harness/busy-logs.js'
import { tear } from '../harness/torn-segment.js'
import { damageCheckpoints, underRestartLoops } from './restart-loops.js'

const ALL = [1, 2, 3]
/** Broker 1 may come up with the brief votes of the others. The restart of a later voter then interrupts the quorum. */
const RISKS = 'committedLoss,endQuorum,unread,unknownEpoch,contested,betterMissing,internalTopic'

const current = sharedCluster({ brokers: 3, combined: true, metadataInLogDir: true, config: BUSY_LOGS })

interface PowerLoss {
  readonly replicas: readonly number[]
  /** This broker dies first, and is fenced before the others die. */
  readonly first?: number
  /** These nodes then exit at each start. */
  readonly looping: readonly number[]
  readonly torn: readonly number[]
}

/** All nodes die, and their supervisor starts them again. */
async function powerLoss(topic: string, { replicas, first, looping, torn }: PowerLoss) {
  const stage = current()
  const { kafka } = stage
  const load = await stage.load(topic, [replicas, replicas], 2)
  await load.untilFlowing(100)
  if (first !== undefined) {
    await kafka.broker(first).kill()
    await kafka.untilFenced(first)
  }
  const running = kafka.brokers.filter(({ isRunning }) => isRunning)
  for (const node of running) node.freeze()
  await Promise.all(running.map((node) => node.kill()))
  for (const id of looping) damageCheckpoints(kafka.broker(id))
  for (const id of torn) for (const partition of [0, 1]) tear(kafka.broker(id), { topic, partition, share: 0 })
  const { supervisor, robot } = await underRestartLoops(stage)
  await Promise.all(ALL.map(supervisor.start))
  const recover = () => robot.succeed('recover', '--yes', '--accept', RISKS).then(unwrapped).finally(supervisor.end)
  return { kafka, load, robot, recover }
}

test('one recover ends a blackout in which two nodes are in a crash loop', async () => {
  const { load, robot, recover } = await powerLoss('looping', { replicas: ALL, looping: [2, 3], torn: [2, 3] })
  const output = await recover()
  expect(output).toMatch(/Hold node [23] down, to end its restarts. Node [23] is [^.]+\. Its log says/)
  expect(output).not.toContain('Node 1 is in a crash loop')
  expect(await load.finish()).toMatchObject({ missing: 0, duplicated: 0 })
  expect(JSON.parse(await robot.succeed('status', '--json')).supervised).toEqual([])
})

test('no record is lost if the votes of two crash loops have made a torn log the leader', async () => {
  const { kafka, load, recover } = await powerLoss('torn', { replicas: [1, 3], first: 3, looping: [2, 3], torn: [1] })
  const broker = kafka.broker(1)
  await broker.untilStarted()
  await kafka.untilDescribed('torn', 'broker 1 to lead', (all) => all.every(({ leader }) => leader === 1), { broker })
  await recover()
  expect(await load.finish()).toMatchObject({ missing: 0, duplicated: 0 })
})
