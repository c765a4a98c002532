import { expect, test } from 'vitest'
import { electTyping } from './elect-typing.js'
import { ACCEPT_LOSS, simulators, WRITES } from './harness.js'

// A share of confirm.long.test.ts: other words than the exact ones cancel.

const simulated = simulators()

test('elect on a terminal: a count that is not the one asked for cancels, and nothing is written', async () => {
  const { server, requests } = await simulated('three-lags')
  const args = ['--leader', 'audit-0=1', ...ACCEPT_LOSS, ...server]
  const { exit, screen } = await electTyping(args, 'elect 2 partitions\r')
  expect(exit).toBe(4)
  expect(screen.replace(/\s+/g, ' ')).toContain('had to be "elect 1 partition"; nothing was sent')
  expect(requests.filter((api) => WRITES.includes(api))).toEqual([])
})
