import { expect, it } from 'vitest'
import { planProduce } from '../../../src/salvage/produce/produce-plan.js'
import { plannedText } from '../../../src/views/produce-text.js'
import { batch, madeSalvage, record } from '../made-salvage.js'
import { LIMITS, PlayedTopics } from './played-topic.js'
import { CHOICE, failuresOf, produce, valuesIn } from './producing.js'

const RATE = 4096
const records = Array.from({ length: 40 }, (_, offset) => record(offset, { value: Buffer.alloc(500, 'v') }))

async function saved(partitions: readonly number[]) {
  const { folder } = await madeSalvage(
    partitions.map((partition) => ({ partition, batches: [batch([], { records })] })),
  )
  return { folder, topics: new PlayedTopics(partitions.map((partition) => `ledger-${partition}`)) }
}

it.each([false, true])('all partitions together never exceed the rate (compacted: %s)', async (isCompacted) => {
  const { folder, topics } = await saved([0, 1, 2])
  topics.limits = { ...LIMITS, isCompacted }
  let [nowMs, ahead] = [0, 0]
  topics.afterWaiting = (waitedMs) => {
    nowMs = waitedMs
  }
  const stored = () => [...topics.logs.values()].flat()
  topics.step = () => {
    ahead = Math.max(ahead, Buffer.concat(stored()).length - (nowMs * RATE) / 1000)
  }
  expect((await produce(topics, folder, { replayRate: RATE })).records).toBe(120)
  expect(ahead).toBeLessThan(1)
  expect(stored().filter(({ length }) => length > RATE)).toEqual([])
})

it('a key that is written while a batch waits for its turn is left out', async () => {
  const { folder, topics } = await saved([0])
  topics.limits = { ...LIMITS, isCompacted: true }
  topics.afterWaiting = () => valuesIn(topics).length === 0 && topics.append('ledger-0', batch([0]))
  expect(await produce(topics, folder, { replayRate: RATE })).toMatchObject({ records: 39, leftOut: { keyPresent: 1 } })
})

it('a stop ends the wait, and nothing more is sent', async () => {
  const { folder, topics } = await saved([0])
  const stop = new AbortController()
  topics.afterWaiting = () => stop.abort()
  const report = await produce(topics, folder, { replayRate: RATE }, {}, stop.signal)
  expect([failuresOf(report), valuesIn(topics)]).toEqual([['stopped'], []])
})

it.each([
  [RATE, 0],
  [0, RATE],
])('a batch that arrives late is stored once, although the rate changes from %i to %i', async (first, second) => {
  const { folder, topics } = await saved([0])
  const store = topics.records.produce
  let late: Parameters<typeof store> | null = null
  topics.records.produce = async (...request) => {
    late = request
    throw new Error('timed out')
  }
  await produce(topics, folder, { replayRate: first })
  topics.records.produce = async (...request) => {
    if (late !== null) await store(...late)
    late = null
    return store(...request)
  }
  await produce(topics, folder, { replayRate: second })
  expect(valuesIn(topics)).toHaveLength(40)
})

it('the preview gives the time at a rate, and offers a rate only for a large replay', async () => {
  const { folder, topics } = await saved([0])
  const plan = await planProduce(topics, 'made-cluster', [folder], CHOICE)
  const textOf = (change: Partial<typeof plan>) => plannedText({ ...plan, ...change }, { all: false }).join('\n')
  expect(textOf({})).not.toContain('--replay-rate')
  expect(textOf({ choice: { ...CHOICE, replayRate: RATE } })).toMatch(/about 20 KiB\. At 4\.0 KiB\/s .* about 5 s/)
  expect(textOf({ routes: [{ ...plan.routes[0]!, bytes: 2 ** 30 }] })).toMatch(/1\.0 GiB.*--replay-rate/)
})
