import { expect, it, onTestFinished, vi } from 'vitest'
import type { Disks } from '../../../src/hosts/disks.js'
import { HostError } from '../../../src/hosts/files.js'
import { localDisks } from '../../../src/hosts/hosts.js'
import { Shell } from '../../../src/hosts/shell.js'
import { systemClock } from '../../../src/lib/clock.js'
import { hostPath } from '../../../src/lib/files/host-path.js'
import { ResumingDisks } from '../../../src/salvage/from-disk/resuming-disks.js'
import { hostsBehind } from '../../hosts/prefixes.js'
import { batch, record } from '../../salvage/made-salvage.js'
import { checkpoint, type DiskFiles, electedAt, fileAt, madeDisk, offsets, takeDisks } from './made-disk.js'

it('the logs on a host are read with shared commands', async () => {
  const partitions = offsets(0, 300)
  const files: DiskFiles = {}
  for (const partition of partitions) {
    files[`t-${partition}/leader-epoch-checkpoint`] = checkpoint('5 0')
    files[fileAt(0, '.log', `t-${partition}`)] = Buffer.concat([batch([0, 1]), batch([2, 3])])
  }
  const scripts = vi.spyOn(Shell.prototype, 'run')
  onTestFinished(() => scripts.mockRestore())
  const elected = partitions.map((partition) => ({ ...electedAt(2), partition }))
  const resultOf = await takeDisks([hostPath(1, madeDisk(files))], elected, undefined, {
    disks: hostsBehind(['env']).disks(),
  })
  for (const partition of partitions) expect(resultOf(partition)).toMatchObject({ saved: [2, 3], incomplete: null })
  expect(scripts.mock.calls.length).toBeLessThan(partitions.length / 3)
})

const END = 2_000
const padded = (offset: number): Buffer =>
  batch([], { records: [record(offset, { key: Buffer.alloc(4_000), value: Buffer.from(`value-${offset}`) })] })

/** A segment of 8 MB with an index entry for each batch, and disks that count the bytes that are read. */
function largeLog(damage: (segment: Buffer, startOf: (offset: number) => number) => void = () => {}) {
  const batches = offsets(0, END).map(padded)
  const starts = [0]
  for (const { length } of batches) starts.push(starts.at(-1)! + length)
  const index = Buffer.alloc(8 * (END - 1))
  for (const offset of offsets(1, END)) {
    index.writeInt32BE(offset, 8 * (offset - 1))
    index.writeInt32BE(starts[offset]!, 8 * (offset - 1) + 4)
  }
  const segment = Buffer.concat(batches)
  damage(segment, (offset) => starts[offset]!)
  const disk = madeDisk({
    't-0/leader-epoch-checkpoint': checkpoint('5 0'),
    [fileAt(0)]: segment,
    [fileAt(0, '.index')]: index,
  })
  const read = { bytes: 0 }
  const disks: Disks = {
    ...localDisks,
    async open(path) {
      const file = await localDisks.open(path)
      const counted = async (at: number, length: number): Promise<Buffer> => {
        read.bytes += length
        return file.read(at, length)
      }
      return { ...file, read: counted }
    },
  }
  const takeFrom = async (from: number) =>
    (await takeDisks([disk], [electedAt(from)], undefined, { disks, depth: 'tail' }))()
  return { disk, read, takeFrom, size: segment.length }
}

it.each([END - 1, END - 50])('saving from offset %i on reads little of a large segment', async (from) => {
  const { read, takeFrom, size } = largeLog()
  expect(await takeFrom(from)).toMatchObject({ saved: offsets(from, END), incomplete: null })
  expect(read.bytes).toBeLessThan(size / 4)
})

it('records before the first index entry are saved too', async () => {
  expect(await largeLog().takeFrom(0)).toMatchObject({ saved: offsets(0, END), incomplete: null })
})

it.each([
  ['a record', 100],
  ['a base offset', 7],
])('damage to %s near the end costs that batch alone', async (_, at) => {
  const { takeFrom } = largeLog((segment, startOf) => {
    segment[startOf(END - 20) + at]! ^= 1
  })
  expect(await takeFrom(END - 50)).toMatchObject({
    saved: offsets(END - 50, END).filter((offset) => offset !== END - 20),
    missing: [END - 20],
  })
})

it('a stopped save reads no further, and reports no damage', async () => {
  const stop = new AbortController()
  const options = { clock: systemClock, stop: stop.signal, patienceMs: 10_000, skipGrowth: 2, notice: () => {} }
  const file = await new ResumingDisks(localDisks, options).files.open(`${largeLog().disk}/${fileAt(0)}`)
  onTestFinished(() => file.close())
  expect(await file.read(0, 8)).toHaveLength(8)
  stop.abort()
  await expect(file.read(0, 8)).rejects.toBeInstanceOf(HostError)
})
