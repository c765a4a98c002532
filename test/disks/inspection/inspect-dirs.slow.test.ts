import fs from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import * as fc from 'fast-check'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { inspectDirs } from '../../../src/disks/inspection/inspect-dirs.js'
import { inspectedLogsOf, inspectionFileJson } from '../../../src/disks/inspection/inspection.js'
import { openLogDirs } from '../../../src/disks/log-dir/mounted-log-dir.js'
import { searchIndexBackwards } from '../../../src/disks/log-dir/segment-index.js'
import { localFiles } from '../../../src/hosts/local-files.js'
import { AT } from '../../../src/kafka/records/layout.js'
import { runs } from '../../runs.js'
import { batch, record } from '../../salvage/made-salvage.js'
import { checkpoint, type DiskFiles, fileAt, madeDisk, offsets } from '../log-dir/made-disk.js'

const one = (offset: number, leaderEpoch = 5) =>
  batch([], { records: [record(offset, { key: null, value: Buffer.alloc(1000, 7), timestamp: 1 })], leaderEpoch })
const SIZE = one(0).length
const segment = (from: number, end: number, epoch = 5) => Buffer.concat(offsets(from, end).map((at) => one(at, epoch)))

/** An offset index. `padding`: the zeros of an index that Kafka has not closed. */
function index(entries: readonly (readonly [offset: number, position: number])[], padding = 1 << 20): Buffer {
  const bytes = Buffer.alloc(entries.length * 8 + padding)
  for (const [at, [offset, position]] of entries.entries()) {
    bytes.writeInt32BE(offset, at * 8)
    bytes.writeInt32BE(position, at * 8 + 4)
  }
  return bytes
}
const everyFourth = (end: number) => offsets(1, Math.ceil(end / 4)).map((n) => [4 * n, 4 * n * SIZE] as const)

const ACTIVE = segment(10, 1010)
const LOG = fileAt(10)
const INDEX = fileAt(10, '.index')
/** Offsets 0 to 1009, as a killed broker leaves them. */
const KILLED: DiskFiles = {
  't-0/partition.metadata': 'version: 0\ntopic_id: AAAA',
  't-0/leader-epoch-checkpoint': checkpoint('3 0', '5 10', '8 1010'),
  [fileAt(0)]: segment(0, 10, 3),
  [LOG]: ACTIVE,
  [INDEX]: index(everyFourth(1000)),
  'recovery-point-offset-checkpoint': checkpoint('t 0 10'),
  'replication-offset-checkpoint': checkpoint('t 0 900'),
}
const WHOLE = {
  logStartOffset: 0,
  logEndOffset: 1010,
  epochs: [
    { epoch: 3, startOffset: 0 },
    { epoch: 5, startOffset: 10 },
  ],
}
const CLEAN: DiskFiles = {
  '.kafka_cleanshutdown': '{"version":0,"brokerEpoch":42}',
  'recovery-point-offset-checkpoint': checkpoint('t 0 1010'),
  [INDEX]: index(everyFourth(1000), 0),
}

async function inspected(...disks: string[]) {
  const inspection = await inspectDirs(await openLogDirs(disks), { now: new Date(0) })
  // Whatever the disk holds, the result has to fit the file's schema.
  inspectionFileJson(inspection)
  return inspection
}
const logWith = async (change: DiskFiles) => inspectedLogsOf(await inspected(madeDisk({ ...KILLED, ...change })))[0]!
const changed = (change: (bytes: Buffer) => unknown) => {
  const bytes = Buffer.from(ACTIVE)
  change(bytes)
  return bytes
}

/** Counts the bytes that are read from segments and indexes from now on. */
function countingReads(): () => number {
  const read = vi.spyOn(fs, 'read')
  onTestFinished(() => read.mockRestore())
  return () => (read.mock.calls as unknown as [number, Buffer][]).reduce((sum, [, buffer]) => sum + buffer.length, 0)
}

describe('the end of a log', () => {
  it.each<[string, DiskFiles]>([
    ['a kill', {}],
    ['a clean shutdown', CLEAN],
    ['a kill in the middle of a batch', { [LOG]: Buffer.concat([ACTIVE, one(1010).subarray(0, 300)]) }],
    ['a kill with a preallocated segment', { [LOG]: Buffer.concat([ACTIVE, Buffer.alloc(4 << 20)]) }],
    ['a truncation that left index entries beyond the end', { [INDEX]: index(everyFourth(3000)) }],
    [
      'a truncation that left index entries between batches',
      { [INDEX]: index([...everyFourth(980), ...offsets(0, 3).map((n) => [990 + n, 985 * SIZE + n + 1] as const)]) },
    ],
  ])('is found in the tail alone after %s', async (_, change) => {
    const bytesRead = countingReads()
    const log = await logWith(change)
    expect(log).toMatchObject({ offsets: { ...WHOLE, highWatermark: 900, latestEpoch: 8 }, damage: [] })
    // Only for a tail that is not intact, the padded index is searched for entries in it.
    expect(bytesRead() % (1 << 20)).toBeLessThan(ACTIVE.length / 4)
  })

  it.each<[string, DiskFiles]>([
    ['no index', { [INDEX]: null }],
    ['an index of garbage', { [INDEX]: Buffer.alloc(4001, 1) }],
    ['no epoch checkpoint', { 't-0/leader-epoch-checkpoint': null }],
    ['an epoch checkpoint that begins late', { 't-0/leader-epoch-checkpoint': checkpoint('5 500') }],
  ])('is found with %s', async (_, change) => {
    expect(await logWith(change)).toMatchObject({ offsets: WHOLE, damage: [] })
  })

  it.each<[string, DiskFiles, string]>([
    [
      'a bad checksum in the tail',
      { [LOG]: changed((bytes) => bytes.fill(1, 997 * SIZE + 99, 997 * SIZE + 100)) },
      `byte ${997 * SIZE}`,
    ],
    [
      'a bad checksum in the last batch',
      { [LOG]: changed((bytes) => bytes.fill(1, bytes.length - 1)) },
      `byte ${999 * SIZE}`,
    ],
    ['zeros where the index has entries', { [LOG]: changed((bytes) => bytes.fill(0, 950 * SIZE)) }, '10.index shows'],
    [
      'a high watermark beyond the end',
      { [LOG]: ACTIVE.subarray(0, 800 * SIZE) },
      'replication-offset-checkpoint shows',
    ],
    ['a cut after a clean shutdown', { ...CLEAN, [LOG]: ACTIVE.subarray(0, 998 * SIZE) }, 'it is truncated'],
    ['a lost segment', { [fileAt(0)]: null, [fileAt(0, '.index')]: '' }, '00.log is missing'],
    [
      'a torn segment that was rolled and not flushed',
      { 'recovery-point-offset-checkpoint': checkpoint('t 0 0'), [fileAt(0)]: segment(0, 10, 3).subarray(0, -5) },
      `00.log is damaged at byte ${9 * SIZE}`,
    ],
    [
      'a wrong base offset in the indexed last batch',
      {
        [LOG]: changed((bytes) => bytes.writeBigInt64BE(5000n, 999 * SIZE + AT.baseOffset)),
        [INDEX]: index([...everyFourth(1000), [999, 999 * SIZE]]),
      },
      `byte ${999 * SIZE}`,
    ],
  ])('is in doubt with %s', async (_, change, text) => {
    const { damage } = await logWith({ 't-0/leader-epoch-checkpoint': checkpoint('3 0', '5 10'), ...change })
    expect(damage.join('\n')).toContain(text)
  })

  it.each<[string, DiskFiles, { end: number; loaded: number; isIntact: boolean }]>([
    [
      'a high watermark beyond it',
      { [LOG]: ACTIVE.subarray(0, 800 * SIZE) },
      { end: 810, loaded: 810, isIntact: true },
    ],
    [
      'a torn batch below the checkpoint',
      { [LOG]: ACTIVE.subarray(0, 800.5 * SIZE) },
      { end: 810, loaded: 810, isIntact: true },
    ],
    [
      'zeros where the index has entries',
      { [LOG]: changed((bytes) => bytes.fill(0, 950 * SIZE)) },
      { end: 960, loaded: 960, isIntact: true },
    ],
    ['a later producer snapshot', { [fileAt(2000, '.snapshot')]: '' }, { end: 1010, loaded: 1010, isIntact: true }],
    [
      'a cut after a clean shutdown',
      { ...CLEAN, [LOG]: ACTIVE.subarray(0, 500 * SIZE) },
      { end: 510, loaded: 510, isIntact: true },
    ],
    [
      'a bad last batch',
      { [LOG]: changed((bytes) => bytes.fill(1, bytes.length - 1)) },
      { end: 1009, loaded: 1009, isIntact: false },
    ],
    [
      'a bad batch before intact ones',
      { [LOG]: changed((bytes) => bytes.fill(1, 997 * SIZE + 99, 997 * SIZE + 100)) },
      { end: 1010, loaded: 1007, isIntact: false },
    ],
    [
      'an early bad batch after a clean shutdown',
      { ...CLEAN, [LOG]: changed((bytes) => bytes.fill(0, 100 * SIZE, 101 * SIZE)) },
      { end: 1010, loaded: 110, isIntact: false },
    ],
    [
      'a torn segment that was not flushed',
      { 'recovery-point-offset-checkpoint': checkpoint('t 0 0'), [fileAt(0)]: segment(0, 10, 3).subarray(0, -5) },
      { end: 1010, loaded: 9, isIntact: false },
    ],
  ])(
    'is that of the intact batches, and caps the high watermark, with %s',
    async (_, change, { end, loaded, isIntact }) => {
      expect(await logWith(change)).toMatchObject({
        offsets: { logEndOffset: end, highWatermark: Math.min(900, end), epochs: WHOLE.epochs },
        loaded: { endOffset: loaded, isIntact },
      })
    },
  )

  it.each<[string, DiskFiles, object[]]>([
    ['before its epochs', { 't-0/leader-epoch-checkpoint': checkpoint('5 10') }, [{ epoch: 5, startOffset: 10 }]],
    ['within an epoch', { 't-0/leader-epoch-checkpoint': checkpoint('3 0', '5 10') }, WHOLE.epochs],
    ['alone', { 't-0/leader-epoch-checkpoint': '', [LOG]: segment(10, 1010, -1) }, []],
  ])('is found behind converted batches of leader epoch -1 %s', async (_, change, epochs) => {
    const converted = { [fileAt(0)]: segment(0, 10, -1), 'recovery-point-offset-checkpoint': checkpoint('t 0 0') }
    expect(await logWith({ ...converted, ...change })).toMatchObject({ offsets: { ...WHOLE, epochs }, damage: [] })
  })

  describe('with a bad sector far from the end of a large disk', () => {
    const others = Object.fromEntries(offsets(1, 40).map((partition) => [fileAt(0, '.log', `u-${partition}`), '']))
    const holed = { [LOG]: changed((bytes) => bytes.fill(0, 100 * SIZE, 101 * SIZE)), ...others }

    it.each<[string, DiskFiles]>([
      ['after a kill', {}],
      ['without an index after a clean stop', { ...CLEAN, [INDEX]: null }],
    ])('is where Kafka truncates the log %s', async (_, change) => {
      expect(await logWith({ ...holed, ...change })).toMatchObject({
        damage: [expect.stringContaining(`is damaged at byte ${100 * SIZE}`)],
        loaded: { endOffset: 110, isIntact: false },
      })
    })

    it('counts the bytes that neither the inspection nor a start reads', async () => {
      expect(await logWith({ ...holed, ...CLEAN })).toMatchObject({
        damage: [],
        unreadBytes: 996 * SIZE,
        isRecoveryChecked: true,
      })
    })

    it('is not searched in a log that cannot lead, which then does not count as checked', async () => {
      const dirs = await openLogDirs([madeDisk({ ...KILLED, ...holed })])
      const [log] = inspectedLogsOf(await inspectDirs(dirs, { now: new Date(0), mayLead: () => false }))
      expect([log?.unreadBytes, log?.isRecoveryChecked]).toEqual([996 * SIZE, undefined])
    })
  })

  it('is the base offset of a log that a follower has just begun there', async () => {
    const [log] = inspectedLogsOf(await inspected(madeDisk({ [fileAt(700)]: '', 't-0/leader-epoch-checkpoint': '' })))
    expect(log).toMatchObject({ offsets: { logStartOffset: 700, logEndOffset: 700, epochs: [] }, damage: [] })
  })
})

it('finds the last index entry within a segment, however the entries are spread', async () => {
  const gaps = fc.array(fc.tuple(fc.integer({ min: 1, max: 1500 }), fc.constantFrom(1, 70, 4096, 200_000)), {
    maxLength: 5,
  })
  const property = fc.property(gaps, fc.nat(100), fc.constantFrom(0, 8, 100_000), async (spread, share, padding) => {
    let position = 0
    const entries = spread
      .flatMap(([count, gap]) => offsets(0, count).map(() => gap))
      .map((gap, offset) => {
        position += gap
        return [offset, position] as const
      })
    const bytes = Math.floor((position * share) / 90)
    const path = join(madeDisk({ [INDEX]: index(entries, padding) }), LOG)
    const found = await searchIndexBackwards(localFiles, path, bytes, async ({ offset }) => offset)
    expect(found).toBe(entries.findLast(([, at]) => at < bytes)?.[0] ?? null)
  })
  await fc.assert(property, { numRuns: runs(400) })
})

describe('a log directory', () => {
  it('is reported with its identity, its shutdown and all its logs but the metadata log', async () => {
    const id = 'f'.repeat(32)
    const disk = madeDisk({
      ...KILLED,
      ...CLEAN,
      'meta.properties': 'cluster.id=played\nnode.id=4\ndirectory.id=DIR\n',
      [fileAt(0, '.log', '__cluster_metadata-0')]: segment(0, 50),
      [fileAt(0, '.log', `t-1.${id}-stray`)]: segment(0, 3),
      [fileAt(0, '.log', `t-0.${id}-future`)]: segment(0, 2),
      'lost+found/x': '',
      'notes-1': 'a file',
    })
    const { directories, ...identity } = await inspected(disk)
    expect(identity).toMatchObject({ clusterId: 'played', broker: 4, inspectedAt: '1970-01-01T00:00:00.000Z' })
    expect(directories).toMatchObject([
      { path: disk, directoryId: 'DIR', cleanShutdown: { brokerEpoch: 42 }, metadataEndOffset: 50 },
    ])
    expect(directories[0]?.logs).toMatchObject([
      { topic: 't', partition: 0, role: 'current', topicId: 'AAAA', offsets: { sizeBytes: 1010 * SIZE } },
      { topic: 't', partition: 0, role: 'future', offsets: { logEndOffset: 2, highWatermark: null } },
      { topic: 't', partition: 1, role: 'stray', offsets: { logEndOffset: 3 } },
    ])
  })

  it.each(['', '{"version":0,"brokerEpoch":-1}'])('has no broker epoch in the shutdown file %j', async (text) => {
    const { directories } = await inspected(madeDisk({ '.kafka_cleanshutdown': text }))
    expect(directories[0]?.cleanShutdown).toEqual({ brokerEpoch: null })
  })

  it('has its ids unescaped, as Java reads them', async () => {
    const disk = madeDisk({ 'meta.properties': '#\n#Thu Jan 01\ncluster.id=YWJj\\=\\=\r\nnode.id = 4\n' })
    expect(await inspected(disk)).toMatchObject({ clusterId: 'YWJj==', broker: 4 })
  })

  it('is reported even if its ids and offsets are invalid', async () => {
    const { clusterId, directories } = await inspected(
      madeDisk({
        'meta.properties': 'cluster.id=\nnode.id=1\n',
        't-0/partition.metadata': `topic_id: ${'x'.repeat(300)}`,
        [`t-0/${'9'.repeat(20)}.log`]: '',
      }),
    )
    expect([clusterId, directories[0]?.logs]).toMatchObject([null, [{ topicId: null, offsets: null }]])
  })

  it.runIf(process.platform === 'linux')('is refused if a broker holds its lock, or takes it meanwhile', async () => {
    const disk = madeDisk({ ...KILLED, '.lock': '' })
    const dirs = await openLogDirs([disk])
    const holder = execa('flock', [join(disk, '.lock'), 'cat'], { reject: false })
    onTestFinished(async () => {
      holder.stdin.end()
      await holder
    })
    await vi.waitFor(() => expect(openLogDirs([disk])).rejects.toThrow('holds its .lock'), 30_000)
    await expect(inspectDirs(dirs, { now: new Date() })).rejects.toThrow('a broker has started with it')
  })

  it('is refused beside one of another broker or cluster', async () => {
    await expect(inspected(madeDisk({}), madeDisk({}, 2))).rejects.toThrow(/belongs to broker 2, and .* to broker 1/)
    const foreign = madeDisk({ 'meta.properties': 'cluster.id=other\nnode.id=1\n' })
    await expect(inspected(madeDisk({}), foreign)).rejects.toThrow(/belongs to cluster other, and .* to cluster played/)
  })
})
