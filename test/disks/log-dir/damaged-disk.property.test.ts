import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { AT } from '../../../src/kafka/records/layout.js'
import { runs } from '../../runs.js'
import { batch } from '../../salvage/made-salvage.js'
import { checkpoint, type DiskFiles, electedAt, fileAt, madeDisk, offsets, takeDisks } from './made-disk.js'

const PARTITIONS = runs(300)

const damage = fc.record({
  kind: fc.constantFrom('zeros', 'noise', 'bit', 'headerBit', 'truncate', 'empty', 'delete'),
  segment: fc.nat(),
  place: fc.nat(),
  noise: fc.uint8Array({ minLength: 1, maxLength: 400, size: 'max' }),
})
const played = fc.record({
  batches: fc.array(fc.record({ size: fc.integer({ min: 1, max: 4 }), dice: fc.nat(11) }), {
    minLength: 2,
    maxLength: 60,
    size: 'max',
  }),
  perSegment: fc.integer({ min: 1, max: 40 }),
  cut: fc.nat(),
  isCompacted: fc.boolean(),
  hasEpochCheckpoint: fc.boolean(),
  damages: fc.array(damage, { maxLength: 3 }),
})
type Sampled<A> = A extends fc.Arbitrary<infer T> ? T : never

function damaged(
  bytes: Buffer,
  starts: readonly number[],
  { kind, place, noise }: Sampled<typeof damage>,
): Buffer | null {
  if (kind === 'delete') return null
  if (kind === 'empty' || bytes.length === 0) return Buffer.alloc(0)
  const at = kind === 'headerBit' ? starts[place % starts.length]! + (noise.length % AT.crc) : place % bytes.length
  if (kind === 'truncate') return bytes.subarray(0, at)
  if (kind === 'zeros' || kind === 'noise') {
    return bytes.fill(kind === 'zeros' ? 0 : noise, at, Math.min(bytes.length, at + noise.length))
  }
  bytes[at] = bytes[at]! ^ (1 << (noise[0]! % 8))
  return bytes
}

/** Writes a log as Kafka would, damages it, and finds the batches that are unchanged by comparing bytes. */
function play(log: Sampled<typeof played>, partition: number, files: DiskFiles) {
  const folder = `t-${partition}`
  const epochs = ['5 0']
  let end = 0
  const written = log.batches.map(({ size, dice }, index) => {
    if (dice === 0 && index > 0) epochs.push(`${5 + epochs.length} ${end}`)
    const held = offsets(end, end + size)
    end += size
    const isCleaned = log.isCompacted && dice > 7 && index < log.batches.length - 1
    return { held, isCleaned, bytes: batch(held, { leaderEpoch: 4 + epochs.length }) }
  })
  if (log.hasEpochCheckpoint) files[`${folder}/leader-epoch-checkpoint`] = checkpoint(...epochs)
  const cut = 1 + (log.cut % Number(epochs[1]?.split(' ')[1] ?? end))
  const truth = { wanted: [] as number[], intact: [] as number[], isUnharmed: true, hasForgedEpoch: false }
  const segments = Math.ceil(written.length / log.perSegment)
  for (const segment of offsets(0, segments)) {
    const all = written.slice(segment * log.perSegment, (segment + 1) * log.perSegment)
    const [base, kept] = [all[0]!.held[0]!, all.filter(({ isCleaned }) => !isCleaned)]
    const starts = kept.map((_, index) => kept.slice(0, index).reduce((sum, { bytes }) => sum + bytes.length, 0))
    let file: Buffer | null = Buffer.concat(kept.map(({ bytes }) => bytes))
    for (const blow of log.damages) if (file && blow.segment % segments === segment) file = damaged(file, starts, blow)
    files[fileAt(base, '.log', folder)] = file
    if (log.isCompacted && kept.length > 0) {
      const entry = Buffer.alloc(12, 1)
      entry.writeInt32BE(kept.at(-1)!.held.at(-1)! - base, 8)
      files[fileAt(base, '.timeindex', folder)] = entry
    }
    if (file === null) truth.isUnharmed = false
    for (const [index, { held, bytes }] of kept.entries()) {
      const now = file?.subarray(starts[index], starts[index]! + bytes.length) ?? Buffer.alloc(0)
      const wanted = held.filter((offset) => offset >= cut)
      truth.wanted.push(...wanted)
      if (now.equals(bytes)) truth.intact.push(...wanted)
      else {
        truth.isUnharmed = false
        truth.hasForgedEpoch ||=
          now.subarray(AT.magic).equals(bytes.subarray(AT.magic)) &&
          now.readInt32BE(AT.leaderEpoch) !== bytes.readInt32BE(AT.leaderEpoch)
      }
    }
  }
  return { ...log, ...truth, end, partition, elected: { ...electedAt(cut), partition } }
}

it.each(['whole', 'tail'] as const)(
  'a save under random damage has every intact batch, and reports any gap (%s)',
  async (depth) => {
    const files: DiskFiles = {}
    const logs = (await fc.sample(fc.noBias(played), { numRuns: PARTITIONS })).map((log, index) =>
      play(log, index, files),
    )
    const ends = (some: typeof logs) => checkpoint(...some.map(({ partition, end }) => `t ${partition} ${end}`))
    files['replication-offset-checkpoint'] = ends(logs)
    files['cleaner-offset-checkpoint'] = ends(logs.filter(({ isCompacted }) => isCompacted))
    const resultOf = await takeDisks(
      [madeDisk(files)],
      logs.map(({ elected }) => elected),
      undefined,
      { depth },
    )
    for (const log of logs) {
      const { saved, missing, incomplete, savedBrokers } = resultOf(log.partition)
      const label = `t-${log.partition} (${log.damages.map(({ kind }) => kind)}, compacted: ${log.isCompacted}, epochs: ${log.hasEpochCheckpoint}): ${incomplete}`
      const absent = (expected: number[]) => expected.filter((offset) => !saved.includes(offset))
      // Without a checkpoint, nothing shows which of two neighbours has the wrong epoch.
      if (log.hasEpochCheckpoint || !log.hasForgedEpoch) expect(absent(log.intact), label).toEqual([])
      expect(saved, label).toEqual([...new Set(saved)])
      if (incomplete !== null || log.isUnharmed) expect(savedBrokers, label).toEqual(incomplete === null ? [1] : [])
      if (incomplete === null) expect(absent(log.wanted), label).toEqual([])
      if (log.isUnharmed) expect({ saved, incomplete }, label).toEqual({ saved: log.wanted, incomplete: null })
      if (!log.isCompacted && log.hasEpochCheckpoint) {
        expect({ saved, missing }, label).toEqual({ saved: log.intact, missing: absent(log.wanted) })
      }
    }
    const partly = logs.filter(({ intact, wanted }) => intact.length > 0 && intact.length < wanted.length)
    expect(partly.length).toBeGreaterThan(PARTITIONS / 4)
  },
)
