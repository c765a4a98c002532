import { expect, it } from 'vitest'
import { settled, WatchedNight } from '../../../recovery/watch/watched-night.js'
import { NightConsole } from '../../app/night-console.js'

// Proves that the next partition is one of the list that Compare was opened from, and that there is none where it was named.

it.each([
  ['the list, with the cursor on another', 'G'],
  ['the plan', 'a'],
  ['brokers', '3'],
  ['log directories', '2'],
  ['a list that does not have it', '/a-\r'],
] as const)('named on %s', async (_, way) => {
  const night = new WatchedNight({ 1: 'up', 2: 'up', 3: 'down' })
    .add('a', 0, { 1: 100, 2: 80 })
    .add('b', 0, { 1: 100, 3: 80 }, { elr: [3], lastKnownElr: [3] })
  const console = new NightConsole(night)
  await console.read()
  await settled()
  for (const key of way) await console.press(key)
  await console.press(':')
  await console.press('compare b-0')
  await console.press('\r')
  expect(console.view.view.params.partition).toBe('b-0')
  for (const key of 'nN') {
    await console.press(key)
    expect(console.view.view.params.partition).toBe('b-0')
    expect(console.ui.notice?.text).toMatch(/not opened from a list/)
  }
  await console.close()
})

it('opened on a row it goes through the list', async () => {
  const night = new WatchedNight({ 1: 'up', 2: 'up' }).add('a', 0, { 1: 100, 2: 80 }).add('a', 1, { 1: 100, 2: 80 })
  const console = new NightConsole(night)
  await console.read()
  await settled()
  await console.press('\r')
  expect(console.view.view.params.partition).toBe('a-0')
  await console.press('n')
  expect(console.view.view.params.partition).toBe('a-1')
  await console.close()
})
