import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { unwrapped } from '../../cli/played.js'
import { saveProfile } from '../guided/host-commands.js'
import { sharedCluster } from '../guided/stage.js'
import type { TestBroker } from '../harness/broker.js'
import { BUSY_LOGS } from '../harness/busy-logs.js'
import { tear } from '../harness/torn-segment.js'

const ALL = [1, 2, 3]
/** Broker 1 may come up with the brief votes of the others. The restart of a later voter then interrupts the quorum. */
const RISKS = 'committedLoss,endQuorum,unread,unknownEpoch,contested,betterMissing,internalTopic'
const RESTART_MS = 100

/** A supervisor that the program does not know. It restarts each started node whenever that exits, until it is stopped. */
function restartLoops(nodeOf: (id: number) => TestBroker) {
  const started = new Set<number>()
  const timer = setInterval(() => {
    for (const id of started) if (!nodeOf(id).isRunning) void nodeOf(id).launch()
  }, RESTART_MS)
  onTestFinished(() => clearInterval(timer))
  return {
    end: () => started.clear(),
    async start(id: number) {
      started.add(id)
      await sleep(RESTART_MS)
    },
    stop(id: number) {
      started.delete(id)
      return nodeOf(id).stop()
    },
  }
}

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
  for (const dir of looping.flatMap((id) => kafka.broker(id).logDirs)) {
    for (const kind of ['replication', 'recovery-point'])
      writeFileSync(join(dir, `${kind}-offset-checkpoint`), Buffer.alloc(80))
  }
  for (const id of torn) for (const partition of [0, 1]) tear(kafka.broker(id), { topic, partition, share: 0 })
  const supervisor = restartLoops((id) => kafka.broker(id))
  const robot = await stage.robot(['--profile', 'site'])
  const home = join(kafka.folder, 'broker{broker}')
  await saveProfile(robot.home, 'site', kafka.bootstrapServers, supervisor, {
    hostPrefix: ['env'],
    serverProperties: join(home, 'server.properties'),
    serverLog: join(home, 'server.log'),
  })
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
