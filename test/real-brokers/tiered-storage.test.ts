import { mkdirSync, renameSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { FetchRecords, LOCAL_LOG_REPLICA_ID } from '../../src/kafka/protocol/rpc/fetch.js'
import { ACCEPT_ALL, documentOf, ownFolder, recovery } from '../cli/harness.js'
import { startCluster, type TestCluster } from './harness/cluster.js'
import { kafkaJars } from './harness/jars.js'
import { removeFolder, temporaryFolder } from './harness/leftovers.js'
import { listOffset } from './harness/raw-reads.js'
import { connectTo, replicaBatches, valuesOf } from './harness/replica-records.js'
import { until } from './harness/until.js'

// Records whose segments are in tiered storage alone are none of a replica's own log: a broker says so, and gives those that it has itself.

const SOURCE = fileURLToPath(new URL('harness/java/RemoteFiles.java', import.meta.url))
const EARLIEST = -2n
const EARLIEST_LOCAL = -4n
const value = (n: number) => `${n} `.repeat(300_000)

const own = ownFolder()
const folder = temporaryFolder()
let kafka: TestCluster
const server = () => ['--bootstrap-server', kafka.bootstrapServers]

async function write(from: number, end: number) {
  for (let n = from; n < end; n++) await kafka.produce('tiered', 0, [value(n)], { acks: -1 })
}

async function kill(broker: number) {
  await kafka.broker(broker).kill()
  await kafka.untilFenced(broker)
}

beforeAll(async () => {
  const { classpath } = await kafkaJars('4.4.0')
  await execa('javac', ['-cp', classpath, '-d', `${folder}/classes`, SOURCE])
  mkdirSync(`${folder}/segments`)
  kafka = await startCluster({
    version: '4.4.0',
    // Broker 4 keeps the metadata of tiered storage online.
    brokers: 4,
    logDirsPerBroker: 1,
    config: {
      'remote.log.storage.system.enable': 'true',
      'remote.log.storage.manager.class.name': 'RemoteFiles',
      'remote.log.storage.manager.class.path': `${folder}/classes/`,
      'rsm.config.dir': `${folder}/segments`,
      'remote.log.metadata.manager.listener.name': 'PLAINTEXT',
      'rlmm.config.remote.log.metadata.topic.replication.factor': '4',
      'rlmm.config.remote.log.metadata.topic.min.isr': '1',
      'remote.fetch.max.wait.ms': '10000',
      'log.initial.task.delay.ms': '0',
      'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
      'remote.log.manager.task.interval.ms': '500',
      'log.retention.check.interval.ms': '1000',
    },
  })
  await kafka.createTopic('tiered', [[1, 2, 3]], {
    'remote.storage.enable': 'true',
    'segment.bytes': '1048576',
    // By size, not by age: so the newest segments stay where they are.
    'local.retention.bytes': '2000000',
    'local.retention.ms': '-1',
    'retention.ms': '-1',
    'file.delete.delay.ms': '1000',
  })
  await write(0, 1)
  await kill(3)
  await write(1, 8)
})
afterAll(async () => {
  await kafka?.dispose()
  removeFolder(folder)
})

it('below its local log start a replica answers that they have moved, from there on it gives its own', async () => {
  const starts = await until('old segments to be in tiered storage alone', async () => {
    const local = await Promise.all([1, 2].map((id) => listOffset(kafka.broker(id), 'tiered', 0, EARLIEST_LOCAL, 8)))
    const seen = local.map(({ offset }) => offset)
    // Four segments of 600 kB stay: without one more the log would be below its local size.
    return seen.every((offset) => offset === 4) ? { done: seen } : { seen }
  })
  expect((await listOffset(kafka.broker(1), 'tiered', 0, EARLIEST)).offset).toBe(0)
  const cluster = await connectTo(kafka)
  try {
    for (const [index, broker] of [1, 2].entries()) {
      const topics = [{ topic: 'tiered', partitions: [{ partition: 0, fetchOffset: 0n, partitionMaxBytes: 1 }] }]
      const request = { replicaId: LOCAL_LOG_REPLICA_ID, maxWaitMs: 0, minBytes: 0, topics }
      expect((await kafka.broker(broker).ask(FetchRecords, request)).responses[0]!.partitions[0]!.errorCode).toBe(109)
      const local = valuesOf(await replicaBatches(cluster, broker, 'tiered', 0, starts[index]))
      expect(local.map((text) => text.length)).toEqual(
        Array.from({ length: 8 - starts[index]! }, () => value(0).length),
      )
    }
  } finally {
    await cluster.close()
  }
})

it('the local records are saved while tiered storage fails, and the others once it works', async () => {
  for (const broker of [2, 1]) await kill(broker)
  await kafka.start(2, 3)
  await kafka.untilAlive([2, 3, 4])
  const options = ['--salvage', own.path('saved'), ...ACCEPT_ALL, '--yes', '--json', ...server()]
  const elect = () => recovery('elect', '--leader', 'tiered-0=3', ...options)
  renameSync(`${folder}/segments`, `${folder}/hidden`)
  const partial = await elect()
  renameSync(`${folder}/hidden`, `${folder}/segments`)
  expect(partial).toMatchObject({ exit: 1, stderr: expect.stringContaining('below 4 from tiered storage') })
  expect(documentOf(partial)).toMatchObject({ salvage: { lost: 7, saved: 4 }, summary: { skipped: 1 } })
  // A broker that has just started loads the metadata of tiered storage first.
  await expect
    .poll(async () => documentOf(await elect()), { timeout: 90_000 })
    .toMatchObject({ salvage: { lost: 7, saved: 7 }, summary: { elected: 1 } })
})

it('saved records are produced once, although the election point and their copies are remote', async () => {
  const produceOnceRemote = async (offset: number) => {
    const localStart = async () => (await listOffset(kafka.broker(3), 'tiered', 0, EARLIEST_LOCAL, 8)).offset
    await expect.poll(localStart, { timeout: 120_000 }).toBeGreaterThan(offset)
    const ran = await recovery('salvage', 'produce', own.path('saved'), '--yes', '--json', ...server())
    expect(ran.exit, ran.stderr).toBe(0)
    return documentOf(ran)
  }
  await write(10, 16)
  expect(await produceOnceRemote(1)).toMatchObject({ records: 7 })
  expect(await produceOnceRemote(7)).toMatchObject({ records: 0, producedBefore: ['tiered-0'] })
  const numbers = (await kafka.consume('tiered', 0)).map((record) => Number.parseInt(String(record.value), 10))
  expect(numbers).toEqual([0, 10, 11, 12, 13, 14, 15, 1, 2, 3, 4, 5, 6, 7])
})
