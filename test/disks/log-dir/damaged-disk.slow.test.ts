import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { localDisks } from '../../../src/hosts/hosts.js'
import { AT } from '../../../src/kafka/records/layout.js'
import { batch, record } from '../../salvage/made-salvage.js'
import { salvageFolder } from '../../salvage/take/salvage-bench.js'
import { checkpoint, type DiskFiles, electedAt, fileAt, madeDisk, offsets, takeDisks } from './made-disk.js'

/** One batch for each offset. Those of offsets 10 to 99 have SIZE bytes. */
const segment = (from: number, end: number, leaderEpoch = 5) =>
  Buffer.concat(offsets(from, end).map((offset) => batch([offset], { leaderEpoch })))
const SIZE = segment(10, 11).length
const zeroed = (from: number, end: number, hole: number, holeEnd = hole + 1) =>
  segment(from, end).fill(0, (hole - from) * SIZE, (holeEnd - from) * SIZE)
const int32s = (...values: number[]) =>
  Buffer.from(values.map((value) => value.toString(16).padStart(8, '0')).join(''), 'hex')

/** Offsets 10 to 39, of which the leader has those below 15. */
const HEALTHY: DiskFiles = {
  't-0/leader-epoch-checkpoint': checkpoint('5 10'),
  [fileAt(10)]: segment(10, 20),
  [fileAt(20)]: segment(20, 30),
  [fileAt(30)]: segment(30, 40),
}
const ELECTED = electedAt(15, 10)
const WANTED = offsets(15, 40)
const COMPLETE = { saved: WANTED, missing: [], incomplete: null, savedBrokers: [1] }
const without = (lost: number[]) => WANTED.filter((offset) => !lost.includes(offset))
const lacks = (missing: number[], text: string) => ({
  saved: without(missing),
  missing,
  incomplete: expect.stringContaining(text),
  savedBrokers: [],
})
const disk = (change: DiskFiles, broker = 1) => madeDisk({ ...HEALTHY, ...change }, broker)
const taken = async (change: DiskFiles, elected = ELECTED) => (await takeDisks([disk(change)], [elected]))()

describe('damage inside a log', () => {
  it.each<[string, DiskFiles, number[], string]>([
    ['zeros', { [fileAt(30)]: zeroed(30, 40, 32, 35) }, [32, 33, 34], `30.log is damaged at byte ${2 * SIZE}`],
    ['a missing first segment', { [fileAt(10)]: null }, offsets(15, 20), 'no segment before offset 20'],
    ['a missing middle segment', { [fileAt(20)]: null }, offsets(20, 30), 'offsets 20 to 29'],
    [
      'a missing last segment',
      { [fileAt(30)]: null, [fileAt(30, '.index')]: int32s(9, 9 * SIZE) },
      offsets(30, 40),
      '30.log is missing',
    ],
    ['an empty segment', { [fileAt(20)]: '' }, offsets(20, 30), '20.log is empty'],
    ['an unreadable segment', { [fileAt(20)]: null, [`${fileAt(20)}/x`]: '' }, offsets(20, 30), 'EISDIR'],
  ])('names the offsets lost to %s, and saves the rest', async (_, change, missing, text) => {
    expect(await taken(change)).toMatchObject(lacks(missing, text))
  })

  it.each([30, 35, 39])('loses only batch %i to a wrong field that its CRC does not cover', async (offset) => {
    for (const field of [AT.baseOffset + 4, AT.length, AT.leaderEpoch]) {
      for (const change of [-1, 1, 2 * SIZE, 1 << 20]) {
        const [bytes, at] = [segment(30, 40), (offset - 30) * SIZE + field]
        bytes.writeInt32BE(bytes.readInt32BE(at) + change, at)
        expect(await taken({ [fileAt(30)]: bytes }), `${field} ${change}`).toMatchObject({
          saved: without([offset]),
          savedBrokers: [],
        })
      }
    }
  })

  it.each([0, 1, 3])(
    'loses no neighbour of a batch whose base offset was zeroed, with damage from batch %i',
    async (first) => {
      const size = segment(0, 1).length
      const path = madeDisk({ [fileAt(0)]: segment(0, 7).fill(0, first * size, 5 * size + AT.length) })
      expect((await takeDisks([path], [electedAt(0)]))()).toMatchObject({
        saved: [...offsets(0, first), 6],
        missing: offsets(first, 6),
      })
    },
  )

  it('saves everything after damage to offsets that the leader has, and leaves the disk to the operator', async () => {
    expect(await taken({ [fileAt(10)]: zeroed(10, 20, 10, 15) })).toMatchObject({ ...COMPLETE, savedBrokers: [] })
  })

  it.each([
    ['before its epochs', checkpoint('5 20')],
    ['within an epoch', checkpoint('5 10')],
  ])('saves converted batches of leader epoch -1 %s', async (_, epochs) => {
    const converted = { [fileAt(10)]: segment(10, 20, -1), 't-0/leader-epoch-checkpoint': epochs }
    expect(await taken(converted, electedAt(0))).toMatchObject({ ...COMPLETE, saved: offsets(10, 40) })
  })

  it("leaves out the records below the leader's log start", async () => {
    expect((await taken({}, electedAt(15, 12))).saved).toEqual(WANTED)
  })

  it.each([30, 39])('saves the batches from %i on, whose epoch a leader of a lower one has dropped', async (from) => {
    const dropped = {
      't-0/leader-epoch-checkpoint': checkpoint('5 10', '7 40'),
      [fileAt(30)]: Buffer.concat([segment(30, from), segment(from, 40, 8)]),
    }
    expect(await taken(dropped)).toMatchObject(COMPLETE)
  })

  it.each(['\0\0\0', checkpoint('4 10')])('takes epochs from the batches if the checkpoint is %j', async (text) => {
    expect(await taken({ 't-0/leader-epoch-checkpoint': text })).toMatchObject(COMPLETE)
  })

  const wrapped = (inner: Buffer) => Buffer.concat([Buffer.from('envelope'), inner])
  it.each([
    ['as its whole value', segment(33, 34), 0],
    ['in an envelope', wrapped(segment(33, 34)), AT.crc],
    ['with later offsets', wrapped(segment(50, 70)), 0],
  ])('does not save batches that a damaged record holds %s', async (_, value, damageFrom) => {
    const outer = batch([33], { records: [record(33, { value })] }).fill(0, damageFrom, AT.attributes)
    const bytes = Buffer.concat([segment(30, 33), outer, segment(34, 40)])
    expect(await taken({ [fileAt(30)]: bytes })).toMatchObject(lacks([33], 'offset 33'))
  })

  it.each([1_000, 70_000, 2_000_000])(
    'finds the batches behind %i zeros, also from the log end alone',
    async (hole) => {
      const path = disk({ [fileAt(30)]: Buffer.concat([segment(30, 32), Buffer.alloc(hole), segment(35, 40)]) })
      const result = await takeDisks([path], [ELECTED], undefined, { depth: 'tail' })
      expect(result()).toMatchObject(lacks([32, 33, 34], 'is damaged at byte'))
    },
  )

  it('resumes after a read error, also at a batch larger than the read window', async () => {
    const large = (offset: number) =>
      batch([offset], { records: [record(offset, { value: Buffer.from(`value-${offset}-`.padEnd(1_200_000)) })] })
    const path = disk({ [fileAt(30)]: Buffer.concat([segment(30, 32), large(32), large(33), segment(34, 40)]) })
    // A bad sector needs a block device. As in the kernel, a read that runs into one is cut short first.
    const { open } = localDisks
    const spy = vi.spyOn(localDisks, 'open').mockImplementation(async (name) => {
      const file = await open(name)
      const read: typeof file.read = async (at, length) => {
        if (at >= 8192 && at < 12_288) throw Object.assign(new Error('i/o error'), { code: 'EIO' })
        return file.read(at, at < 8192 ? Math.min(length, 8192 - at) : length)
      }
      return { ...file, read }
    })
    onTestFinished(() => spy.mockRestore())
    expect((await takeDisks([path], [ELECTED]))()).toMatchObject(lacks([32], 'cannot be read at byte 8192 (EIO)'))
  })
})

describe.each([
  ['zeros', zeroed(30, 40, 37, 40)],
  ['half a batch', segment(30, 40).subarray(0, 8 * SIZE - 5)],
])('a log that ends with %s', (remains, bytes) => {
  const saved = offsets(15, 37)

  it('is complete after a crash, with a warning', async () => {
    const stale = { [fileAt(30, '.index')]: int32s(20, 20 * SIZE, 0, 0) }
    expect(await taken({ [fileAt(30)]: bytes, ...stale })).toMatchObject({
      ...COMPLETE,
      saved,
      warnings: [expect.stringContaining(remains)],
    })
  })

  it.each<[string, string | Buffer, number[]]>([
    ['recovery-point-offset-checkpoint', checkpoint('t 0 39'), [37, 38]],
    ['replication-offset-checkpoint', checkpoint('t 0 39').replaceAll('\n', '\r\n'), [37, 38]],
    ['t-0/leader-epoch-checkpoint', checkpoint('5 10', '6 39'), [37, 38]],
    [fileAt(39, '.snapshot'), '', [37, 38]],
    [fileAt(30, '.index'), int32s(7, 7 * SIZE, 0, 0), [37]],
    [fileAt(30, '.timeindex'), int32s(1, 1, 8), [37, 38]],
    [fileAt(40), '', [37, 38, 39]],
    ['.kafka_cleanshutdown', '', []],
  ])('is damaged according to %s', async (name, content, missing) => {
    expect(await taken({ [fileAt(30)]: bytes, [name]: content })).toMatchObject({
      ...lacks(missing, `byte ${7 * SIZE}`),
      saved,
    })
  })
})

describe('a gap counts as compaction only with evidence', () => {
  const inside = { [fileAt(20)]: Buffer.concat([segment(20, 22), segment(24, 30)]) }
  const between = { [fileAt(20)]: null }
  const cleanedTo = (offset: number) => ({ 'cleaner-offset-checkpoint': checkpoint(`t 0 ${offset}`) })
  const compacted = { ...ELECTED, isCompacted: true } as const

  it('inside a segment', async () => {
    const complete = { ...COMPLETE, saved: without([22, 23]) }
    expect(await taken(inside)).toMatchObject(lacks([22, 23], 'not known to be compacted'))
    expect(await taken(inside, compacted)).toMatchObject(complete)
    expect(await taken({ ...inside, ...cleanedTo(30) })).toMatchObject(complete)
  })

  it('between segments', async () => {
    const lost = offsets(20, 30)
    expect(await taken({ ...between, ...cleanedTo(30) })).toMatchObject({ ...COMPLETE, saved: without(lost) })
    expect(await taken({ ...between, ...cleanedTo(20) }, compacted)).toMatchObject(lacks(lost, 'missing'))
    expect(await taken({ ...between, ...cleanedTo(30), [fileAt(20, '.index')]: '' })).toMatchObject(
      lacks(lost, 'missing'),
    )
  })
})

describe('other copies of a log', () => {
  const copy = (kind: string, topicId: string, bytes: Buffer, name = 't-0'): DiskFiles => {
    const folder = `${name}.${'a1'.repeat(16)}-${kind}`
    return { [fileAt(10, '.log', folder)]: bytes, [`${folder}/partition.metadata`]: `version: 0\ntopic_id: ${topicId}` }
  }
  const holed = { [fileAt(20)]: zeroed(20, 30, 22) }

  it.each<[string, DiskFiles]>([
    ['none', {}],
    ['the first', { [fileAt(10)]: null }],
    ['the second', { [fileAt(20)]: null }],
    ['both', { [fileAt(10)]: null, [fileAt(20)]: null }],
  ])('reads a swap file when %s of the segments that it replaces are gone', async (_, gone) => {
    expect(await taken({ ...gone, [fileAt(10, '.log.swap')]: segment(10, 30) })).toMatchObject(COMPLETE)
  })

  it.each(['stray', 'future', 'delete'])('reads a -%s folder of the same topic id', async (kind) => {
    const whole = segment(10, 40)
    expect(await taken({ ...holed, ...copy(kind, 'AAAA', whole) })).toMatchObject(COMPLETE)
    expect(await taken({ ...holed, ...copy(kind, 'BBBB', whole) })).toMatchObject(lacks([22], 'damaged'))
    expect(await taken({ ...holed, ...copy(kind, '', whole) })).toMatchObject(lacks([22], 'damaged'))
    const alone = await takeDisks([madeDisk(copy(kind, 'AAAA', whole))], [ELECTED])
    expect(alone()).toMatchObject({ ...COMPLETE, savedBrokers: [] })
  })

  it('finds a folder whose topic name Kafka has shortened', async () => {
    const path = madeDisk(copy('delete', 'AAAA', segment(10, 40), `${'x'.repeat(213)}-0`))
    expect((await takeDisks([path], [{ ...ELECTED, topic: 'x'.repeat(249) }]))().saved).toEqual(WANTED)
  })

  it('saves both branches of diverged copies', async () => {
    const diverged = copy('stray', 'AAAA', Buffer.concat([segment(10, 15), segment(15, 17, 6)]))
    expect(await taken(diverged)).toMatchObject({ ...COMPLETE, saved: [15, 15, 16, ...WANTED.slice(1)] })
  })

  it("fills the holes of each broker's disk from the other, in one take or in two", async () => {
    const disks = [disk(holed), disk({ [fileAt(20)]: zeroed(20, 30, 25) }, 2)]
    expect((await takeDisks(disks, [ELECTED]))()).toMatchObject({ ...COMPLETE, savedBrokers: [1, 2] })
    const folder = salvageFolder()
    await takeDisks(disks.slice(0, 1), [ELECTED], folder)
    expect((await takeDisks(disks.slice(1), [ELECTED], folder))()).toMatchObject({ ...COMPLETE, savedBrokers: [2] })
  })

  it('keeps a hole in the manifest when a shorter copy is saved afterwards', async () => {
    const folder = salvageFolder()
    await takeDisks([disk(holed)], [ELECTED], folder)
    const second = await takeDisks([madeDisk(copy('future', 'AAAA', segment(10, 18)))], [ELECTED], folder)
    expect(second().missing).toEqual([22])
  })
})

it.each([0, 10])(
  "saves a batch at offset %i that spans several elections' truncations into one folder",
  async (base) => {
    const [path, folder] = [madeDisk({ [fileAt(base)]: batch(offsets(base, base + 10)) }), salvageFolder()]
    for (const cut of [base + 8, base + 5, base + 2]) {
      const result = await takeDisks([path], [electedAt(cut)], folder)
      expect(result()).toMatchObject({ ...COMPLETE, saved: offsets(cut, base + 10) })
    }
  },
)

it('does not take the parent of a log directory for an empty one, however many entries it has', async () => {
  const others = Object.fromEntries(offsets(0, 60).map((index) => [`file${index}`, '']))
  const parent = madeDisk({ ...others, 'meta.properties': null, 'kafka/meta.properties': 'node.id=1' })
  await expect(takeDisks([parent], [ELECTED])).rejects.toThrow('kafka below it is one')
})
