import * as fc from 'fast-check'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { createPace } from '../../../../src/console/engine/terminal/pace.js'
import { SEQUENCES } from '../../../../src/console/engine/terminal/sequences.js'

// Proves when the terminal is asked whether it has read all, and that frames wait for its answer only while one may come.

const FRAME = 'x'.repeat(5000)

beforeEach(() => {
  vi.useFakeTimers()
})
afterEach(() => {
  vi.useRealTimers()
})

/** Writes as the painter does: not while it has to wait. */
function line() {
  const pace = createPace()
  const free = vi.fn()
  pace.onFree = free
  const asks = (text = FRAME) => pace.withQuestion(text) === text + SEQUENCES.askStatus
  return { pace, free, asks }
}

describe('the pace of frames', () => {
  it('asks nothing for single frames, however large, and nothing for small changes', () => {
    const { pace, asks } = line()
    for (let turn = 0; turn < 20; turn += 1) {
      expect(asks()).toBe(false)
      vi.advanceTimersByTime(600)
    }
    for (let turn = 0; turn < 5; turn += 1) expect(asks('a row')).toBe(false)
    expect(pace.full).toBe(false)
  })

  it('asks behind a frame that follows another, and the next one waits for the answer', () => {
    const { pace, free, asks } = line()
    expect(asks()).toBe(false)
    expect(asks()).toBe(true)
    expect(pace.full).toBe(true)
    expect(free).not.toHaveBeenCalled()
    pace.answered()
    expect(pace.full).toBe(false)
    expect(free).toHaveBeenCalledOnce()
    expect(asks()).toBe(true)
  })

  it('the frame that waited is written within the answer, and asks again', () => {
    const { pace, asks } = line()
    asks()
    asks()
    const asked: boolean[] = []
    pace.onFree = () => asked.push(asks())
    pace.answered()
    expect(asked).toEqual([true])
  })

  /** Frames written in twenty round trips of a line on which each of them also takes its own time. */
  const framesIn = (roundTripMs: number, msPerFrame: number) => {
    const { pace, asks } = line()
    asks()
    let frames = 0
    for (let turn = 0; turn < 20; turn += 1) {
      let onTheirWay = 0
      do {
        asks()
        onTheirWay += 1
      } while (!pace.full)
      vi.advanceTimersByTime(roundTripMs + onTheirWay * msPerFrame)
      pace.answered()
      frames += onTheirWay
    }
    return frames
  }

  it('more is on its way where the line is long, not where it is slow', () => {
    expect(framesIn(0, 80)).toBeLessThanOrEqual(30)
    expect(framesIn(200, 5)).toBeGreaterThan(80)
  })

  it('rows that scroll do not wait for the answer', () => {
    const { pace, asks } = line()
    const row = 'x'.repeat(300)
    let questions = 0
    for (let turn = 0; turn < 60; turn += 1) {
      if (asks(row)) {
        questions += 1
        setTimeout(() => pace.answered(), 200)
      }
      expect(pace.full).toBe(false)
      vi.advanceTimersByTime(33)
    }
    expect(questions).toBeGreaterThan(2)
  })

  it('a terminal that never answers holds up frames once, half a second, and is not asked again', () => {
    const { pace, free, asks } = line()
    asks()
    asks()
    vi.advanceTimersByTime(499)
    expect(pace.full).toBe(true)
    vi.advanceTimersByTime(1)
    expect(pace.full).toBe(false)
    expect(pace.owed).toBe(false)
    expect(free).toHaveBeenCalledOnce()
    for (let turn = 0; turn < 50; turn += 1) expect(asks()).toBe(false)
    expect(pace.full).toBe(false)
  })

  it('an answer that is late counts: the terminal is asked again, and the way out waits for it', () => {
    const { pace, asks } = line()
    asks()
    asks()
    vi.advanceTimersByTime(500)
    pace.answered()
    expect(asks()).toBe(true)
    vi.advanceTimersByTime(500)
    expect(pace.full).toBe(false)
    expect(pace.owed).toBe(true)
    pace.end(false)
    expect(pace.owed).toBe(false)
    expect(asks()).toBe(false)
  })

  it('once the terminal is given back no frame is let through any more', () => {
    const { pace, free, asks } = line()
    asks()
    asks()
    pace.end(true)
    vi.advanceTimersByTime(1000)
    expect(pace.owed).toBe(false)
    expect(free).not.toHaveBeenCalled()
  })

  it('whatever comes when: one question at a time, no wait above half a second, and whoever waited is told', () => {
    const step = fc.oneof(
      fc.record({ write: fc.integer({ min: 1, max: 20_000 }) }),
      fc.record({ wait: fc.integer({ min: 1, max: 700 }) }),
      fc.constant('answer' as const),
    )
    fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        const { pace, free, asks } = line()
        let open = false
        let fullSince: number | null = null
        for (const one of steps) {
          const waited = pace.full
          free.mockClear()
          if (one === 'answer') {
            pace.answered()
            open = false
          } else if ('wait' in one) vi.advanceTimersByTime(one.wait)
          else if (!pace.full && asks('x'.repeat(one.write))) {
            expect(open).toBe(false)
            open = true
          }
          if (waited && !pace.full) expect(free).toHaveBeenCalled()
          fullSince = pace.full ? (fullSince ?? performance.now()) : null
          if (fullSince !== null) expect(performance.now() - fullSince).toBeLessThan(500)
        }
        pace.end(true)
      }),
    )
  })
})
