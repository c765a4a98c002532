import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { EARLIEST_TIMESTAMP } from '../../src/kafka/protocol/rpc/list-offsets.js'
import { documentOf, ownFolder, recovery } from '../cli/harness.js'
import { startCluster, type TestCluster } from './harness/cluster.js'
import { listOffset } from './harness/raw-reads.js'

// A broker that is killed after DeleteRecords returns with its old log start, its old high watermark, and only its
// newest leader epoch. That resembles a log that was emptied and began again, but it is the best log.

const TOPICS = ['behind', 'diverged']
const NEVER_MS = '3600000'

ownFolder()
let kafka: TestCluster
afterAll(() => kafka?.dispose())

async function write(topic: string, count: number, text: string): Promise<void> {
  for (let n = 0; n < count; n++) await kafka.produce(topic, 0, [`${text} ${n}`], { acks: -1 })
}

async function lose(id: number): Promise<void> {
  await kafka.broker(id).kill()
  await kafka.untilFenced(id)
}

async function untilEach(what: string, leader: number, inSync?: number): Promise<void> {
  for (const topic of TOPICS) {
    await kafka.untilDescribed(
      topic,
      what,
      ([view]) => view?.leader === leader && (inSync === undefined || view.isr.length === inSync),
    )
  }
}

test('recover elects a log with a shortened epoch history, and repairs what had diverged below it', async () => {
  kafka = await startCluster({
    version: '4.4.0',
    config: {
      'log.flush.start.offset.checkpoint.interval.ms': NEVER_MS,
      'replica.high.watermark.checkpoint.interval.ms': NEVER_MS,
    },
  })
  for (const topic of TOPICS) {
    await kafka.createTopic(topic, [[1, 3, 2]])
    await write(topic, 5, 'agreed')
  }
  await lose(2)
  await lose(3)
  await write('diverged', 3, 'of 1 alone')
  await lose(1)
  await kafka.start(2, 3)
  await untilEach('no leader', -1)
  for (const topic of TOPICS) await kafka.elect('unclean', topic, 0)
  await untilEach('2 in sync under 3', 3, 2)
  const acknowledged = new Map()
  for (const topic of TOPICS) {
    await write(topic, 10, 'of 3 and 2')
    acknowledged.set(topic, await kafka.consume(topic, 0))
    await kafka.deleteRecords(topic, 0, 12, 3)
    // Kafka writes the shortened history in the background, so a kill can come first.
    const history = join(kafka.broker(2).logDirOf(topic, 0), `${topic}-0`, 'leader-epoch-checkpoint')
    await expect.poll(() => readFileSync(history, 'utf8'), { timeout: 30_000 }).toMatch(/^0\n1\n\d+ 12\n$/)
  }
  await lose(2)
  await lose(3)
  await kafka.start(1, 2)
  for (const topic of TOPICS) {
    await kafka.untilDescribed(topic, 'only 3 offline', ([view]) => view?.offlineReplicas.join() === '3')
    expect(await listOffset(kafka.broker(2), topic, 0, EARLIEST_TIMESTAMP)).toMatchObject({
      offset: 0,
      leaderEpoch: -1,
    })
  }

  const server = ['--bootstrap-server', kafka.bootstrapServers]
  const declare = async (disks: string) =>
    expect((await recovery('declare', '--broker', '3', '--disks', disks, ...server)).stdout).toContain(`are ${disks}`)
  // Broker 2 must not pass for a follower that has copied the emptied log of broker 3.
  await declare('emptied')
  expect.soft((await recovery('recover', '--dry-run', '--all', ...server)).stdout).toContain('Elect broker 2')
  await declare('gone')
  const ran = await recovery('recover', '--yes', '--accept', 'betterMissing', ...server)
  expect([ran.exit, ran.stdout + ran.stderr]).toEqual([1, expect.stringContaining('unprovenDeletion')])

  expect(await kafka.consume('behind', 0)).toEqual(acknowledged.get('behind'))
  const replayed = [0, 1, 2].map((n) => ({ value: `of 1 alone ${n}` }))
  expect(await kafka.consume('diverged', 0)).toMatchObject([...acknowledged.get('diverged'), ...replayed])

  const { totals } = documentOf(await recovery('incident', 'show', '--json', ...server))
  expect(totals.differing).toEqual([{ topic: 'diverged', partition: 0, broker: 1, from: 5, to: 7 }])
  await untilEach('1 in sync under 2', 2, 2)

  await lose(1)
  await untilEach('2 alone', 2, 1)
  await declare('emptied')
  const { stdout } = await recovery('status', ...server)
  expect(stdout).toContain('Start broker 1')
  expect(stdout).not.toContain('emptied log')
  await kafka.start(1)
  await untilEach('1 in sync under 2', 2, 2)

  await declare('gone')
  expect(
    await recovery('recover', '--step', 'repairReplicas', '--yes', '--accept', 'fewerReplicas', ...server),
  ).toMatchObject({ exit: 0 })
  await kafka.elect('preferred', 'diverged', 0)
  await kafka.untilDescribed('diverged', '1 to lead', ([view]) => view?.leader === 1)
  expect(await kafka.consume('diverged', 0)).toMatchObject([...acknowledged.get('diverged'), ...replayed])

  expect(await recovery('recover', '--yes', '--accept', 'unprovenDeletion', ...server)).toMatchObject({ exit: 0 })
  for (const [topic, leader] of [
    ['behind', 2],
    ['diverged', 1],
  ] as const)
    expect(await listOffset(kafka.broker(leader), topic, 0, EARLIEST_TIMESTAMP)).toMatchObject({ offset: 12 })
})
