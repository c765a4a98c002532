import { randomUUID } from 'node:crypto'
import { cpSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { recordsOf } from '../../src/kafka/records/read-records.js'
import type { RunningSimulator } from '../../src/simulator/simulator.js'
import { replicaBatches } from '../real-brokers/harness/replica-records.js'
import { connectTo, documentOf, ownFolder, recovery, simulators } from './harness.js'

const folder = ownFolder()
const simulated = simulators()
const fresh = (name: string) => folder.path(`${name}-${randomUUID()}`)

const log = (logEndOffset: number, epochs = [[0, 0]]) => ({
  logDir: '/d',
  logStartOffset: 0,
  logEndOffset,
  highWatermark: 0,
  epochs: logEndOffset === 0 ? [] : epochs,
})
const NEWER = [
  [0, 0],
  [2, 50],
]
const led = (partition: number, logs: Record<number, object>) => {
  const assignment = Object.keys(logs).map(Number)
  return { partition, assignment, leader: assignment[0], leaderEpoch: 3, isr: assignment.slice(0, 1), logs }
}

/** Broker 1 has the best log of orders-0. Broker 2 has a longer one, which diverges at 50. orders-2 is empty. */
async function oldDisks(clusterId = 'SIMULATED-old') {
  const { simulator, server } = await simulated({
    clusterId,
    brokers: [1, 2].map((id) => ({ id, logDirs: ['/d'] })),
    topics: [
      {
        name: 'orders',
        partitions: [led(0, { 1: log(80, NEWER), 2: log(90) }), led(1, { 2: log(7) }), led(2, { 1: log(0) })],
      },
      { name: 'audit', partitions: [led(0, { 1: log(5), 2: log(5) })] },
      { name: '__transaction_state', partitions: [led(0, { 1: log(3) })] },
    ],
  })
  const [one, two] = [fresh('disk'), fresh('disk')]
  await simulator.writeDisk(1, '/d', one)
  await simulator.writeDisk(2, '/d', two)
  return { one, two, simulator, server }
}

function newCluster(topics: Record<string, number>, clusterId = 'SIMULATED-new') {
  return simulated({
    clusterId,
    brokers: [{ id: 1, logDirs: ['/d'] }],
    topics: Object.entries(topics).map(([name, length]) => ({
      name,
      config: { 'retention.ms': '-1' },
      partitions: Array.from({ length }, (_, partition) => led(partition, { 1: log(0) })),
    })),
  })
}

async function recordsIn(simulator: RunningSimulator, broker: number, topic: string, partition: number) {
  const cluster = await connectTo([simulator])
  try {
    await cluster.snapshot({ logDirs: false, elr: false, configs: false, quorum: false })
    const batches = await replicaBatches(cluster, broker, topic, partition)
    return batches.flatMap((batch) => [...recordsOf(batch)].map(({ offset: _, ...record }) => record))
  } finally {
    await cluster.close()
  }
}

const take = (output: string, disks: readonly string[], ...more: string[]) =>
  recovery('salvage', 'take', ...disks.flatMap((disk) => ['--log-dir', disk]), '--output', output, ...more)
const savedIn = (ran: Parameters<typeof documentOf>[0]) =>
  documentOf(ran).partitions.map((one: Record<string, unknown>) => `${one.topic}-${one.partition} ${one.records}`)
const edit = (file: string, from: RegExp, to: string) =>
  writeFileSync(file, readFileSync(file, 'utf8').replace(from, to))
const STRAY = `.${'a'.repeat(32)}-stray`

test('the best log of each partition is saved once, and replayed once into a new cluster', async () => {
  const old = await oldDisks()
  const saved = fresh('saved')
  const taken = await take(saved, [old.two, old.one])
  expect(taken.exit, taken.stderr).toBe(0)
  expect(taken.stdout).toMatch(/^Saved 95 records .* of 4 partitions/)
  expect(taken.stdout).toContain('Not saved: 40 offsets where a replica diverges from the best log of orders-0')
  expect(taken.stdout.match(/--create .*/g)).toEqual([
    '--create --topic=audit --partitions 1 --config retention.ms=-1',
    '--create --topic=orders --partitions 3 --config retention.ms=-1',
  ])
  expect(taken.stdout).toContain(`salvage produce ${saved} --new-cluster --bootstrap-server HOST:PORT`)

  const { simulator, server, requests } = await newCluster({ orders: 3, audit: 1 })
  const produce = (...more: string[]) => recovery('salvage', 'produce', saved, ...server, ...more)
  expect(await produce('--yes')).toMatchObject({ exit: 4, stderr: expect.stringContaining('add --new-cluster') })
  expect((await produce('--new-cluster')).exit).toBe(4)
  const { stdout: preview } = await produce('--new-cluster', '--dry-run')
  expect(preview).toContain('92 records of 3 partitions')
  expect(preview).toContain('Offsets and consumer positions do not carry over')
  expect(preview).toContain('Internal topics, never replayed: __transaction_state-0')
  expect(requests).not.toContain('Produce')

  expect(await produce('--new-cluster', '--yes')).toMatchObject({ exit: 0 })
  expect((await produce('--new-cluster', '--yes')).stdout).toContain('nothing to replay')
  for (const [broker, topic, partition, length] of [
    [1, 'orders', 0, 80],
    [2, 'orders', 1, 7],
    [1, 'audit', 0, 5],
  ] as const) {
    const records = await recordsIn(simulator, 1, topic, partition)
    expect(records).toHaveLength(length)
    expect(records).toEqual(await recordsIn(old.simulator, broker, topic, partition))
  }
})

test('a replay names the topics and partitions that the new cluster lacks, and sends nothing', async () => {
  const { one, two } = await oldDisks()
  const saved = fresh('saved')
  await take(saved, [one, two])
  const { server, requests } = await newCluster({ orders: 1 })
  const ran = await recovery('salvage', 'produce', saved, '--new-cluster', '--yes', ...server)
  expect(ran.exit).toBe(4)
  expect(ran.stderr).toContain('needs audit with at least 1 partition, orders with at least 2 partitions')
  expect(requests).not.toContain('Produce')
})

test('--new-cluster sends nothing to the cluster that still has the records', async () => {
  const { one, server } = await oldDisks()
  const saved = fresh('saved')
  await take(saved, [one], '--topic', 'audit')
  const ran = await recovery('salvage', 'produce', saved, '--new-cluster', '--dry-run', '--json', ...server)
  expect(documentOf(ran)).toMatchObject({ records: 0, leftOut: { notCut: 5 } })
})

test('strays of a disk with an edited cluster id are saved, and go to new topics under that id', async () => {
  const { one, two } = await oldDisks()
  for (const name of ['orders-0', 'audit-0']) {
    renameSync(join(one, name), join(one, name + STRAY))
    edit(join(one, name + STRAY, 'partition.metadata'), /topic_id: .{4}/, 'topic_id: OLD0')
  }
  edit(join(one, 'meta.properties'), /SIMULATED-old/, 'SIMULATED-new')
  cpSync(join(two, 'audit-0'), join(one, '__cluster_metadata-0'), { recursive: true })
  cpSync(join(two, 'orders-1'), join(one, `gone-0.${'b'.repeat(32)}-delete`), { recursive: true })
  edit(join(one, `gone-0.${'b'.repeat(32)}-delete`, 'partition.metadata'), /topic_id: .{4}/, 'topic_id: GONE')
  const saved = fresh('saved')
  const taken = await take(saved, [one], '--json')
  expect(taken.exit, taken.stderr).toBe(0)
  expect(savedIn(taken)).toEqual(['__transaction_state-0 3', 'audit-0 5', 'orders-0 80'])

  const { simulator, server } = await newCluster({ orders: 1, audit: 1 })
  const produce = (...more: string[]) => recovery('salvage', 'produce', saved, '--yes', ...server, ...more)
  expect(await produce()).toMatchObject({ exit: 4, stderr: expect.stringContaining('add --new-cluster') })
  expect((await recovery('status', '--json', ...server).then(documentOf)).steps).toEqual([])
  for (const _ of ['first', 'repeat']) expect(await produce('--new-cluster')).toMatchObject({ exit: 0 })
  expect(await recordsIn(simulator, 1, 'orders', 0)).toHaveLength(80)
})

test('disks with different cluster ids are saved together only if they share a topic id', async () => {
  const { one, two } = await oldDisks()
  edit(join(two, 'meta.properties'), /SIMULATED-old/, 'SIMULATED-new')
  expect(savedIn(await take(fresh('saved'), [one, two], '--json'))).toContain('orders-1 7')
  for (const name of ['orders-0', 'orders-1', 'audit-0']) {
    edit(join(two, name, 'partition.metadata'), /topic_id: .{4}/, 'topic_id: ELSE')
  }
  const refused = { exit: 2, stderr: expect.stringContaining('save each cluster to a folder of its own') }
  expect(await take(fresh('saved'), [one, two])).toMatchObject(refused)
})

test('another replica fills in for damage, and what no disk has gives exit 1', async () => {
  const { one, two } = await oldDisks()
  const segment = join(one, 'orders-0', `${'0'.repeat(20)}.log`)
  writeFileSync(segment, readFileSync(segment).fill(1, 70, 80))
  const alone = await take(fresh('saved'), [one], '--json')
  expect(alone.exit).toBe(1)
  expect(documentOf(alone)).toMatchObject({
    missing: [{ topic: 'orders', partition: 0, ranges: [{ from: 0 }] }],
    notFound: [{ topic: 'orders', partition: 1 }],
  })
  expect((await take(fresh('saved'), [one])).stdout).toContain('NOT COMPLETE: 1 problem')
  const both = await take(fresh('saved'), [one, two], '--json')
  expect(both.exit, both.stderr).toBe(0)
  expect(savedIn(both)).toContain('orders-0 80')
})

test('of two topics with one name the larger is saved, and the other by its id', async () => {
  const { one, two } = await oldDisks()
  renameSync(join(one, 'orders-0'), join(one, `orders-0${STRAY}`))
  cpSync(join(two, 'orders-1'), join(one, 'orders-0'), { recursive: true })
  edit(join(one, 'orders-0', 'partition.metadata'), /topic_id: .*/, 'topic_id: recreated')
  const saved = fresh('saved')
  const larger = await take(saved, [one], '--topic', 'orders', '--json')
  expect(larger).toMatchObject({ exit: 1, stderr: expect.stringContaining('with --topic recreated') })
  expect(savedIn(larger)).toEqual(['orders-0 80'])
  expect(await take(saved, [one], '--topic', 'recreated')).toMatchObject({ exit: 2 })
  expect(savedIn(await take(fresh('saved'), [one], '--topic', 'recreated', '--json'))).toEqual(['orders-0 7'])
})

test('a save can be repeated, but not into a folder with a diverged history', async () => {
  const { one, two } = await oldDisks()
  const saved = fresh('saved')
  for (const _ of ['first', 'repeat']) expect(savedIn(await take(saved, [two], '--json'))).toContain('orders-0 90')
  const refused = { exit: 2, stderr: expect.stringContaining('is no part of the best log on these disks') }
  expect(await take(saved, [one, two])).toMatchObject(refused)
})

test('an empty disk, an unknown topic and a misplaced --topic each get one line', async () => {
  const { one } = await oldDisks()
  const empty = fresh('disk')
  mkdirSync(empty)
  cpSync(join(one, 'meta.properties'), join(empty, 'meta.properties'))
  for (const [exit, text, disk, ...more] of [
    [1, 'holds no records, nothing was saved', empty],
    [2, 'hold no log of ordres', one, '--topic', 'ordres'],
    [2, '--topic goes with --log-dir', one, '--topic', 'orders', '--report', 'report.json'],
  ] as const) {
    const ran = await take(fresh('saved'), [disk], ...more)
    expect([ran.exit, ran.stderr.split('\n')]).toEqual([exit, [expect.stringContaining(text)]])
  }
})

test('status of a cluster without topics says so, and how to go on from old disks', async () => {
  const { server } = await newCluster({})
  for (const all of [[], ['--all']]) {
    const { exit, stdout } = await recovery('status', '--exit-code', ...all, ...server)
    expect(exit).toBe(0)
    expect(stdout.replace(/\s+/g, ' ')).toMatch(/has no topics.*salvage take --log-dir DIR --output FOLDER/)
    expect(stdout).not.toContain('all is well')
  }
})

test('incident import names --output when it is given the summary of inspect', async () => {
  const { one } = await oldDisks()
  const file = fresh('summary')
  writeFileSync(file, (await recovery('inspect', '--log-dir', one)).stdout)
  const refused = {
    exit: 2,
    stderr: expect.stringContaining('is the summary that inspect prints: run inspect with --output'),
  }
  expect(await recovery('incident', 'import', file)).toMatchObject(refused)
})
