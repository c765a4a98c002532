import { cpSync, mkdirSync, writeFileSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { recordsOf } from '../../src/kafka/records/read-records.js'
import { documentOf, ownFolder, recovery } from '../cli/harness.js'
import { startCluster, type TestCluster } from './harness/cluster.js'
import { javaRecord, produceWithJava } from './harness/java-producer.js'
import { connectTo, replicaBatches } from './harness/replica-records.js'
import { runWithTools } from './harness/tools-in-path.js'

const own = ownFolder()

async function oneNode(): Promise<TestCluster> {
  const kafka = await startCluster({
    version: '4.4.0',
    brokers: 1,
    combined: true,
    config: { 'transaction.state.log.num.partitions': '1' },
  })
  onTestFinished(() => kafka.dispose())
  return kafka
}

/** Writes records, stops the node, and keeps nothing but its log directories. */
async function disksOfLostCluster(): Promise<string[]> {
  const kafka = await oneNode()
  const config = { 'retention.ms': '-1' }
  await kafka.createTopics([
    { name: 'plain', assignment: [[1], [1], [1]], config },
    { name: 'ledger', assignment: [[1]], config },
  ])
  await produceWithJava(kafka, [
    { topic: 'ledger', compression: 'lz4', from: 0, count: 4, transaction: 'commit' },
    { topic: 'ledger', compression: 'lz4', from: 4, count: 4, transaction: 'abort' },
    { topic: 'ledger', compression: 'lz4', from: 8, count: 4, transaction: 'commit' },
    { topic: 'plain', compression: 'zstd', from: 0, count: 25 },
  ])
  // A marker is written a moment after its transaction has ended.
  const cluster = await connectTo(kafka)
  const markers = async () => (await replicaBatches(cluster, 1, 'ledger')).filter(({ isControl }) => isControl)
  await expect.poll(markers, { timeout: 30_000 }).toHaveLength(3)
  await cluster.close()
  await kafka.broker(1).stop()
  const disks = kafka.broker(1).logDirs.map((dir, index) => {
    cpSync(dir, own.path(`disk-${index}`), { recursive: true })
    return own.path(`disk-${index}`)
  })
  await kafka.dispose()
  return disks
}

async function recordsIn(kafka: TestCluster, topic: string) {
  const cluster = await connectTo(kafka)
  const batches = await replicaBatches(cluster, 1, topic).finally(() => cluster.close())
  return batches
    .flatMap((batch) => [...recordsOf(batch)])
    .map(({ timestamp, key, value, headers }) => ({
      timestamp,
      key: String(key),
      value: String(value),
      headers: headers.map((header) => [header.key, String(header.value)]),
    }))
}

test('the printed commands bring every committed record of a lost cluster into a new one, once', async () => {
  const disks = await disksOfLostCluster()
  const kafka = await oneNode()
  const server = ['--bootstrap-server', kafka.bootstrapServers]
  expect((await recovery('status', ...server)).stdout).toContain('This cluster has no topics')

  const saved = own.path('saved')
  const taken = await recovery('salvage', 'take', '--log-dir', disks.join(','), '--output', saved, ...server)
  expect(taken.exit, taken.stderr).toBe(0)
  const replay = /salvage produce .*/.exec(taken.stdout)![0].split(' ')
  expect(await recovery(...replay, '--yes')).toMatchObject({ exit: 4, stderr: expect.stringContaining('needs ledger') })

  mkdirSync(own.path('tools'))
  writeFileSync(own.path('create.sh'), ['set -e', ...taken.stdout.match(/kafka-topics\.sh .*/g)!].join('\n'))
  expect(await runWithTools(own.path('tools'), own.path('create.sh'))).toMatchObject({ exit: 0 })
  for (const [topic, length] of Object.entries({ plain: 3, ledger: 1 })) {
    await kafka.untilDescribed(topic, 'leaders', (all) => all.filter(({ leader }) => leader === 1).length === length)
  }

  const first = await recovery(...replay, '--yes', '--json')
  expect(first.exit, first.stderr).toBe(0)
  expect(documentOf(first)).toMatchObject({ records: 33, leftOut: { uncommitted: 4, markers: 3 }, findings: [] })
  expect(await recovery(...replay, '--yes')).toMatchObject({
    exit: 0,
    stdout: expect.stringContaining('nothing to replay'),
  })
  expect(await recordsIn(kafka, 'ledger')).toEqual([0, 1, 2, 3, 8, 9, 10, 11].map((n) => javaRecord('ledger', n)))
  expect(await recordsIn(kafka, 'plain')).toEqual(Array.from({ length: 25 }, (_, n) => javaRecord('plain', n)))
}, 600_000)
