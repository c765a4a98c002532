import { expect, it } from 'vitest'
import { settled, WatchedNight } from '../../../../recovery/watch/watched-night.js'
import { NightConsole } from '../../../app/night-console.js'

// Proves that a choice made by hand counts at once, wherever it was made: nothing is read between it and the election.

it.each([
  ['c in Compare', 'jc', { 0: 2, 1: 1 }],
  ['- in Compare', '-', { 1: 1 }],
  ['= in Compare', '-=', { 0: 1, 1: 1 }],
] as const)('%s is what the open plan elects', async (_, keys, leaders) => {
  const night = new WatchedNight({ 1: 'up', 2: 'up' }).add('a', 0, { 1: 100, 2: 80 }).add('a', 1, { 1: 100, 2: 80 })
  const console = new NightConsole(night)
  await console.read()
  await settled()
  await console.press('a')
  expect(console.screen).toBe('plan')
  await console.press('1')
  await console.press('\r')
  await console.press('\r')
  expect(console.screen).toBe('compare')
  for (const key of keys) await console.press(key)
  await console.press('4')
  await console.press('a')
  while (console.wanted !== null) await console.press(`${console.wanted}\r`)
  await settled(() => console.orders.length > 0)
  const elected = console.orders[0]!.plan.partitions.map((one) => [one.partition, one.designatedLeader])
  expect(Object.fromEntries(elected)).toEqual(leaders)
  await console.close()
})
