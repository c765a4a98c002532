import { expect, it } from 'vitest'
import { countUp } from '../../../src/lib/groups.js'
import { batch, madeSalvage } from '../made-salvage.js'
import { PlayedTopics } from './played-topic.js'
import { ALL, failuresOf, produce, TWO_LOGS, valuesIn } from './producing.js'

const PARTITIONS = Array.from({ length: 100 }, (_, partition) => partition)

/** A producer has sent the first saved batch again, which only the leader's log shows. */
async function manyPartitions() {
  const retried = batch([0, 1], { producer: { id: 3n, epoch: 0, baseSequence: 0 } })
  const batches = [retried, batch([2])]
  const { folder } = await madeSalvage(PARTITIONS.map((partition) => ({ partition, batches })))
  const topics = new PlayedTopics(PARTITIONS.map((partition) => `ledger-${partition}`))
  for (const name of topics.logs.keys()) topics.append(name, retried)
  return { folder, topics }
}

const expectReplayed = (topics: PlayedTopics): void => {
  for (const name of topics.logs.keys()) expect(valuesIn(topics, name)).toEqual(['value-0', 'value-1', 'value-2'])
}

it('small partitions share their reads', async () => {
  const { folder, topics } = await manyPartitions()
  const requests = new Map<string, number>()
  topics.step = (name, isDone) => countUp(requests, name, Number(isDone))
  await produce(topics, folder)
  expectReplayed(topics)
  // One partition alone takes at least three of each.
  for (const name of ['partitions', 'logs', 'fetch']) expect(requests.get(name), name).toBeLessThan(PARTITIONS.length)
})

it.each([
  ['no records', 0],
  ['a part of a batch', 20],
])('a shared answer with %s is not taken for the end of a log', async (_, length) => {
  const { folder, topics } = await manyPartitions()
  const { fetch } = topics.records
  topics.records.fetch = async (broker, wanted, limits) =>
    (await fetch(broker, wanted, limits)).map((answer, index) =>
      index > 0 && answer.kind === 'records' ? { ...answer, bytes: answer.bytes.subarray(0, length) } : answer,
    )
  expect(new Set(failuresOf(await produce(topics, folder)))).toEqual(new Set([null]))
  expectReplayed(topics)
})

it('a stop does not wait for a read that hangs, and the next run sends nothing twice', async () => {
  const { folder } = await madeSalvage(TWO_LOGS)
  const topics = new PlayedTopics(['ledger-0', 'ledger-1'])
  const [stop, { fetch }] = [new AbortController(), topics.records]
  topics.records.fetch = () => new Promise(() => stop.abort())
  expect(failuresOf(await produce(topics, folder, {}, {}, stop.signal))).toEqual(['stopped', 'stopped'])
  topics.records.fetch = fetch
  expect(failuresOf(await produce(topics, folder))).toEqual([null, null])
  expect([valuesIn(topics), valuesIn(topics, 'ledger-1')]).toEqual([ALL, ALL])
})
