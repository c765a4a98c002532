import { describe, expect, it } from 'vitest'
import type { FetchedRecords } from '../../../src/kafka/cluster/records.js'
import { readManifest } from '../../../src/salvage/manifest-file.js'
import type { SimulatedLog } from '../../recovery/record-by-record.js'
import { contentOf, PlayedCluster } from './played-cluster.js'
import { salvageFolder, savedValues, take } from './salvage-bench.js'

const log = (epoch: number, end: number, logStart = 0): SimulatedLog => ({
  logStart,
  records: Array.from({ length: end - logStart }, (_, i) => ({ offset: logStart + i, epoch })),
  deleted: new Map(),
})
const values = (epoch: number, from: number, end: number) =>
  log(epoch, end, from).records.map((record) => contentOf(record))

/** Broker 0 is to lead with 4 records; 1 and 2 hold the same 40, and lose 36 of them. */
const tails = () => new PlayedCluster([[log(3, 4), log(3, 40), log(3, 40)]])
const LOST = values(3, 4, 40).sort()

async function saved(cluster: PlayedCluster, options = {}) {
  const folder = salvageFolder()
  const { report, events } = await take(cluster, cluster.plan([0]), folder, options)
  return { records: [...((await savedValues(folder)).get(0) ?? [])].sort(), partition: report.partitions[0]!, events }
}

/** Changes the bytes of every answer of this broker. */
const changed =
  (broker: number, change: (bytes: Buffer) => Buffer): PlayedCluster['fault'] =>
  (asked, _, answer) =>
    answer().map(
      (one): FetchedRecords =>
        asked === broker && one.kind === 'records' ? { ...one, bytes: change(one.bytes) } : one,
    )

/** Flips a bit of the value of this record. */
const damaging = (offset: number) => (bytes: Buffer) => {
  const copy = Buffer.from(bytes)
  const at = copy.indexOf(contentOf({ offset, epoch: 3 }))
  if (at >= 0) copy[at]! ^= 1
  return copy
}

describe('a replica that cannot be read', () => {
  it.each<[string, PlayedCluster['fault']]>([
    [
      'refuses every request',
      (broker, _, answer) => (broker === 1 ? Promise.reject(new Error('ECONNREFUSED')) : answer()),
    ],
    [
      'refuses its partition',
      (broker, wanted, answer) =>
        broker === 1
          ? wanted.map(({ topic, partition }) => ({
              topic,
              partition,
              kind: 'error',
              code: 56,
              text: 'KAFKA_STORAGE_ERROR',
              retriable: false,
            }))
          : answer(),
    ],
    ['leaves it out of each answer', (broker, _, answer) => (broker === 1 ? [] : answer())],
    ['sends parts of a batch alone', changed(1, (bytes) => bytes.subarray(0, 50))],
    ['sends no batches', changed(1, (bytes) => Buffer.alloc(bytes.length, 7))],
    ['sends a damaged batch', changed(1, damaging(20))],
  ])('%s: another one that holds the same is read', async (_, fault) => {
    const cluster = tails()
    cluster.fault = fault
    for (const broker of [0, 1]) {
      // Partition 0 begins with broker 1, its first holder.
      expect(cluster.plan([0]).partitions[0]!.loss.perReplica[broker]!.broker).toBe(broker + 1)
    }
    const { records, partition } = await saved(cluster)
    expect(records).toEqual(LOST)
    expect(partition).toMatchObject({ lost: 36, saved: 36, records: 36, incomplete: null })
  })
})

describe('what no replica gives', () => {
  it('is named with its reason where every broker fails', async () => {
    const cluster = tails()
    cluster.fault = (broker) => Promise.reject(new Error(`no answer from ${broker}`))
    const { records, partition } = await saved(cluster)
    expect(records).toEqual([])
    expect(partition).toMatchObject({ lost: 36, saved: 0 })
    expect(partition.incomplete).toBe(
      '36 offsets of 36 not saved: broker 1: no answer from 1; broker 2: no answer from 2',
    )
  })

  it('is one damaged batch: what lies around it is saved', async () => {
    const cluster = tails()
    cluster.fault = (broker, wanted, answer) => changed(broker, damaging(20))(broker, wanted, answer)
    const { records, partition } = await saved(cluster)
    expect(records).toEqual(LOST.filter((one) => !values(3, 20, 24).includes(one)))
    expect(partition).toMatchObject({ lost: 36, saved: 32 })
    expect(partition.incomplete).toContain(
      '4 offsets of 36 not saved: broker 1 holds a damaged batch (offsets 20 to 23',
    )
  })

  it('was deleted by retention since the plan was made', async () => {
    const cluster = new PlayedCluster([[log(3, 4), log(3, 40)]])
    const plan = cluster.plan([0])
    const retained = new PlayedCluster([[log(3, 4), log(3, 40, 10)]])
    const folder = salvageFolder()
    const { report } = await take(retained, plan, folder)
    expect([...(await savedValues(folder)).get(0)!].sort()).toEqual(values(3, 10, 40).sort())
    expect(report.partitions[0]).toMatchObject({ lost: 36, saved: 30 })
    expect(report.partitions[0]!.incomplete).toContain('has deleted its records up to offset 10')
    expect(report.unsaved).toMatchObject([{ damaged: [], deleted: [{ from: 4, to: 9 }], unread: [] }])
  })

  it('is what a log lacks that was cut since the plan was made', async () => {
    const plan = tails().plan([0])
    const { report } = await take(new PlayedCluster([[log(3, 4), log(3, 20), log(3, 20)]]), plan, salvageFolder())
    expect(report.partitions[0]).toMatchObject({ lost: 36, saved: 16 })
    expect(report.partitions[0]!.incomplete).toContain('ends at 20, and went beyond 39 when the plan was made')
    expect(report.unsaved[0]).toMatchObject({ damaged: [], deleted: [], unread: [{ from: 20, to: 39 }] })
  })
})

it('a log of another epoch than planned stops the partition: no other replica is read', async () => {
  const plan = tails().plan([0])
  const cluster = new PlayedCluster([[log(3, 4), log(4, 40), log(3, 40)]])
  const { report } = await take(cluster, plan, salvageFolder())
  expect(report.partitions[0]).toMatchObject({ saved: 0 })
  expect(report.partitions[0]!.incomplete).toContain(
    'broker 1 holds other records than planned: offset 4 has leader epoch 4, and had 3 when the plan was made',
  )
})

it('a topic that was created again is another one, whatever offsets and epochs it holds', async () => {
  const cluster = tails()
  const plan = cluster.plan([0])
  cluster.topicId = 'another'
  const { report } = await take(cluster, plan, salvageFolder())
  expect(cluster.requests).toBe(0)
  expect(report.partitions[0]!.incomplete).toContain('the topic was deleted and created again since the plan was made')
})

it.each([
  ['of a compacted topic count as saved', 'compact', { saved: 36, records: 31, incomplete: null }],
  ['of another topic are asked for again, then named', 'delete', { saved: 32 }],
] as const)('offsets without a batch %s', async (_, cleanupPolicy, expected) => {
  const lacking = (end: number) => ({
    ...log(3, end),
    records: log(3, end).records.filter(({ offset }) =>
      cleanupPolicy === 'compact' ? offset % 7 !== 0 : offset < 20 || offset > 23,
    ),
  })
  const cluster = tails()
  cluster.cleanupPolicy = cleanupPolicy
  const answering = new PlayedCluster([[log(3, 4), lacking(40), lacking(40)]])
  cluster.fault = (broker, wanted) => answering.records.fetch(broker, wanted, { maxBytes: 1000, timeoutMs: 1 })
  const { partition } = await saved(cluster)
  expect(partition).toMatchObject({ lost: 36, ...expected })
  if (cleanupPolicy === 'delete') {
    expect(partition.incomplete).toContain('has no records at offsets 20 to 23, although the topic is not compacted')
  }
})

it.each([
  ['the first offsets', 4, 8],
  ['the last offsets', 30, 40],
  ['all offsets', 4, 40],
])('the files name %s as saved where compaction has removed them', async (_, from, end) => {
  const records = log(3, 45).records.filter(({ offset }) => offset < from || offset >= end)
  const answering = new PlayedCluster([[log(3, 4), { ...log(3, 45), records }, { ...log(3, 45), records }]])
  const cluster = tails()
  cluster.cleanupPolicy = 'compact'
  cluster.fault = (broker, wanted) => answering.records.fetch(broker, wanted, { maxBytes: 1000, timeoutMs: 1 })
  const folder = salvageFolder()
  await take(cluster, cluster.plan([0]), folder)
  const { files, missing } = await readManifest(folder)
  expect([files.flatMap(({ ranges }) => ranges), missing]).toEqual([[{ from: 4, to: 39, epoch: 3 }], []])
  expect((await savedValues(folder)).get(0) ?? []).toHaveLength(36 - (end - from))
})

describe('a broker with a failed log directory', () => {
  it('is not read, unless that was accepted', async () => {
    const cluster = tails()
    cluster.failedDirectories = new Set([1, 2])
    const refused = await saved(cluster)
    expect(cluster.requests).toBe(0)
    expect(refused.partition.incomplete).toContain('broker 1 has a failed log directory: /data')
    const accepted = await saved(cluster, { acceptedBrokers: new Set([2]) })
    expect(accepted.records).toEqual(LOST)
  })
})

describe('the load on a broker', () => {
  it('keeps the pauses that a quota asks for', async () => {
    const cluster = tails()
    let asked = 0
    cluster.fault = (_, wanted, answer) => {
      asked += 1
      if (asked > 20) return answer()
      return wanted.map(({ topic, partition }) => ({ topic, partition, kind: 'throttled', pauseMs: 3_000 }))
    }
    const folder = salvageFolder()
    const { report } = await take(cluster, cluster.plan([0]), folder)
    expect(report.partitions[0]!.incomplete).toBeNull()
    expect(report.durationMs).toBeGreaterThanOrEqual(60_000)
  })

  it('stays below the bytes per second that were asked for', async () => {
    const cluster = new PlayedCluster([[log(3, 0), log(3, 4000)]])
    const { report } = await take(cluster, cluster.plan([0]), salvageFolder(), { maxBytesPerSecond: 10_000 })
    const [partition] = report.partitions
    expect(partition!.incomplete).toBeNull()
    // The last answer needs no pause behind it.
    expect(report.durationMs).toBeGreaterThanOrEqual(((partition!.bytes - 64 * 1024) / 10_000) * 1000)
  })
})

it('a stop does not wait for a broker that hangs, and the next take goes on', async () => {
  const [cluster, folder, stop] = [tails(), salvageFolder(), new AbortController()]
  const [plan, { fault }] = [cluster.plan([0]), cluster]
  cluster.fault = () => new Promise(() => stop.abort())
  const { report } = await take(cluster, plan, folder, { stop: stop.signal })
  expect(report.partitions[0]).toMatchObject({ saved: 0, incomplete: expect.stringContaining('stopped') })
  cluster.fault = fault
  expect((await take(cluster, plan, folder)).report.partitions[0]).toMatchObject({ incomplete: null })
})
