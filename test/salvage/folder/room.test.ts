import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { roomForSave } from '../../../src/salvage/folder/room.js'
import { ownFolder } from '../../cli/harness.js'
import { canMount, onSmallDisk } from '../../safety/crash/small-disk.js'

const MIB = 2 ** 20
const folder = ownFolder()

test.runIf(canMount()).each([
  ['a tenth of the disk stays free', { size: 100, used: 0, usable: 74 }],
  ['a small save fits below the reserve', { size: 100, used: 76, usable: 0.4 }],
  ['the space of the journal is never used', { size: 100, used: 85, usable: 0 }],
])('%s, and a save gets what was promised before it', async (_, { size, used, usable }) => {
  const disk = folder.path('disk')
  await onSmallDisk({ path: disk } as never, `size=${size}m`, async () => {
    appendFileSync(join(disk, 'other'), Buffer.alloc(used * MIB))
    const salvage = join(disk, 'not', 'made')
    const { usableBytes } = await roomForSave(salvage)
    expect(usableBytes / MIB).toBeCloseTo(usable, 2)
    const half = 4096 * Math.floor(usableBytes / 8192)
    appendFileSync(join(disk, 'saved'), Buffer.alloc(half))
    expect((await roomForSave(salvage, half)).usableBytes).toBeCloseTo(usableBytes - half, -1)
  })
})
