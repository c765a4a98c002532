import { describe, expect, test } from 'vitest'
import { phaseOf } from '../../../src/assessment/steps/phases.js'
import { waitUntilStarted } from '../../../src/assessment/steps/starting-brokers.js'
import { stepKey } from '../../../src/assessment/steps/step-key.js'
import { blackoutOf } from './blackout-world.js'

const WAITS = ['answers', 'started', 'vote', 'voterCaughtUp', 'freshView'] as const
const keyOf = (until: (typeof WAITS)[number]) => stepKey({ kind: 'wait', until, broker: 3 })

describe.each(WAITS)('the wait for broker 3 until %s', (until) => {
  const step = { id: keyOf(until), kind: 'wait', broker: 3, title: '', reason: '', partitions: [] }

  test('is the only wait that its skip leaves out', () => {
    const timeline = [{ at: new Date(0), text: '', step: { ...step, result: 'skipped' } }]
    const world = blackoutOf({ timeline }, 'controller', 'controller', 'booted')
    expect(WAITS.filter((other) => world.settled.has(keyOf(other)))).toEqual([until])
    expect(waitUntilStarted(world, [3]) === null).toBe(until === 'started')
  })

  test('belongs to the phase that establishes the facts', () => {
    expect(phaseOf(step)).toBe('ask')
  })
})

test('the wait for the logs of a broker keeps the id that earlier releases have stored', () => {
  expect(keyOf('answers')).toBe('wait-3')
})
