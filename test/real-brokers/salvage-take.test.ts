import { cpSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { execa } from 'execa'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { Produce } from '../../src/kafka/protocol/rpc/produce.js'
import { encodeBatch } from '../../src/kafka/records/encode-batch.js'
import { COMPRESSIONS } from '../../src/kafka/records/layout.js'
import { batchesIn } from '../../src/kafka/records/read-batches.js'
import { recordsOf } from '../../src/kafka/records/read-records.js'
import { readManifest } from '../../src/salvage/manifest-file.js'
import { ACCEPT_ALL, documentOf, ownFolder, recovery, reportPathOf } from '../cli/harness.js'
import { record } from '../salvage/made-salvage.js'
import { startCluster, type TestCluster } from './harness/cluster.js'
import { kafkaJars } from './harness/jars.js'
import { produceWithJava } from './harness/java-producer.js'
import { PartitionWriter } from './harness/partition-writer.js'

// Proves, on real brokers, that an election loses nothing that a living replica or a disk holds: 200 partitions diverge by kills, the shortest log is
// elected, what it cuts is saved before, and what the dead broker alone held afterwards, from its disk.

const PARTITIONS = 200
const MANY = 'many'
/** Each record as large as brokers take one by default; as many as are written while 3, 2 and 1 brokers run. */
const LARGE = { topic: 'large', counts: [2, 3, 2] }
const largeValue = (n: number) => String(n).padStart(1_000_000, 'x')
/** Topics with a new segment every 10 records, whose healthy logs have gaps, lack their start or end in zeros. */
const ROLLED = {
  plain: {},
  compacted: { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' },
  expired: { 'retention.bytes': '2000' },
  preallocated: { preallocate: 'true', 'segment.bytes': '1048576' },
}
const ROLLED_END = 60
const folder = ownFolder()
const saved = folder.path
let kafka: TestCluster
let writer: PartitionWriter
let server: string[]
let report = ''

beforeAll(async () => {
  kafka = await startCluster({
    version: '4.4.0',
    config: {
      'log.cleaner.backoff.ms': '500',
      'log.retention.check.interval.ms': '500',
      'log.initial.task.delay.ms': '0',
    },
  })
  const config = { 'max.message.bytes': '4000000' }
  const assignment = [[1, 2, 3]]
  await kafka.createTopics([
    ...COMPRESSIONS.map((name) => ({ name, assignment, config })),
    { name: LARGE.topic, assignment },
    ...Object.entries(ROLLED).map(([name, own]) => ({
      name,
      assignment,
      config: { 'segment.ms': '9', 'file.delete.delay.ms': '0', ...own },
    })),
  ])
  writer = await PartitionWriter.onNew(kafka, [
    { name: MANY, assignment: Array.from({ length: PARTITIONS }, () => [1, 2, 3]) },
  ])
  const write = async (from: number, count: number, isr: readonly number[]) => {
    await writer.write(count, isr)
    await produceWithJava(
      kafka,
      COMPRESSIONS.map((compression) => ({ topic: compression, compression, from, count })),
    )
    const before = LARGE.counts.slice(0, 3 - isr.length).reduce((sum, one) => sum + one, 0)
    for (let n = 0; n < (LARGE.counts[3 - isr.length] ?? 0); n += 1) {
      await kafka.produce(LARGE.topic, 0, [largeValue(before + n)], { acks: -1 })
    }
  }
  const lose = async (broker: number) => {
    await kafka.broker(broker).kill()
    await kafka.untilFenced(broker)
  }
  await write(0, 20, [1, 2, 3])
  await writeRolled(0, 5)
  await lose(3)
  await write(20, 15, [1, 2])
  await lose(2)
  await write(35, 10, [1])
  await writeRolled(5, ROLLED_END)
  const onDisk = (topic: string, name: string) => join(kafka.broker(1).logDirOf(topic, 0), name)
  await vi.waitFor(() => {
    expect(readFileSync(onDisk('compacted', 'cleaner-offset-checkpoint'), 'utf8')).toContain('compacted 0 50')
    expect(readdirSync(onDisk('expired', 'expired-0')).join()).not.toContain('10.log')
    expect(readFileSync(onDisk('plain', 'replication-offset-checkpoint'), 'utf8')).toContain(`plain 0 ${ROLLED_END}`)
  }, 90_000)
  await lose(1)
  await kafka.start(2, 3)
  await writer.untilLeaderless([2, 3])
  server = ['--bootstrap-server', kafka.bootstrapServers]
})
afterAll(() => kafka?.dispose())

/** One batch for each offset, 1 ms apart. Every seventh record has a key of its own; the others share one. */
async function writeRolled(from: number, end: number): Promise<void> {
  for (let n = from; n < end; n += 1) {
    const key = Buffer.from(n % 7 === 0 ? `key-${n}` : 'shared')
    const records = encodeBatch({ records: [record(0, { key, value: Buffer.from(String(n)), timestamp: 1000 + n })] })
    const topicData = Object.keys(ROLLED).map((name) => ({ name, partitionData: [{ index: 0, records }] }))
    const { responses } = await kafka.broker(1).ask(Produce, { acks: -1, timeoutMs: 20_000, topicData })
    for (const { partitionResponses } of responses) expect(partitionResponses).toMatchObject([{ errorCode: 0 }])
  }
}

/** The values of the saved records, by partition, in their order; every checksum holds, for `salvage show` has read them. */
async function valuesIn(name: string): Promise<ReadonlyMap<string, string[]>> {
  const values = new Map<string, string[]>()
  for (const { topic, partition, path, ranges } of (await readManifest(saved(name))).files) {
    const own = values.get(`${topic}-${partition}`) ?? []
    values.set(`${topic}-${partition}`, own)
    for (const batch of batchesIn(readFileSync(join(saved(name), path)))) {
      for (const { offset, value } of recordsOf(batch)) {
        if (ranges.some(({ from, to }) => from <= offset && offset <= to)) own.push(String(value))
      }
    }
  }
  return values
}

it('an election of the shortest logs saves first what it cuts from the others', async () => {
  const names = [...[...COMPRESSIONS, LARGE.topic].map((topic) => ({ topic, partition: 0 })), ...writer.partitions]
  const leaders = folder.path('leaders.json')
  writeFileSync(
    leaders,
    JSON.stringify({ partitions: names.map(({ topic, partition }) => ({ topic, partition, designatedLeader: 3 })) }),
  )
  const ran = await recovery(
    'elect',
    '--plan',
    leaders,
    '--yes',
    ...ACCEPT_ALL,
    '--salvage',
    saved('tails'),
    '--json',
    ...server,
  )
  expect(ran.exit, ran.stderr).toBe(0)
  report = folder.path('report.json')
  writeFileSync(report, ran.stdout)
  const { summary, salvage } = documentOf(ran)
  expect(summary).toEqual({ elected: names.length })
  const lost = 15 * (names.length - 1) + 3
  expect(salvage).toMatchObject({ lost, saved: lost, records: lost })
  const values = await valuesIn('tails')
  for (const { topic, partition, logs } of writer.partitions) {
    const elected = (await kafka.consume(topic, partition)).map(({ value }) => value)
    expect([...elected, ...(values.get(`${topic}-${partition}`) ?? [])]).toEqual(logs.get(2))
  }
  expect(values.get('large-0')).toEqual([2, 3, 4].map(largeValue))
})

it("what a dead broker alone held is saved from its disk; a running broker's is refused", async () => {
  const take = (broker: number, disk: string) =>
    recovery('salvage', 'take', '--log-dir', disk, '--report', report, '--output', saved(`disk-${broker}`), '--json')
  const refused = await take(2, kafka.broker(2).logDirOf(MANY, 0))
  expect(refused.exit).toBe(2)
  expect(refused.stderr + refused.stdout).toContain('holds its .lock')
  for (const disk of kafka.broker(1).logDirs) {
    const ran = await take(1, disk)
    expect(ran.exit, ran.stderr).toBe(0)
  }
  // What broker 2 held as well was saved before the election: the two folders have all that was cut, each record once.
  const [before, values] = [await valuesIn('tails'), await valuesIn('disk-1')]
  for (const { topic, partition, logs } of writer.partitions) {
    const name = `${topic}-${partition}`
    expect([...(before.get(name) ?? []), ...(values.get(name) ?? [])]).toEqual(logs.get(1)?.slice(20))
  }
  for (const topic of COMPRESSIONS) expect(values.get(`${topic}-0`)).toHaveLength(10)
  expect(values.get('large-0')).toEqual([5, 6].map(largeValue))
})

it("Kafka's own DumpLogSegments reads the saved files", async () => {
  const { files } = await readManifest(saved('tails'))
  const { classpath } = await kafkaJars('4.4.0')
  for (const { path, topic, records } of files.filter((file) => file.topic !== MANY || file.partition === 0)) {
    const dump = ['org.apache.kafka.tools.DumpLogSegments', '--print-data-log', '--files', join(saved('tails'), path)]
    const { stdout } = await execa('java', ['-Xmx200m', '-cp', classpath, ...dump])
    expect(stdout, topic).toContain('isvalid: true')
    expect(stdout, topic).not.toContain('isvalid: false')
    expect(stdout.match(/^\| offset: /gm)?.length, `${dirname(path)}\n${stdout.slice(0, 500)}`).toBeGreaterThanOrEqual(
      records,
    )
  }
})

it('healthy disks count as saved whatever Kafka did to their segments, and damaged copies do not', async () => {
  const leaders = Object.keys(ROLLED).flatMap((topic) => ['--leader', `${topic}-0=3`])
  // A disk's records are left out if the election has saved them from another replica.
  const elected = await recovery('elect', ...leaders, '--no-salvage', '--yes', ...ACCEPT_ALL, '--json', ...server)
  expect(elected.exit, elected.stderr).toBe(0)
  const take = (dirs: readonly string[], name: string, from = reportPathOf(elected)) =>
    recovery('salvage', 'take', '--log-dir', dirs.join(), '--report', from, '--output', saved(name), '--json')
  const written = (keeps: (n: number) => boolean) => [...Array(ROLLED_END).keys()].slice(5).filter(keeps).map(String)

  // The printed report has no plan, so only the disk shows that a topic is compacted.
  writeFileSync(folder.path('printed.json'), elected.stdout)
  const killed = await take(kafka.broker(1).logDirs, 'killed', folder.path('printed.json'))
  expect(killed.exit, killed.stderr).toBe(0)
  expect(killed.stderr).toMatch(/preallocated-0.* with zeros/)
  const values = await valuesIn('killed')
  for (const name of ['plain-0', 'preallocated-0']) expect(values.get(name)).toEqual(written(() => true))
  expect(values.get('compacted-0')).toEqual(written((n) => n % 7 === 0 || n >= 48))
  expect(values.get('expired-0')?.slice(-20)).toEqual(written((n) => n >= 40))

  const copy = folder.path('damaged-disk')
  cpSync(kafka.broker(1).logDirOf('plain', 0), copy, { recursive: true, filter: (path) => !path.includes(`/${MANY}-`) })
  const segment = (base: number) => join(copy, 'plain-0', `${String(base).padStart(20, '0')}.log`)
  writeFileSync(segment(10), readFileSync(segment(10)).fill(0, 0, 30))
  rmSync(segment(30))
  truncateSync(segment(50), readFileSync(segment(50)).length - 1)
  const damaged = await take([copy], 'damaged')
  expect(damaged.exit).toBe(1)
  expect(damaged.stderr).toMatch(/offset 10 .*byte 0.*offsets 30 to 39 .*is missing.*offset 59 /)
  expect((await valuesIn('damaged')).get('plain-0')).toEqual(written((n) => n !== 10 && (n < 30 || n > 39) && n !== 59))

  // Broker 2 has truncated its logs to follow the elected leaders.
  await kafka.broker(2).stop()
  for (const from of [report, reportPathOf(elected)]) {
    const stopped = await take(kafka.broker(2).logDirs, 'stopped', from)
    expect(stopped.exit, stopped.stderr).toBe(0)
  }
})
