import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  afterEvent,
  endedIn,
  left,
  newRun,
  notAttempted,
  phaseText,
  phaseTimes,
  type RunUnderWay,
  shareOf,
  timeLeft,
} from '../../../src/console/model/run-progress.js'
import type { OutcomeResult, RecoveryEvent, RecoveryPhase } from '../../../src/election/apply/outcome.js'
import { EMPTY_PLAN } from './empty-plan.js'

// Proves: what is shown of a run adds up at every moment, and never goes backwards.

const STARTED = new Date('2026-01-01T03:00:00Z')
const PHASES: readonly RecoveryPhase[] = ['read logs', 'journal', 're-order', 'elect', 'restore', 'verify']
const RESULTS: readonly OutcomeResult[] = [
  'elected',
  'alreadyHasLeader',
  'failed',
  'skipped',
  'stale',
  'notAttempted',
  'unknown',
]

const outcome = (partition: number, result: OutcomeResult) => ({
  type: 'outcome' as const,
  outcome: {
    topic: 'orders',
    partition,
    result,
    code: null,
    error: null,
    leader: null,
    designatedLeader: null,
    attempts: 0,
    loss: { predicted: null, committed: null, measured: null },
  },
})

const next = (run: RunUnderWay, event: RecoveryEvent, now = STARTED) => afterEvent(run, event, now)
const planOf = (partitions: number) => ({ ...EMPTY_PLAN, partitions: new Array(partitions).fill({}) }) as never
const run = (total: number, batches: number): RunUnderWay =>
  next(newRun(planOf(total), 'all', STARTED), {
    type: 'started',
    total,
    batches,
    batchSize: Math.ceil(total / batches),
  })
const phase = (name: RecoveryPhase, batch: number, batches: number) =>
  ({ type: 'phase', phase: name, batch, batches }) as const
const at = (seconds: number) => new Date(STARTED.getTime() + seconds * 1000)

describe('a run under way', () => {
  it('every outcome is counted once: done, failed, skipped, not attempted and to go are the whole', () => {
    fc.assert(
      fc.property(fc.array(fc.constantFrom(...RESULTS), { maxLength: 30 }), fc.nat(10), (results, more) => {
        const total = results.length + more
        const start = run(Math.max(1, total), 1)
        const now = results.reduce((before, result, index) => next(before, outcome(index, result)), start)
        expect(endedIn(now.counts)).toBe(results.length)
        expect(endedIn(now.counts) + left(now)).toBe(Math.max(1, total))
        expect(now.failures).toHaveLength(now.counts.failed)
        expect(now.counts.notAttempted).toBe(results.filter((one) => one === 'notAttempted').length)
      }),
    )
  })

  it('its share grows with batches, phases and what is done of a phase, and is whole only at the end', () => {
    let now = run(2_000, 2)
    let share = shareOf(now)
    expect(share).toBe(0)
    for (const batch of [1, 2]) {
      for (const name of PHASES) {
        now = next(now, phase(name, batch, 2))
        for (const done of [0, 1, 3, 2]) {
          now = next(now, { type: 'progress', done, total: 4 })
          expect(shareOf(now)).toBeGreaterThanOrEqual(share)
          if (done === 1) expect(shareOf(now)).toBeGreaterThan(share)
          share = shareOf(now)
        }
      }
    }
    expect(share).toBeLessThan(1)
    expect(phaseText(now)).toBe('batch 2 of 2: verify')
    expect(shareOf(next(now, { type: 'finished', report: {} as never }))).toBe(1)
  })

  it('gives no remaining time before a batch has ended: one request may take as long as it likes', () => {
    expect(timeLeft(run(10, 1), at(5))).toBeNull()
    const first = next(run(2_000, 2), phase('elect', 1, 2))
    expect(timeLeft(first, at(6))).toBeNull()
    const second = next(first, phase('read logs', 2, 2))
    expect(shareOf(second)).toBe(0.5)
    expect(timeLeft(second, at(6))).toBe(6000)
  })

  it('while it stops the batch under way is the whole: share, time left, and what is not attempted', () => {
    const going = next(run(4_000, 4), phase('elect', 2, 4))
    expect(shareOf(going)).toBe(0.375)
    expect([notAttempted(going), left(going)]).toEqual([0, 4_000])
    const stopping = { ...going, stopping: 'ctrl-c' }
    expect(shareOf(stopping)).toBe(0.75)
    expect(timeLeft(stopping, at(9))).toBe(3000)
    expect([notAttempted(stopping), left(stopping)]).toEqual([2_000, 2_000])
    // The same number once the run has said so partition by partition.
    const ended = new Array(2_000)
      .fill(0)
      .reduce<RunUnderWay>((one, _, index) => next(one, outcome(index, 'notAttempted')), stopping)
    expect([notAttempted(ended), left(ended)]).toEqual([2_000, 2_000])
  })

  it('adds up the time of each phase over all batches', () => {
    let now = run(2_000, 2)
    const began: readonly (readonly [RecoveryPhase, number, number])[] = [
      ['read logs', 1, 0],
      ['elect', 1, 2],
      ['read logs', 2, 5],
      ['elect', 2, 6],
    ]
    for (const [name, batch, seconds] of began) now = next(now, phase(name, batch, 2), at(seconds))
    expect(phaseTimes(now, at(10))).toEqual([
      { phase: 'read logs', ms: 3000 },
      { phase: 'elect', ms: 7000 },
    ])
  })

  it('keeps the last that were elected, with their leaders', () => {
    const elected = outcome(7, 'elected')
    const now = next(run(10, 1), { ...elected, outcome: { ...elected.outcome, leader: 2 } })
    expect(now.elected).toEqual(['orders-7: broker 2 leads'])
  })
})
