import { expect, test } from 'vitest'
import { logTo, onePartition } from '../cli/one-partition.js'

test('the figures of a summary hold from the first reading of the last outage', async () => {
  const { simulator, json } = await onePartition({ 2: logTo(10), 3: logTo(10) }, { down: { 1: 'kill', 3: 'kill' } })
  const timesNow = async () => {
    await json('status')
    return json('incident', 'show')
  }
  const first = await timesNow()
  expect(first.knownSince).toBe(first.startedAt)
  expect((await timesNow()).knownSince).toBe(first.knownSince)

  await simulator.apply({ brokerUp: 3 })
  for (const broker of [2, 3]) await simulator.apply({ brokerDown: { broker, kill: true } })
  await simulator.apply({ brokerUp: 1 })
  const second = await timesNow()
  expect(second.startedAt).toBe(first.startedAt)
  expect(Date.parse(second.knownSince)).toBeGreaterThan(Date.parse(first.knownSince))
})
