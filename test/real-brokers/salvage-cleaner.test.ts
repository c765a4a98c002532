import { afterAll, beforeAll, expect, test } from 'vitest'
import type { ConnectedCluster } from '../../src/kafka/cluster/connect.js'
import { recordsOf } from '../../src/kafka/records/read-records.js'
import { systemClock } from '../../src/lib/clock.js'
import { systemProcesses } from '../../src/lib/files/process-table.js'
import type { Finding } from '../../src/salvage/produce/findings.js'
import { produceSaved } from '../../src/salvage/produce/produce.js'
import { planProduce } from '../../src/salvage/produce/produce-plan.js'
import type { ClusterToProduce } from '../../src/salvage/produce/target.js'
import type { Span } from '../../src/salvage/reading/places.js'
import { ACCEPT_ALL, documentOf, ownFolder, recovery, reportPathOf } from '../cli/harness.js'
import { CHOICE } from '../salvage/produce/producing.js'
import { startCluster, type TestCluster } from './harness/cluster.js'
import { connectTo, replicaBatches } from './harness/replica-records.js'

// Replays into compacted topics with segments of 1 MiB, while a producer writes and the log cleaner is busy.

const own = ownFolder()
const CONFIG = { 'cleanup.policy': 'compact', 'segment.bytes': '1048576', 'min.cleanable.dirty.ratio': '0' }
const SAVED_KEYS = { busy: 20_000, kept: 800, unread: 800, live: 20_000 }
const POLL = { timeout: 120_000, interval: 200 }

let kafka: TestCluster
let cluster: ConnectedCluster
const server = () => ['--bootstrap-server', kafka.bootstrapServers]
const replay = (topic: string) =>
  recovery('salvage', 'produce', own.path('saved'), '--topic', topic, '--yes', '--json', ...server())
const range = (from: number, length: number) => Array.from({ length }, (_, index) => from + index)
const write = (topic: string, keys: readonly number[], value: string) =>
  kafka.produce(
    topic,
    0,
    keys.map((key) => `${key}=${value}`),
    { acks: -1, isKeyed: true },
  )

async function logOf(topic: string) {
  return (await replicaBatches(cluster, 2, topic)).flatMap((batch) => [...recordsOf(batch)])
}

async function tableOf(topic: string) {
  return new Map((await logOf(topic)).map(({ key, value }) => [Number(String(key)), String(value).split('=')[1]]))
}

beforeAll(async () => {
  kafka = await startCluster({ version: '4.4.0', brokers: 2, config: { 'log.cleaner.backoff.ms': '200' } })
  const topics = Object.keys(SAVED_KEYS)
  await kafka.createTopics(topics.map((name) => ({ name, assignment: [[1, 2]], config: CONFIG })))
  for (const topic of topics) await write(topic, [0], 'first')
  await kafka.broker(2).stop()
  for (const [topic, keys] of Object.entries(SAVED_KEYS)) {
    for (let key = 0; key < keys; key += 400) await write(topic, range(key, 400), 's'.repeat(2000))
  }
  await kafka.broker(1).kill()
  await kafka.untilFenced(1)
  await kafka.start(2)
  await kafka.untilAlive([2])
  const elected = await recovery(
    'elect',
    ...topics.flatMap((topic) => ['--leader', `${topic}-0=2`]),
    ...ACCEPT_ALL,
    '--yes',
    ...server(),
  )
  expect(elected.exit, elected.stderr).toBe(0)
  const disks = ['--log-dir', kafka.broker(1).logDirs.join(), '--report', reportPathOf(elected)]
  const taken = await recovery('salvage', 'take', ...disks, '--output', own.path('saved'))
  expect(taken.exit, taken.stderr).toBe(0)
  cluster = await connectTo(kafka)
})

afterAll(async () => {
  await cluster?.close()
  await kafka?.dispose()
})

/** Runs the replay in this process. `around` gets each Produce request, and may cut the replay off from the cluster. */
async function replayWith(topic: string, around: (nth: number, send: () => Promise<unknown>) => Promise<unknown>) {
  let [sent, isCutOff] = [0, false]
  const connected = <T>(request: () => Promise<T>) => (isCutOff ? Promise.reject(new Error('cut off')) : request())
  const stop = new AbortController()
  const through: ClusterToProduce = {
    readPartitions: (...given) => connected(() => cluster.readPartitions(...given)),
    readReplicaLogs: (...given) => cluster.readReplicaLogs(...given),
    records: {
      ...cluster.records,
      produce: async (...given) => {
        let answer: ReturnType<typeof cluster.records.produce> | undefined
        const send = () => (answer ??= cluster.records.produce(...given))
        isCutOff = (await around(++sent, send)) === 'cut off'
        if (isCutOff) stop.abort()
        return connected(send)
      },
    },
  }
  const { clusterId } = await cluster.readPartitions([{ topic, partition: 0 }])
  const plan = await planProduce(through, clusterId, [own.path('saved')], { ...CHOICE, topic: [topic] })
  const options = { requestTimeoutMs: 30_000, stop: stop.signal, onStored: () => {} }
  return (await produceSaved(through, plan, { clock: systemClock, processes: systemProcesses }, options)).partitions
}

/** Rolls the active segment, and waits until the cleaner has passed everything that was written before. */
async function clean(topic: string): Promise<void> {
  const offset = await write(topic, [-1, -1], 'twice')
  for (const key of [-2, -3]) await write(topic, [key], 'r'.repeat(600_000))
  const first = async () => [...recordsOf((await replicaBatches(cluster, 2, topic, 0, offset))[0]!)][0]!.offset
  await expect.poll(first, POLL).toBeGreaterThan(offset)
}

test('every value that a producer writes during the replay stays', async () => {
  const newer = range(0, 100).map((index) => 100 + 199 * index)
  const partitions = await replayWith('busy', async (nth) => {
    // Some of the keys are in this very batch, and the others are still to be replayed.
    if (nth === 1) await write('busy', newer, 'newer')
    if (nth === 35) await clean('busy')
  })
  const table = await tableOf('busy')
  expect(newer.filter((key) => table.get(key) !== 'newer').length, 'lost values').toBe(0)
  expect(range(0, SAVED_KEYS.busy).filter((key) => !table.has(key))).toEqual([])
  expect(partitions).toMatchObject([{ failure: null, findings: [] }])
  expect((await replay('busy')).exit).toBe(0)
})

test('the next run restores a covered value that the cleaner has removed meanwhile', async () => {
  await replayWith('kept', async (nth) => (nth === 1 ? write('kept', [7], 'newer') : 'cut off'))
  await clean('kept')
  expect((await logOf('kept')).filter(({ value }) => String(value) === '7=newer')).toEqual([])
  const ran = await replay('kept')
  expect([ran.exit, documentOf(ran).findings, (await tableOf('kept')).get(7)?.slice(0, 5)]).toEqual([0, [], 'newer'])
})

test('an offset that was cleaned before any run read it is reported, with exit code 1', async () => {
  await replayWith('unread', async (_, send) => {
    await write('unread', [7], 'newer')
    await send()
    return 'cut off'
  })
  await clean('unread')
  for (const ran of [await replay('unread'), await replay('unread')]) {
    expect(ran).toMatchObject({ exit: 1, stderr: expect.stringContaining('may have replaced') })
    expect(documentOf(ran).findings).toMatchObject([{ code: 'maybeOverwritten', ranges: [{ from: 1, to: 1 }] }])
  }
})

test('a producer that never pauses loses no value at an offset that is not reported', async () => {
  let isRunning = true
  const running = replay('live').finally(() => {
    isRunning = false
  })
  // Each key is written once, in an order that spreads over all batches. The hot key gives the cleaner work.
  const offsets = new Map<number, number>()
  while (isRunning && offsets.size < SAVED_KEYS.live) {
    const key = (offsets.size * 617) % SAVED_KEYS.live
    offsets.set(key, await write('live', [key, -9], 'newer'))
  }
  const ran = await running
  const reported: Span[] = documentOf(ran).findings.flatMap(({ ranges }: Finding) => ranges)
  const table = await tableOf('live')
  const lost = [...offsets].flatMap(([key, offset]) => (table.get(key) === 'newer' ? [] : offset))
  expect(lost.filter((offset) => !reported.some(({ from, to }) => from <= offset && offset <= to))).toEqual([])
  expect(ran.exit, ran.stderr).toBe(reported.length === 0 ? 0 : 1)
})
