import { expect, test } from 'vitest'
import { NOTHING_REMEMBERED, type SeenEmptyStorage } from '../../../src/recovery/missing-brokers/remembered.js'
import type { Situation } from '../../../src/recovery/missing-brokers/situation.js'
import { readSituation } from '../../../src/recovery/use-cases/read-situation.js'
import { WatchedNight } from '../live/watched-night.js'

const EMPTY = { 1: 0, 2: 0, 3: 0 }
const LED_BY_EMPTY = { leader: 1, leaderEpoch: 7, isr: [1, 2, 3], lastKnownElr: [] }

/** Reads the situation as separate runs do: only the stored memory connects them. */
function readerOf(night: WatchedNight): () => Promise<Situation> {
  let kept = NOTHING_REMEMBERED
  const memory: SeenEmptyStorage = {
    load: async () => kept,
    save: async (_, remembered) => {
      kept = remembered
    },
  }
  const cluster = { ...night.cluster, snapshot: async () => night.snapshot() }
  return () => readSituation(cluster, night.snapshot(), { durationMs: 1_000, memory })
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
