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

test('one recover ends a blackout in which two nodes are in a crash loop', async () => {
  const stage = current()
  const { kafka } = stage
  const load = await stage.load('looping', [ALL, ALL], 2)
  await load.untilFlowing(100)
  for (const node of kafka.brokers) node.freeze()
  await Promise.all(kafka.brokers.map((node) => node.kill()))
  for (const node of [kafka.broker(2), kafka.broker(3)]) {
    for (const dir of node.logDirs) {
      for (const kind of ['replication', 'recovery-point'])
        writeFileSync(join(dir, `${kind}-offset-checkpoint`), Buffer.alloc(80))
    }
    for (const partition of [0, 1]) tear(node, { topic: 'looping', partition, share: 0.6 })
  }
  const supervisor = restartLoops((id) => kafka.broker(id))
  const robot = await stage.robot(['--profile', 'site'])
  const home = join(kafka.folder, 'broker{broker}')
  await saveProfile(robot.home, 'site', kafka.bootstrapServers, supervisor, {
    hostPrefix: ['env'],
    serverProperties: join(home, 'server.properties'),
    serverLog: join(home, 'server.log'),
  })
  try {
    await Promise.all(ALL.map(supervisor.start))
    const output = unwrapped(await robot.succeed('recover', '--yes', '--accept', RISKS))
    expect(output).toMatch(/Hold node [23] down, to end its restarts. Node [23] is [^.]+\. Its log says/)
    expect(output).not.toContain('Node 1 is in a crash loop')
  } finally {
    supervisor.end()
  }
  expect(await load.finish()).toMatchObject({ missing: 0, duplicated: 0 })
  expect(JSON.parse(await robot.succeed('status', '--json')).supervised).toEqual([])
})
