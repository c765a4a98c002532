import { expect, test } from 'vitest'
import { runInProcess } from './in-process.js'
import { logTo, onePartition, RECOVER } from './one-partition.js'

test.each([['recover'], ['status'], ['incident', 'show']])(
  'the replay that %s offers runs as printed',
  async (...args) => {
    const newer = logTo(110, { 0: 0, 5: 100 })
    const night = await onePartition({ 1: logTo(130), 2: newer, 3: newer })
    await night.run('declare', '--broker', '3', '--disks', 'gone')
    await night.run(...RECOVER, '--skip-replay', 't')
    const printed = (await night.run(...args)).stdout.replaceAll(/\s*\\\n\s*/g, ' ')
    expect(printed).not.toContain('FOLDER')
    const words = /^ +\S.* (salvage produce .*)$/m.exec(printed)![1]!.split(' ')
    expect(words).toEqual(expect.arrayContaining([...night.server]))
    expect(await runInProcess(['kafka-recovery', ...words, '--yes'])).toMatchObject({ exit: 0 })
    expect(await night.text('status')).not.toMatch(/Not replayed|salvage produce/)
  },
)
