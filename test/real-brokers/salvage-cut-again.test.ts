import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { beforeAll, expect, test } from 'vitest'
import { recordsOf } from '../../src/kafka/records/read-records.js'
import { JOURNAL_NAME } from '../../src/salvage/produce/produce-journal.js'
import { ACCEPT_ALL, documentOf, ownFolder, recovery, start } from '../cli/harness.js'
import type { TestCluster } from './harness/cluster.js'
import { produceWithJava } from './harness/java-producer.js'
import { connectTo, replicaBatches } from './harness/replica-records.js'
import { reusedCluster } from './harness/reused-cluster.js'

// On real brokers: another unclean election cuts a part of what `salvage produce` has produced, and others write to the topic then.

const own = ownFolder()
const TOPIC = 'orders'
const [BEFORE, LOST, NEW] = [5, 300, 3]
let kafka: TestCluster
let folder: string

const server = () => ['--bootstrap-server', kafka.bootstrapServers]
const write = (from: number, count: number) =>
  produceWithJava(kafka, [{ topic: TOPIC, compression: 'lz4', from, count }])

async function kill(broker: number): Promise<void> {
  await kafka.broker(broker).kill()
  await kafka.untilFenced(broker)
}

beforeAll(async () => {
  folder = own.path('saved')
  kafka = await reusedCluster()
  // Some hundred batches, from 2023.
  const config = { 'retention.ms': '-1', 'max.message.bytes': '250000' }
  await kafka.createTopics([{ name: TOPIC, assignment: [[1, 2, 3]], config }])
  await write(0, BEFORE)
  await kill(3)
  await write(BEFORE, LOST)
  await kill(2)
  await kill(1)
  await kafka.start(2, 3)
  await kafka.untilAlive([2, 3])
})

async function elect(broker: number, ...options: string[]): Promise<void> {
  const args = ['--leader', `${TOPIC}-0=${broker}`, ...options, ...ACCEPT_ALL, '--yes', ...server()]
  const elected = await recovery('elect', ...args)
  expect(elected.exit, elected.stderr).toBe(0)
}

/** Kills it once it has announced some batches. */
async function produceInPart(): Promise<void> {
  const running = start('kafka-recovery', ['salvage', 'produce', folder, '--yes', ...server()])
  const announced = async () => {
    const journal = await readFile(join(folder, JOURNAL_NAME), 'utf8').catch(() => '')
    return journal.split('"sending"').length - 1
  }
  while ((await announced()) < 8) await setTimeout(2)
  running.kill('SIGKILL')
  await running
}

/** Of each record on this broker: its number. */
async function recordsOn(broker: number): Promise<number[]> {
  const cluster = await connectTo(kafka)
  try {
    const batches = await replicaBatches(cluster, broker, TOPIC)
    return batches.flatMap((batch) => [...recordsOf(batch)].map(({ key }) => Number(String(key).slice('key '.length))))
  } finally {
    await cluster.close()
  }
}
const numbers = (from: number, count: number) => Array.from({ length: count }, (_, n) => from + n)

test('salvage produce goes on behind what an unclean election has left of it', async () => {
  await elect(3, '--salvage', folder)
  await produceInPart()
  // What broker 2 has by now is all that will be left.
  await kill(2)
  const produce = () => recovery('salvage', 'produce', folder, '--yes', '--json', ...server())
  const whole = await produce()
  expect(whole.exit, whole.stderr).toBe(0)
  await kill(3)
  await kafka.start(2)
  await kafka.untilAlive([2])
  await elect(2)
  const left = await recordsOn(2)
  expect(left.length).toBeGreaterThan(BEFORE)
  expect(left.length).toBeLessThan(BEFORE + LOST)
  await write(BEFORE + LOST, NEW)

  const again = await produce()
  expect(again.exit, again.stderr).toBe(0)
  expect(documentOf(again)).toMatchObject({ records: LOST, byEarlierRuns: left.length - BEFORE })
  const rest = numbers(left.length, BEFORE + LOST - left.length)
  expect(await recordsOn(2)).toEqual([...numbers(0, left.length), ...numbers(BEFORE + LOST, NEW), ...rest])
  expect(documentOf(await produce())).toMatchObject({ records: 0, producedBefore: [`${TOPIC}-0`] })
})
