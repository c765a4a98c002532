import { expect, test } from 'vitest'
import type { Step } from '../../../src/assessment/steps/step.js'
import { logTo, onePartition } from '../../cli/one-partition.js'

const APPEND = { appendRecords: { topic: 't', partition: 0, records: 20 } }

test.each(['auto', 'walk'] as const)('%s replays what an emptied leader accepts while it is stopped', async (way) => {
  const night = await onePartition(
    { 1: logTo(5, { 6: 0 }), 2: logTo(100) },
    { state: { leader: 1, isr: [1], elr: [], lastKnownElr: [] }, down: { 2: 'kill' } },
  )
  const { simulator, run, json } = night
  await run('declare', '--broker', '1', '--disks', 'emptied')
  await run('declare', '--broker', '2', '--disks', 'intact')
  let fetches = 0
  night.beforeEachRequest(async (api) => {
    if (api === 'Fetch') fetches += 1
  })
  const operator = {
    ask: async (questions: readonly unknown[]) => questions.map(() => ({ disks: null, paths: [] })),
    async onHost({ kind, broker }: Step) {
      if (kind === 'start') return void (await simulator.apply({ brokerUp: broker! }))
      for (let round = 0; round < 3; round += 1) {
        await simulator.apply(APPEND)
        // The first fetch brings the records, and the next one shows that they have arrived.
        const enough = fetches + 2
        await expect.poll(() => fetches, { interval: 5 }).toBeGreaterThanOrEqual(enough)
      }
      await simulator.apply({ brokerDown: broker! })
    },
  }
  await (way === 'auto' ? night.auto(operator) : night.walk(undefined, operator))
  expect((await json('incident', 'show')).totals).toMatchObject({ cut: 65, saved: 65, produced: 65 })
})
