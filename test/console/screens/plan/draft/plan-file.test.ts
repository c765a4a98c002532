import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { farewellLines } from '../../../../../src/console/farewell.js'
import { settled, WatchedNight } from '../../../../recovery/watch/watched-night.js'
import { NightConsole } from '../../../app/night-console.js'

// Proves that the line which applies a plan names a file only while that file elects what the plan shows.

let folder: string
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'plan-file-'))
})
afterEach(() => rmSync(folder, { recursive: true, force: true }))

it.each([
  ['nothing', '', true],
  ['a partition taken out', '-', false],
  ['one taken out and added back', '-+', true],
] as const)('after the export comes %s', async (_, keys, isTheSame) => {
  const night = new WatchedNight({ 1: 'up', 2: 'up' }).add('a', 0, { 1: 100, 2: 80 }).add('a', 1, { 1: 100, 2: 80 })
  const console = new NightConsole(night)
  await console.read()
  await settled()
  await console.press('a')
  const path = join(folder, 'plan.json')
  await console.press('x')
  await console.press(`\x15${path}\r`)
  await expect.poll(() => console.data.plan?.file?.path).toBe(path)
  expect(JSON.parse(readFileSync(path, 'utf8')).partitions).toHaveLength(2)
  for (const key of keys) await console.press(key)
  // What the cluster does meanwhile `elect` sees by itself.
  night.alter('a-1', { leader: 2, leaderEpoch: 5 })
  await console.read()
  await settled()
  const farewell = farewellLines(console.data, new Date())
  const command = farewell.find((line) => typeof line !== 'string')
  await console.press('y')
  if (isTheSame) {
    expect(command).toMatchObject({ command: expect.arrayContaining(['elect', '--plan', path]) })
    expect(console.ui.notice?.text).toMatch(/^Copied: /)
  } else {
    expect(command).toBeUndefined()
    expect(console.ui.notice?.text).toMatch(/changed since it was saved in .*: x exports it/)
  }
  await console.close()
})
