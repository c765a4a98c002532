import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { LATEST_TIMESTAMP } from '../../../src/kafka/protocol/rpc/list-offsets.js'
import { bin, ownFolder } from '../../cli/harness.js'
import { startCluster, type TestCluster } from '../../real-brokers/harness/cluster.js'
import { kafkaJars } from '../../real-brokers/harness/jars.js'
import { listOffset } from '../../real-brokers/harness/raw-reads.js'
import { clonedBatches, keyedBatches, keyOf, writeSalvage } from './large-salvage.js'

// How long `salvage produce --yes` takes, from its start to its exit, beside kafka-producer-perf-test, which wrote the
// same records. BENCH_REPLAYS chooses cases by topic, and BENCH_PROFILES names a folder for processor profiles.

const VERSION = '4.4.0'
const RECORD_BYTES = 200
/**
 * random is the tool's own payload, which does not compress. cloned repeats such batches, for ten times the size.
 * keys is a compacted topic in which no key repeats, and whose cleaner has removed every fifth offset.
 */
const CASES = [
  { topic: 'small', payload: 'random', records: 2_000_000 },
  { topic: 'json', payload: 'json', records: 2_000_000 },
  { topic: 'large', payload: 'cloned', records: 20_000_000 },
  { topic: 'keys', payload: 'keys', records: 20_000_000 },
].filter(({ topic }) => process.env.BENCH_REPLAYS?.split(',').includes(topic) ?? true)
/** The keys that an application has written again since the truncation. */
const NEWER_KEYS = 5_000
const WARM_UP_RECORDS = 200_000

const own = ownFolder()
let kafka: TestCluster
const server = () => ['--bootstrap-server', kafka.bootstrapServers]

/** Writes with the tool's defaults, which include acks=all and idempotence. Returns the seconds until it exits. */
async function perfTest(topic: string, records: number, payload: string): Promise<number> {
  const { classpath } = await kafkaJars(VERSION)
  const { durationMs } = await execa('java', [
    ...['-Xmx512M', '-cp', classpath, 'org.apache.kafka.tools.ProducerPerformance'],
    ...['--topic', topic, '--num-records', String(records), '--throughput', '-1'],
    ...(payload === 'json' ? ['--payload-file', jsonFile()] : ['--record-size', String(RECORD_BYTES)]),
    ...['--producer-props', `bootstrap.servers=${kafka.bootstrapServers}`, 'compression.type=lz4'],
  ])
  return durationMs / 1000
}

function jsonFile(): string {
  const lines = Array.from({ length: 20_000 }, (_, order) => {
    const id = (factor: number) => (Math.imul(order + 1, factor) >>> 0).toString(16)
    const items = [id(0x85ebca6b), id(0xc2b2ae35)].map((sku) => ({ sku, quantity: order % 7, cents: order % 9_973 }))
    return JSON.stringify({ order, customer: id(0x9e3779b1), status: 'paid', items }).padEnd(RECORD_BYTES)
  })
  writeFileSync(own.path('payloads'), lines.join('\n'))
  return own.path('payloads')
}

beforeAll(async () => {
  kafka = await startCluster({ version: VERSION, brokers: 1 })
  await kafka.createTopics(
    [...CASES.map(({ topic }) => topic), 'random-source', 'json-source', 'cloned-source'].map((name) => ({
      name,
      assignment: [[1]],
      config: { 'cleanup.policy': name === 'keys' ? 'compact' : 'delete' },
    })),
  )
  for (const { topic } of CASES) await kafka.produce(topic, 0, ['first=1'], { acks: -1, isKeyed: true })
  // The saved records continue leader epoch 0. The restart begins another at offset 1, as an election does.
  await kafka.broker(1).stop()
  await kafka.start(1)
  await kafka.untilAlive([1])
  await perfTest('cloned-source', WARM_UP_RECORDS, 'random')
}, 300_000)
afterAll(() => kafka?.dispose())

/** Runs a salvage command in a process of its own. */
async function measured(...words: string[]) {
  // The peak is Linux's VmHWM, because maxRSS would include the memory of this process at the fork.
  const hook = `import { readFileSync, writeFileSync } from 'node:fs'
    const usage = () => ({ ...process.resourceUsage(), status: readFileSync('/proc/self/status', 'utf8') })
    process.on('exit', () => writeFileSync(${JSON.stringify(own.path('usage'))}, JSON.stringify(usage())))`
  const profiles = process.env.BENCH_PROFILES
  const { durationMs } = await execa(
    process.execPath,
    [
      ...['--import', `data:text/javascript,${encodeURIComponent(hook)}`],
      ...(profiles === undefined ? [] : ['--cpu-prof', '--cpu-prof-dir', profiles]),
      ...[bin('kafka-recovery'), 'salvage', ...words],
    ],
    { stderr: 'inherit' },
  )
  const { status, userCPUTime, systemCPUTime } = JSON.parse(readFileSync(own.path('usage'), 'utf8'))
  return {
    seconds: durationMs / 1000,
    busySeconds: (userCPUTime + systemCPUTime) / 1e6,
    peakMb: (Number(/VmHWM:\s+(\d+)/.exec(status)?.[1]) * 1024) / 1e6,
  }
}

it.each(CASES)(
  'replays $records records with the payload $payload',
  async ({ topic, records, payload }) => {
    const [source, folder] = [`${payload}-source`, own.path(topic)]
    const tool = payload === 'random' || payload === 'json' ? await perfTest(source, records, payload) : undefined
    if (payload === 'keys') {
      const newer = Array.from({ length: NEWER_KEYS }, (_, index) => `${keyOf((index * records) / NEWER_KEYS)}=newer`)
      await kafka.produce(topic, 0, newer, { acks: -1, isKeyed: true })
    }
    const segments = kafka.broker(1).logDirs.map((dir) => join(dir, `${source}-0`, `${'0'.repeat(20)}.log`))
    const batches =
      payload === 'keys' ? keyedBatches(records) : clonedBatches(readFileSync(segments.find(existsSync)!), records)
    await writeSalvage(folder, kafka.clusterId!, topic, batches)
    const { seconds, busySeconds, peakMb } = await measured('produce', folder, '--yes', ...server())
    rmSync(folder, { recursive: true })
    const beside =
      tool === undefined ? '' : `; kafka-producer-perf-test ${tool.toFixed(1)} s, ratio ${(seconds / tool).toFixed(2)}`
    process.stdout.write(
      `${records} records, ${payload}: replay ${seconds.toFixed(1)} s (${busySeconds.toFixed(1)} processor s), ${Math.round(peakMb)} MB${beside} (load ${loadavg()[0]?.toFixed(1)})\n`,
    )
    // Each key with a newer value takes the place of its saved record.
    expect((await listOffset(kafka.broker(1), topic, 0, LATEST_TIMESTAMP)).offset).toBe(1 + records)
  },
  1_800_000,
)
