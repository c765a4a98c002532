import { expect, it } from 'vitest'
import { riskText } from '../../../../src/views/risks.js'
import { settled, WatchedNight } from '../../../recovery/watch/watched-night.js'
import { NightConsole } from '../../app/night-console.js'

// Proves that a plan which was only looked at changes no question that another one wants answered, whichever alarm it was for.

const groupsOf = ({ data }: NightConsole) =>
  data.outage?.groups.filter(({ partitions }) => partitions.length > 0).map(({ id }) => id)

it.each([
  ['emptied', { 1: 0, 2: 50 }, 'A', false],
  ['shorter', { 1: 10, 2: 50 }, 'A', false],
  ['unread', { 1: undefined, 2: 50 }, 'B', true],
] as const)('the plan of an alarm about a log that is %s', async (_, ends, group, mayHoldMore) => {
  const night = new WatchedNight({ 1: 'up', 2: 'up' }).add('a', 0, ends as Record<number, number>, {
    elr: [1],
    lastKnownElr: [1],
  })
  const console = new NightConsole(night)
  const read = async () => {
    await console.read()
    await settled()
  }
  await read()
  expect(console.data.outage?.alarms).toMatchObject([{ broker: 1 }])
  await console.press('!')
  night.brokers.set(1, 'down')
  night.alter('a-0', { offlineReplicas: [1] })
  await read()
  expect(groupsOf(console)).toEqual([group])
  await console.press('p')
  await read()
  // A log that was read before its broker was stopped holds no more than that, as in the steps.
  await console.press('a')
  expect(console.wanted).toBe('elect 1 partition')
  expect(
    JSON.stringify(console.ui.overlay).includes(
      riskText('betterMissing', Array(1).fill({ topic: 'orders', partition: 0 })),
    ),
  ).toBe(mayHoldMore)
  await console.press('\x1b')
  await console.press('1')
  await read()
  expect(groupsOf(console)).toEqual([group])
  await console.press('b')
  expect(console.wanted).toBe(group === 'A' ? null : 'gone 1')
  await console.close()
})
