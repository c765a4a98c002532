import { expect, it } from 'vitest'
import { DEFAULT_MAX_BYTES_PER_SECOND } from '../../../src/assessment/steps/save-rate.js'
import { type ElectOptions, elect } from '../../../src/cli/commands/elect.js'

it.each([
  ['--dry-run', { dryRun: true }],
  ['--wait-for-better', { waitForBetter: 60_000 }],
  ['--consumers', { consumers: true }],
  ['--salvage', { salvage: '/saved' }],
  ['--read-failing-broker', { readFailingBroker: [3] }],
  ['--max-bytes-per-second', { maxBytesPerSecond: 1 }],
  ['--time-limit-ms', { timeLimitMs: 0 }],
] as const)('--rehearse refuses %s, which it would ignore', async (name, option) => {
  const defaults = { maxBytesPerSecond: DEFAULT_MAX_BYTES_PER_SECOND }
  const options = { ...defaults, rehearse: true, leader: ['orders-0=2'], ...option } as unknown as ElectOptions
  await expect(elect({} as never, options, [])).rejects.toMatchObject({
    exit: 2,
    message: `--rehearse cannot be combined with ${name}`,
  })
})
