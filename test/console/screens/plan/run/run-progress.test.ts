import { describe, expect, it } from 'vitest'
import type { RecoveryEvent, RecoveryPhase } from '../../../../../src/election/apply/outcome.js'
import {
  NOT_STARTED,
  PHASES,
  progressAfter,
  remainingMs,
  shareDone,
} from '../../../../../src/election/apply/progress.js'

const phase = (name: RecoveryPhase, batch: number, batches: number): RecoveryEvent => ({
  type: 'phase',
  phase: name,
  batch,
  batches,
})
const started = (batches: number) =>
  progressAfter(NOT_STARTED, { type: 'started', total: batches * 1_000, batches, batchSize: 1_000 })

describe('the progress of an election', () => {
  it('grows with batches, phases and what is done of a phase, and is whole only at the end', () => {
    let now = started(2)
    let share = shareDone(now)
    expect(share).toBe(0)
    for (const batch of [1, 2]) {
      for (const name of PHASES) {
        now = progressAfter(now, phase(name, batch, 2))
        for (const done of [0, 1, 3, 2]) {
          now = progressAfter(now, { type: 'progress', done, total: 4 })
          expect(shareDone(now)).toBeGreaterThanOrEqual(share)
          if (done === 1) expect(shareDone(now)).toBeGreaterThan(share)
          share = shareDone(now)
        }
      }
    }
    expect(share).toBeLessThan(1)
    expect(shareDone(progressAfter(now, { type: 'finished', report: {} as never }))).toBe(1)
  })

  it('gives no remaining time before a batch has ended: one request may take as long as it likes', () => {
    expect(remainingMs(started(1), 5_000)).toBeNull()
    const first = progressAfter(started(2), phase('elect', 1, 2))
    expect(remainingMs(first, 6_000)).toBeNull()
    expect(remainingMs(progressAfter(first, phase('read logs', 2, 2)), 6_000)).toBe(6_000)
  })

  it('ends with the running batch while it stops', () => {
    const going = progressAfter(started(4), phase('elect', 2, 4))
    expect([shareDone(going), shareDone(going, true), remainingMs(going, 9_000, true)]).toEqual([0.375, 0.75, 3_000])
  })
})
