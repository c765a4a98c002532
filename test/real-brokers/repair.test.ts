import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Produce } from '../../src/kafka/protocol/rpc/produce.js'
import { documentOf, ownFolder, recovery } from '../cli/harness.js'
import { unwrapped } from '../cli/played.js'
import { startCluster, type TestCluster } from './harness/cluster.js'
import { followRepair } from './harness/follow-repair.js'
import { recordBatch } from './harness/records.js'
import { until } from './harness/until.js'

// Repairs of real brokers by the printed steps alone: a directory that is taken out of log.dirs while records are written all the time, and two
// that fail together. (The disk of a last leader that is replaced: log-dirs.test.ts.)

ownFolder()
const PARTITIONS = [0, 1, 2, 3, 4, 5]
let kafka: TestCluster
beforeAll(async () => {
  kafka = await startCluster({ version: '4.4.0', logDirsPerBroker: 3 })
  // One after the other: a broker puts each replica where there are fewest, so every directory gets some of each topic.
  await kafka.createTopic(
    'ledger',
    PARTITIONS.map(() => [1, 2, 3]),
  )
  await kafka.createTopic(
    'strict',
    PARTITIONS.map(() => [1, 2]),
    { 'min.insync.replicas': '2' },
  )
  await kafka.createTopic(
    'alone',
    PARTITIONS.map(() => [1]),
  )
  await kafka.createTopic(
    'pair',
    PARTITIONS.map(() => [2, 3]),
  )
  // Leaders are named before their folders are there.
  for (const [broker, topic] of [
    [1, 'ledger'],
    [1, 'strict'],
    [1, 'alone'],
    [2, 'pair'],
  ] as const) {
    await until(`broker ${broker} to make the folders of ${topic}`, () => ({
      done: PARTITIONS.map((partition) => kafka.broker(broker).logDirOf(topic, partition)),
    }))
  }
})
afterAll(async () => {
  await kafka?.dispose()
})

interface Place {
  readonly topic: string
  readonly partition: number
}
const server = () => ['--bootstrap-server', kafka.bootstrapServers]
function repairOf(broker: number, disk: string) {
  const repair = (...args: readonly string[]) =>
    recovery('repair', '--broker', String(broker), '--log-dir', disk, ...args, ...server())
  const directory = async () =>
    documentOf(await repair('--json')).logDirs.find(({ path }: { path: string }) => path === disk)
  return { repair, directory }
}
const numbers = (list: readonly Place[], topic: string): number[] =>
  list.filter((one) => one.topic === topic).map(({ partition }) => partition)

/** Partitions of a topic that a broker keeps in this directory. */
function inDirectory(broker: number, topic: string, disk: string): number[] {
  const found = PARTITIONS.filter((partition) => kafka.broker(broker).logDirOf(topic, partition) === disk)
  expect(found.length).toBeGreaterThan(0)
  expect(found.length).toBeLessThan(PARTITIONS.length)
  return found
}
const without = (some: readonly number[]) => PARTITIONS.filter((one) => !some.includes(one))

/** Writes to all partitions of a topic until stopped; what was acknowledged, by partition. */
function producing(topic: string): { stop(): Promise<ReadonlyMap<number, readonly string[]>>; taken(): number } {
  const acknowledged = new Map(PARTITIONS.map((partition): [number, string[]] => [partition, []]))
  let going = true
  const writers = PARTITIONS.map(async (partition) => {
    for (let n = 0; going; n++) {
      const value = `${partition} ${n}`
      await kafka.produce(topic, partition, [value], { acks: -1 })
      acknowledged.get(partition)!.push(value)
      // Steadily, not as fast as two cores can.
      await delay(10)
    }
  })
  return {
    taken: () => Math.min(...[...acknowledged.values()].map(({ length }) => length)),
    async stop() {
      going = false
      await Promise.all(writers)
      return acknowledged
    },
  }
}

test('taken out of log.dirs by the printed steps while records are written: nothing acknowledged is lost', async () => {
  const disk = kafka.broker(1).logDirs[1]!
  const { repair, directory } = repairOf(1, disk)
  const lost = {
    ledger: inDirectory(1, 'ledger', disk),
    strict: inDirectory(1, 'strict', disk),
    alone: inDirectory(1, 'alone', disk),
  }
  // A log that was never written could be an emptied one, once its broker leads it alone: that would be an alarm.
  for (const topic of ['alone', 'strict']) {
    for (const partition of PARTITIONS) await kafka.produce(topic, partition, ['a'], { acks: -1 })
  }
  expect(await repair()).toMatchObject({ exit: 0, stdout: expect.stringContaining('No step of the recovery') })
  const ledger = producing('ledger')
  await kafka.broker(1).failLogDir(disk)
  await kafka.untilDescribed('alone', 'those of the failed directory to be offline', (views) =>
    views.every(({ partition, leader }) => leader < 0 === lost.alone.includes(partition)),
  )

  // The diagnosis against what the cluster shows.
  const dirs = documentOf(await recovery('log-dirs', '--json', ...server())).logDirs
  expect(dirs.find((one: { broker: number; path: string }) => one.broker === 1 && one.path === disk)).toMatchObject({
    state: 'offline',
    replicas: null,
  })
  const found = await directory()
  expect(found).toMatchObject({ standing: 'failed', partitionsFrom: 'derived' })
  for (const topic of ['ledger', 'strict', 'alone'] as const)
    expect(numbers(found.partitions, topic)).toEqual(lost[topic])
  expect(unwrapped((await repair()).stdout)).toMatch(/KEEP .* has the only copy of .*alone-.*"Error while"/)
  expect(await kafka.broker(1).log()).toMatch(new RegExp(`Error while .*${disk}`))

  const removal = ['--method', 'remove', '--run', 'stop', '--yes']
  expect(await repair(...removal)).toMatchObject({ exit: 4, stderr: expect.stringContaining('has the only copy') })
  const writtenOff = lost.alone.flatMap((partition) => ['--write-off', `alone-${partition}`])
  // Without a command for the stop, this only records the method.
  expect((await repair(...removal, ...writtenOff)).exit).not.toBe(0)
  const line = /log\.dirs=\S+/.exec((await repair('--method', 'remove')).stdout)![0]
  const taken = await followRepair(kafka, 1, async () => {
    await expectCostOfStop()
    await kafka.broker(1).undoFailedLogDir(disk)
    await kafka.broker(1).setLogDirs(line)
  })
  expect(taken.filter((name) => /^(stop|start)/.test(name))).toEqual(['stop 1', 'start 1'])
  // What was written off has no leader, or Kafka made the empty replica leader with the registration. Both were seen.
  await kafka.untilAlive([1, 2, 3])
  const watched = await repair('--watch')
  expect([0, 1], watched.stdout + watched.stderr).toContain(watched.exit)
  if (watched.exit === 0)
    expect((await kafka.describe('alone')).map(({ leader }) => leader)).toEqual(PARTITIONS.map(() => 1))

  const before = ledger.taken()
  await until('records to be taken after the repair', () =>
    ledger.taken() > before + 2 ? { done: undefined } : { seen: before },
  )
  const acknowledged = await ledger.stop()
  await kafka.untilDescribed('ledger', 'all in sync', (all) => all.every(({ isr }) => isr.length === 3))
  for (const [partition, values] of acknowledged) {
    const kept = new Set((await kafka.consume('ledger', partition)).map(({ value }) => value))
    expect(values.filter((value) => !kept.has(value))).toEqual([])
  }
  expect(kafka.broker(1).logDirs).toHaveLength(2)
  for (const partition of PARTITIONS) expect(kafka.broker(1).logDirOf('ledger', partition)).not.toBe(disk)
  for (const partition of without(lost.alone)) expect(await kafka.consume('alone', partition)).toHaveLength(1)
})

/** While broker 1 is away: what had no copy in sync elsewhere has no leader, what was under min ISR refuses producers. */
async function expectCostOfStop(): Promise<void> {
  expect((await kafka.describe('alone')).every(({ leader }) => leader < 0)).toBe(true)
  for (const topic of ['ledger', 'strict'] as const) {
    const views = await kafka.describe(topic)
    expect(views.every(({ leader, isr }) => leader > 1 && !isr.includes(1))).toBe(true)
  }
  for (const partition of PARTITIONS) {
    const { responses } = await kafka.broker(2).rpc(Produce, 8, {
      acks: -1,
      timeoutMs: 5_000,
      topicData: [{ name: 'strict', partitionData: [{ index: partition, records: await recordBatch(['refused']) }] }],
    })
    const NOT_ENOUGH_REPLICAS = 19
    expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(NOT_ENOUGH_REPLICAS)
  }
}

test('two directories of a broker fail together: each has its own partitions, and one start waits for the elections of both', async () => {
  const [, first = '', second = ''] = kafka.broker(2).logDirs
  const one = { ...repairOf(2, first), lost: inDirectory(2, 'pair', first) }
  const other = { ...repairOf(2, second), lost: inDirectory(2, 'pair', second) }
  for (const partition of PARTITIONS) await kafka.produce('pair', partition, ['a', 'b'], { acks: -1 })
  await kafka.broker(3).kill()
  await kafka.untilDescribed('pair', '2 alone in sync', (views) => views.every(({ isr }) => isr.join() === '2'))
  for (const partition of PARTITIONS) await kafka.produce('pair', partition, ['c'], { acks: -1 })
  // Looked at while all of it was well.
  expect((await one.directory()).standing).toBe('online')
  await Promise.all([first, second].map((path) => kafka.broker(2).failLogDir(path)))
  await kafka.broker(3).start()
  await kafka.untilDescribed('pair', 'those of both to have no leader', (views) =>
    views.every(({ partition, leader }) => leader < 0 === [...one.lost, ...other.lost].includes(partition)),
  )
  for (const { directory, lost } of [one, other]) expect(numbers((await directory()).partitions, 'pair')).toEqual(lost)
  for (const { repair } of [one, other])
    expect((await repair('--method', 'replace', '--run', 'start', '--yes')).exit).toBe(4)
  const givenUp = async () =>
    documentOf(await recovery('incident', 'show', '--json', ...server())).partitions.filter(
      ({ topic, givenUp }: Place & { givenUp?: number }) => topic === 'pair' && givenUp === 1,
    )
  expect((await one.repair('--run', 'elect', '--yes')).exit).toBe(0)
  // Broker 2 alone had the last record, which an earlier reading has shown. Replacing its disks gives that record up.
  expect(numbers(await givenUp(), 'pair')).toEqual([...one.lost, ...other.lost].sort())
  expect(unwrapped((await one.repair()).stdout)).toContain(`format --ignore-formatted --cluster-id ${kafka.clusterId}`)
  const taken = await followRepair(kafka, 2, async () => {
    for (const path of [first, second]) {
      await kafka.broker(2).undoFailedLogDir(path)
      await kafka.broker(2).emptyLogDir(path)
    }
    await kafka.broker(2).formatMissingDirs()
  })
  expect(taken).toEqual(['stop 2', 'start 2'])
  for (const { repair } of [one, other]) {
    const watched = await repair('--watch')
    expect(watched.exit, watched.stdout + watched.stderr).toBe(0)
  }
  for (const partition of [...one.lost, ...other.lost]) {
    const [view] = (await kafka.describe('pair')).filter((each) => each.partition === partition)
    expect(view).toMatchObject({ leader: 3 })
    expect((await kafka.consume('pair', partition)).map(({ value }) => value)).toEqual(['a', 'b'])
  }
})
