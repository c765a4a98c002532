import { expect, test } from 'vitest'
import { NOTHING_REMEMBERED } from '../../../src/incident/detectors/remembered.js'
import { acknowledgeWiped } from '../../../src/incident/incident-stores.js'
import { memoryStore } from '../../memory-store.js'
import { WatchedNight } from '../../recovery/watch/watched-night.js'
import { readDetected } from './detected.js'

const EMPTY = { 1: 0, 2: 0, 3: 0 }
const LED_BY_EMPTY = { leader: 1, leaderEpoch: 7, isr: [1, 2, 3], lastKnownElr: [] }

/** Reads as separate runs do: only the stored memory connects them. */
function readerOf(night: WatchedNight, memory = memoryStore(NOTHING_REMEMBERED)) {
  const cluster = { ...night.cluster, snapshot: async () => night.snapshot() }
  return () => readDetected(cluster, night.snapshot(), memory)
}

test('a wipe between two reads that both find no leader forbids no start, and is reported with a leader', async () => {
  const night = new WatchedNight({ 1: 'up', 2: 'up', 3: 'up' })
  night.add('orders', 0, { 1: 0, 2: 90, 3: 80 }, { lastKnownElr: [1] })
  const read = readerOf(night)
  await read()
  night.alter('orders-0', { leaderEpoch: 6 }, EMPTY).brokers.set(1, 'down')
  expect((await read()).seenEmpty).toEqual([])
  night.alter('orders-0', LED_BY_EMPTY).brokers.set(1, 'up')
  expect((await read()).remembered.wiped).toMatchObject([
    { broker: 1, held: [{ logEndOffset: 90 }, { logEndOffset: 80 }] },
  ])
})

test('records that are first read on a later run are remembered for the report of their wipe', async () => {
  const night = new WatchedNight({ 1: 'up', 2: 'up', 3: 'down' })
  night.add('__consumer_offsets', 0, { 1: 0, 2: 0, 3: 80 }, { lastKnownElr: [1], offlineReplicas: [] })
  const read = readerOf(night)
  await read()
  night.brokers.set(3, 'up').set(1, 'down').set(2, 'down')
  await read()
  night.alter('__consumer_offsets-0', LED_BY_EMPTY, EMPTY).brokers.set(1, 'up').set(2, 'up')
  expect((await read()).remembered.wiped[0]?.held).toContainEqual({ broker: 3, logEndOffset: 80 })
})

test.each([
  ['a cut follower leads', { leader: 2, isr: [2, 3], lastKnownElr: [] }],
  ['a cut follower leads alone', { leader: 3, isr: [3], lastKnownElr: [] }],
  ['there is no leader', {}],
])('a wipe is reported until acknowledged while the emptied broker is down: %s', async (_, state) => {
  const night = new WatchedNight({ 1: 'up', 2: 'up', 3: 'up' })
  night.add('orders', 0, { 1: 0, 2: 90, 3: 80 }, { lastKnownElr: [1] })
  const memory = memoryStore(NOTHING_REMEMBERED)
  const read = readerOf(night, memory)
  await read()
  night.alter('orders-0', { ...state, leaderEpoch: 6 }, EMPTY).brokers.set(1, 'down')
  const { alarms, remembered } = await read()
  expect(alarms).toMatchObject([{ code: 'wiped' }])
  expect(remembered.wiped).toMatchObject([{ broker: 1, held: [{ logEndOffset: 90 }, { logEndOffset: 80 }] }])

  await acknowledgeWiped(memory, night.snapshot().clusterId)
  expect((await read()).alarms).toEqual([])
  night.alter('orders-0', LED_BY_EMPTY).brokers.set(1, 'up')
  expect((await read()).alarms).toEqual([])
})

test.each([
  ['one replica still has its records', { leaderEpoch: 6 }, { ...EMPTY, 3: 80 }, 'up'],
  ['a replica that had records is unread', { leaderEpoch: 6 }, EMPTY, 'down'],
  ['no broker has led since', {}, EMPTY, 'up'],
] as const)('no wipe is reported where %s', async (_, state, ends, broker3) => {
  const night = new WatchedNight({ 1: 'up', 2: 'up', 3: 'up' })
  night.add('orders', 0, { 1: 0, 2: 90, 3: 80 }, { lastKnownElr: [1] })
  const read = readerOf(night)
  await read()
  night.alter('orders-0', state, ends).brokers.set(1, 'down').set(3, broker3)
  expect((await read()).remembered.wiped).toEqual([])
})

test('a cut follower that leads is an alarm while an unread replica may still have the records', async () => {
  const night = new WatchedNight({ 1: 'up', 2: 'up', 3: 'up' })
  night.add('orders', 0, { 1: 0, 2: 90, 3: 80 }, { lastKnownElr: [1] })
  // With other records on its disk, only the memory shows that broker 2 was cut.
  night.add('other', 0, { 2: 10 }, { leader: 2, isr: [2] })
  const read = readerOf(night)
  await read()
  night
    .alter('orders-0', { ...LED_BY_EMPTY, leader: 2, isr: [2] }, EMPTY)
    .brokers.set(1, 'down')
    .set(3, 'down')
  expect((await read()).alarms).toMatchObject([{ code: 'emptyLogLeads', broker: 2 }])
  night
    .alter('orders-0', { isr: [1, 2, 3] })
    .brokers.set(1, 'up')
    .set(3, 'up')
  expect((await read()).remembered.wiped).toMatchObject([{ broker: 1, held: [{ broker: 2 }, { broker: 3 }] }])
})
