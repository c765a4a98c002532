import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type ConnectedCluster, connectCluster } from '../../src/kafka/cluster/connect.js'
import { recordsOf } from '../../src/kafka/records/read-records.js'
import { systemClock } from '../../src/lib/clock.js'
import { JOURNAL_NAME } from '../../src/salvage/produce/produce-journal.js'
import { replicaBatches } from '../../src/salvage/reading/replica-batches.js'
import { ACCEPT_ALL, documentOf, ownFolder, recovery, start } from '../cli/harness.js'
import { startCluster, type TestCluster } from './harness/cluster.js'
import { javaRecord, type ProduceJob, produceWithJava } from './harness/java-producer.js'

// On real brokers: what one replica alone holds is saved, another one is elected, and the saved records are produced again.

const own = ownFolder()
const TOPICS = ['plain', 'transactions', 'keyed', 'many'] as const
const CONFIGS: Readonly<Record<string, Record<string, string>>> = {
  keyed: { 'cleanup.policy': 'compact' },
  // Some hundred batches: their records are up to 200,000 bytes long.
  many: { 'max.message.bytes': '250000' },
}
const [BEFORE, LOST, MANY] = [5, 12, 600]
let kafka: TestCluster
let cluster: ConnectedCluster
let folder: string

const server = () => ['--bootstrap-server', kafka.bootstrapServers]
const numbers = (from: number, count: number) => Array.from({ length: count }, (_, n) => from + n)

function job(topic: string, from: number, count: number, transaction?: ProduceJob['transaction']): ProduceJob {
  const compression = topic === 'plain' ? 'zstd' : 'lz4'
  return { topic, compression, from, count, ...(transaction === undefined ? {} : { transaction }) }
}

beforeAll(async () => {
  folder = own.path('saved')
  kafka = await startCluster({
    version: '4.4.0',
    config: { 'transaction.state.log.replication.factor': '3', 'transaction.state.log.min.isr': '1' },
  })
  // The records are from 2023: brokers would delete them at once, and forget the producers of such records.
  const config = { 'retention.ms': '-1' }
  await kafka.createTopics(
    TOPICS.map((name) => ({
      name,
      assignment: [[1, 2, 3]],
      config: { ...config, ...(CONFIGS[name] ?? {}) },
    })),
  )
  await produceWithJava(
    kafka,
    TOPICS.map((topic) => job(topic, 0, BEFORE)),
  )
  await kafka.broker(3).kill()
  await kafka.untilFenced(3)
  await produceWithJava(kafka, [
    job('transactions', BEFORE, 4, 'commit'),
    job('transactions', BEFORE + 4, 4, 'abort'),
    job('transactions', BEFORE + 8, 4, 'commit'),
    // Behind them: a marker is written a moment after its transaction was committed.
    job('plain', BEFORE, LOST),
    job('keyed', BEFORE, LOST),
    job('many', BEFORE, MANY),
  ])
  for (const broker of [2, 1]) {
    await kafka.broker(broker).kill()
    await kafka.untilFenced(broker)
  }
  await kafka.start(2, 3)
  await kafka.untilAlive([2, 3])
  cluster = await connectCluster({
    bootstrapServers: [2, 3].map((id) => ({ host: '127.0.0.1', port: kafka.broker(id).port })),
    endpoints: new Map(),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: false },
    requestTimeoutMs: 10_000,
    replicaLogInfoApiKey: null,
  })
  await cluster.snapshot({ logDirs: false, elr: false, configs: false, quorum: false })
})

afterAll(async () => {
  await cluster?.close()
  await kafka?.dispose()
})

/** What is in a topic, as JSON texts: many and large. */
async function recordsIn(topic: string): Promise<string[]> {
  const found: string[] = []
  const options = { clock: systemClock, timeoutMs: 10_000 }
  for await (const batches of replicaBatches(cluster.records, 3, { topic, partition: 0 }, 0, options)) {
    for (const batch of batches.filter(({ isControl }) => !isControl)) {
      for (const { timestamp, key, value, headers } of recordsOf(batch)) {
        const texts = headers.map((header) => [header.key, header.value?.toString()])
        found.push(JSON.stringify({ timestamp, key: key?.toString(), value: value?.toString(), headers: texts }))
      }
    }
  }
  return found
}
const expected = (topic: string, records: readonly number[]) => records.map((n) => JSON.stringify(javaRecord(topic, n)))

test('replicas --records shows the records that only one replica has', async () => {
  const { partitions } = documentOf(await recovery('replicas', 'plain-0', '--records', '3', '--json', ...server()))
  const { from, replicas } = partitions[0].records
  const keys = (records: { key: { text: string } }[]) => records.map(({ key }) => key.text)
  expect(from).toBe(BEFORE)
  expect(replicas[0]).toMatchObject({ broker: 1, first: null, reason: expect.stringMatching(/down/) })
  expect(keys(replicas[1].first)).toEqual(['key 5', 'key 6', 'key 7'])
  expect(keys(replicas[1].last)).toEqual(['key 14', 'key 15', 'key 16'])
  expect(replicas[1].between).toBe(LOST - 6)
  expect(replicas[2]).toMatchObject({ first: [], last: [] })
})

test('replicas --times reads when the last record was written from replicas of a partition without a leader', async () => {
  const { partitions } = documentOf(await recovery('replicas', 'plain-0', '--times', '--json', ...server()))
  const at = (n: number) => new Date(javaRecord('plain', n).timestamp).toISOString()
  expect(partitions[0].lastRecords).toEqual([
    { broker: 1, offset: null, at: null, reason: 'broker 1 is not up' },
    { broker: 2, offset: BEFORE + LOST - 1, at: at(BEFORE + LOST - 1), reason: null },
    { broker: 3, offset: BEFORE - 1, at: at(BEFORE - 1), reason: null },
  ])
})

test('an election over a longer log saves first what that one holds', async () => {
  const elected = await recovery(
    'elect',
    ...TOPICS.flatMap((topic) => ['--leader', `${topic}-0=3`]),
    ...['--salvage', folder, ...ACCEPT_ALL, '--yes', '--json', ...server()],
  )
  expect(elected.exit, elected.stderr).toBe(0)
  expect(await recordsIn('plain')).toEqual(expected('plain', numbers(0, BEFORE)))
  const shown = documentOf(await recovery('salvage', 'show', folder, '--topic', 'transactions', '--json'))
  const outcomes = shown.records.flatMap((one: { kind: string; transaction: string; marks: string }) =>
    one.kind === 'marker' ? one.marks : one.transaction,
  )
  expect(outcomes).toEqual([
    ...Array(4).fill('committed'),
    'commit',
    ...Array(4).fill('aborted'),
    'abort',
    ...Array(4).fill('committed'),
    'commit',
  ])
})

test('the saved records are produced again, each as it was; a compacted topic keeps newer values', async () => {
  // Written since: these keys have newer values.
  await produceWithJava(kafka, [job('keyed', BEFORE, 3)])
  for (const topic of ['plain', 'transactions', 'keyed']) {
    const produced = await recovery('salvage', 'produce', folder, '--topic', topic, '--yes', '--json', ...server())
    expect(produced.exit, produced.stderr + produced.stdout).toBe(0)
  }
  expect(await recordsIn('plain')).toEqual(expected('plain', numbers(0, BEFORE + LOST)))
  expect(await recordsIn('transactions')).toEqual(
    expected('transactions', [...numbers(0, BEFORE + 4), ...numbers(BEFORE + 8, 4)]),
  )
  expect(await recordsIn('keyed')).toEqual(expected('keyed', numbers(0, BEFORE + LOST)))
  const again = await recovery('salvage', 'produce', folder, '--topic', 'plain', '--yes', ...server())
  expect(again).toMatchObject({ exit: 0, stdout: expect.stringMatching(/^nothing to replay/) })
})

test('a producer that is killed again and again produces each record once', async () => {
  const args = ['salvage', 'produce', folder, '--topic', 'many', '--yes', ...server()]
  const announced = async () => (await readFile(join(folder, JOURNAL_NAME), 'utf8')).split('"sending"').length
  let kills = 0
  for (let before = await announced(); ; before = await announced()) {
    const running = start('kafka-recovery', args)
    let ended = false
    void running.then(() => {
      ended = true
    })
    while (!ended && (await announced()) <= before + 2) await setTimeout(2)
    if (ended) {
      expect((await running).exitCode).toBe(0)
      break
    }
    running.kill('SIGKILL')
    await running
    kills += 1
  }
  expect(kills).toBeGreaterThan(3)
  expect(await recordsIn('many')).toEqual(expected('many', numbers(0, BEFORE + MANY)))
})
