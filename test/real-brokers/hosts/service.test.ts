import { execFileSync } from 'node:child_process'
import { closeSync, openSync, readFileSync, renameSync, rmSync, truncateSync, writeSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { Produce } from '../../../src/kafka/protocol/rpc/produce.js'
import { unwrapped } from '../../cli/played.js'
import { sharedCluster } from '../guided/stage.js'
import type { TestBroker } from '../harness/broker.js'
import { recordBatch } from '../harness/records.js'
import { WireClient } from '../harness/wire.js'
import { underRestartLoops } from './restart-loops.js'

const REQUEST_THREADS = 4
const current = sharedCluster({
  brokers: 3,
  config: {
    'num.io.threads': `${REQUEST_THREADS}`,
    'offsets.topic.num.partitions': '3',
    'offsets.topic.replication.factor': '3',
  },
})

function fileOf(broker: TestBroker, topic: string, offset: number, suffix: string): string {
  return join(broker.logDirOf(topic, 0), `${topic}-0`, `${String(offset).padStart(20, '0')}.${suffix}`)
}

/** Changes a value in a segment for this test only. The folder of a deleted topic stays for a minute, and later tests read it. */
function damage(segment: string, value: string): void {
  const file = openSync(segment, 'r+')
  const at = readFileSync(segment).indexOf(value)
  writeSync(file, value.toUpperCase(), at)
  onTestFinished(() => {
    writeSync(file, value, at)
    closeSync(file)
  })
}

test('the leadership leaves a damaged log, so that its readers go on, and that replica is repaired', async () => {
  const stage = current()
  const { kafka, auditor } = stage
  await kafka.createTopics([stage.topic('damaged', [1, 3, 2])])
  await kafka.broker(3).stop()
  const values = ['first', 'second', 'third']
  for (const value of values) await kafka.produce('damaged', 0, [value], { acks: -1 })
  const segment = fileOf(kafka.broker(1), 'damaged', 0, 'log')
  damage(segment, 'second')
  await kafka.start(3)
  const { robot } = await underRestartLoops(stage)

  const said = unwrapped((await robot.run('recover', '--yes')).stdout)
  expect(said).toMatch(/Move the leadership of damaged-0 .* damaged at offset 1\./)
  await kafka.untilDescribed('damaged', 'a whole ISR', ([view]) => view?.leader === 2 && view.isr.length === 3)
  await robot.succeed('recover', '--yes')
  expect(readFileSync(segment).includes('second')).toBe(true)
  expect(await auditor.committedValues('damaged', 0)).toEqual(values)
})

test('a damaged leader without an in-sync follower is replaced as advised, and no committed record is lost', async () => {
  const stage = current()
  const { kafka, auditor } = stage
  await kafka.createTopics([stage.topic('alone', [1, 3], { 'min.insync.replicas': '2' })])
  for (const value of ['first', 'second']) await kafka.produce('alone', 0, [value], { acks: -1 })
  // The leader appends behind a hole, which it cannot read past.
  const segment = fileOf(kafka.broker(1), 'alone', 0, 'log')
  truncateSync(segment, readFileSync(segment).indexOf('first') + 'first'.length + 1)
  await kafka.produce('alone', 0, ['behind'], { acks: 1 })
  await kafka.untilDescribed('alone', 'a lone leader', ([view]) => view?.isr.join() === '1')
  const { robot, supervisor } = await underRestartLoops(stage)

  const { stdout } = await robot.run('recover', '--step', 'wait-minIsr', '--skip')
  expect(unwrapped(stdout)).toMatch(/Broker 3 has all committed records.* Stop broker 1\./)
  await kafka.broker(1).stop()
  await kafka.untilDescribed('alone', 'an eligible leader', ([view]) => view?.leader === 3)
  expect(unwrapped((await robot.run('recover', '--yes')).stdout)).toMatch(
    /Saved 1 record.*Move the partition's folder out/,
  )
  renameSync(dirname(segment), join(kafka.folder, 'alone-0'))
  await robot.succeed('recover', '--yes').finally(supervisor.end)
  expect(await auditor.committedValues('alone', 0)).toEqual(['first', 'second', 'behind'])
})

test('damage that Kafka loads after a clean stop is named, and nothing is replayed over it', async () => {
  const stage = current()
  const { kafka } = stage
  await kafka.createTopics([stage.topic('only', [2], { 'min.insync.replicas': '1' })])
  // Kafka reads the segment only from its last index entry on, so the damage must lie several entries before that.
  for (let index = 0; index < 8; index += 1) await kafka.produce('only', 0, [`v${index}`.repeat(2_000)], { acks: -1 })
  await kafka.produce('only', 1, ['whole'], { acks: -1 })
  await kafka.broker(2).stop()
  const segment = fileOf(kafka.broker(2), 'only', 0, 'log')
  damage(segment, 'v1v1')
  const { robot, supervisor } = await underRestartLoops(stage)

  const accepted = ['recover', '--yes', '--accept', 'committedLoss,salvageIncomplete']
  expect(unwrapped((await robot.run(...accepted)).stdout)).toMatch(/Saved 6 records.*Or skip this step/)
  await robot.succeed('recover', '--step', 'fix-2', '--skip')
  const said = unwrapped(await robot.succeed(...accepted).finally(supervisor.end))
  expect(said).toMatch(/Replayed: 0 records/)
  expect(said).toMatch(/only-0 on its leader, broker 2, is damaged at offset 1\./)
})

test('a broker whose request threads hang on its disk is killed only as a named risk, and returns', async () => {
  const stage = current()
  const { kafka, auditor } = stage
  const leader = kafka.broker(1)
  await kafka.createTopics([stage.topic('hung', [1, 2, 3], { 'segment.ms': '1' })])
  await kafka.produce('hung', 0, ['kept'], { acks: -1 })
  // The next append rolls the segment, and opening a pipe in place of its producer snapshot never returns.
  const pipe = fileOf(leader, 'hung', 1, 'snapshot')
  execFileSync('mkfifo', [pipe])
  const { robot, supervisor } = await underRestartLoops(stage)
  const topicData = [{ name: 'hung', partitionData: [{ index: 0, records: await recordBatch(['unacknowledged']) }] }]
  const clients = await Promise.all(Array.from({ length: 2 * REQUEST_THREADS }, () => WireClient.connect(leader.port)))
  for (const client of clients) void client.send(Produce, 7, { acks: -1, timeoutMs: 1_000, topicData }).catch(() => {})

  const refused = await robot.run('recover', '--yes')
  expect(unwrapped(refused.stdout)).toMatch(/Stop broker 1, because it hangs.*--accept killHung/)
  expect([refused.exit, leader.isRunning]).toEqual([1, true])
  rmSync(pipe)
  await robot.succeed('recover', '--yes', '--accept', 'killHung').finally(supervisor.end)
  await kafka.untilAlive([1, 2, 3])
  expect(await auditor.probe('hung', 0)).toContain('kept')
})

test("a leader that advertises another broker's address is named, and its followers are not awaited", async () => {
  const stage = current()
  const { kafka } = stage
  await kafka.createTopics([stage.topic('misled', [2, 1], { 'min.insync.replicas': '2' })])
  await kafka.produce('misled', 0, ['kept'], { acks: -1 })
  await kafka.broker(2).stop()
  const restore = await kafka.broker(2).launchWith(() => ({
    'advertised.listeners': `PLAINTEXT://127.0.0.1:${kafka.broker(3).port}`,
    'replica.lag.time.max.ms': '2000',
  }))
  await kafka.untilDescribed('misled', 'a whole ISR', ([view]) => view?.isr.length === 2)
  await kafka.elect('preferred', 'misled', 0)
  await kafka.untilDescribed('misled', 'a lone leader', ([view]) => view?.isr.join() === '2')

  const { exit, stdout } = await (await stage.robot()).run('recover', '--yes')
  await restore()
  expect(unwrapped(stdout)).toMatch(/misled-0.* does not answer.*advertised\.listeners/)
  expect([exit, stdout.includes('Wait for the followers')]).toEqual([1, false])
})

test('a reassignment to a broker that is gone is cancelled', async () => {
  const stage = current()
  const { kafka, site, auditor } = stage
  await kafka.createTopics([stage.topic('moving', [1, 2], { 'min.insync.replicas': '1' })])
  await kafka.produce('moving', 0, ['kept'], { acks: -1 })
  await site.kill(3)
  expect(await kafka.reorder('moving', 0, [1, 3])).toBe(0)
  const robot = await stage.robot()
  await robot.succeed('declare', '--broker', '3', '--disks', 'gone')

  expect(await robot.succeed('recover', '--yes')).toContain('Cancel the reassignment of moving-0')
  await kafka.untilDescribed('moving', 'its old replicas', ([view]) => view?.replicas.join() === '1,2')
  expect(await auditor.probe('moving', 0)).toContain('kept')
})
