import { expect, test } from 'vitest'
import { batch, madeSalvage, marker } from '../made-salvage.js'
import { PlayedTopics } from './played-topic.js'
import { produce, valuesIn } from './producing.js'

const IN_TRANSACTION = { isTransactional: true, producer: { id: 1n, epoch: 0, baseSequence: 0 } }

test.each([
  ['sends a committed transaction', [marker(2, 1n, true)], ['value-0', 'value-1']],
  ['leaves out an aborted transaction', [marker(2, 1n, false)], ['value-0']],
  ['leaves out an open transaction', [], ['value-0']],
  ['leaves out an open transaction although another producer commits', [marker(2, 2n, true)], ['value-0']],
])('a replay %s', async (_, markers, values) => {
  const { folder } = await madeSalvage([{ batches: [batch([0]), batch([1], IN_TRANSACTION), ...markers] }])
  const topics = new PlayedTopics(['ledger-0'])
  await produce(topics, folder)
  expect(valuesIn(topics)).toEqual(values)
})
