import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { copyLogs } from '../../../src/disks/copy/copy-logs.js'
import { thisMachine } from '../../../src/disks/copy/this-machine.js'
import { undoCopy } from '../../../src/disks/copy/undo-copy.js'
import { offsetsOf, writeDisks } from './disks.js'

// A kill may leave either log in place, and a checkpoint that is too high for it makes Kafka skip or delete records.
test.runIf(process.platform === 'linux')(
  'a copy and its undo lower the checkpoints before they swap the logs',
  async () => {
    const { target, folder, request } = await writeDisks()
    const duringSwaps: (number | null)[][] = []
    const { exchange } = thisMachine
    const spy = vi.spyOn(thisMachine, 'exchange').mockImplementation((current, staged) => {
      if (current === join(target, 't-0')) duringSwaps.push(offsetsOf(target))
      return exchange(current, staged)
    })
    onTestFinished(() => spy.mockRestore())

    // The order is log start, recovery point, high watermark and cleaner offset.
    const original = [10, 40, 35, 30]
    const lowered = [10, 0, 35, null]
    expect(offsetsOf(target)).toEqual(original)
    await copyLogs(request)
    expect(offsetsOf(target)).toEqual([25, 0, 55, null])
    await undoCopy(folder)
    expect(offsetsOf(target)).toEqual(original)
    expect(duringSwaps).toEqual([lowered, lowered])
  },
)
