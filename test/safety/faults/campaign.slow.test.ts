import * as fc from 'fast-check'
import { afterAll, expect, test, vi } from 'vitest'
import { RUNS, runs } from '../../runs.js'
import { anyNight } from './bad-night.js'
import { spendNight } from './campaign.js'

// Files share a process: neither this one nor the next one keeps modules of the other, which have node:net from there.
vi.hoisted(() => vi.resetModules())
afterAll(() => {
  vi.doUnmock('node:net')
  vi.resetModules()
})
vi.mock('node:net', async (original) => ({
  ...(await original<object>()),
  ...(await import('./memory-network.js')).memoryNet,
}))

// A share of what campaign.long.test.ts proves. The whole program, from connecting to the report, on the simulator, over a network in memory and on a virtual clock.

test(
  'whatever goes wrong, what is promised of a recovery holds',
  async () => {
    await fc.assert(
      fc.property(anyNight(14), async (night) => {
        await spendNight(night)
      }),
      { numRuns: runs(25) },
    )
  },
  90_000 * Math.max(1, RUNS),
)

test(
  'when nothing goes wrong, all that is planned is elected',
  async () => {
    await fc.assert(
      fc.property(anyNight(0), async (night) => {
        const { plan, report } = await spendNight({ ...night, timeLimitMs: null })
        const planned = report?.outcome.filter(({ designatedLeader }) => designatedLeader !== null) ?? []
        expect(planned).toHaveLength(plan?.partitions.length ?? -1)
        for (const one of planned) expect(one.result, JSON.stringify(one)).toBe('elected')
        expect(report?.openJournal).toBeNull()
      }),
      { numRuns: runs(10) },
    )
  },
  90_000 * Math.max(1, RUNS),
)
