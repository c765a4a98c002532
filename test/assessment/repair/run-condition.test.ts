import { describe, expect, it } from 'vitest'
import { runCondition } from '../../../src/assessment/repair/run-refusal.js'

// What is asked for before a broker is started says what its host must be like: the wrong disk wipes the others.

const repair = (method: 'keep' | 'replace' | 'remove') => ({
  method,
  path: '/data/b',
  seenEmptiedAt: null,
  otherFailed: [
    { path: '/data/c', affected: 1, holds: 2 },
    { path: '/data/d', affected: 1, holds: 0 },
  ] as never,
})

describe('the condition of a start', () => {
  it('names the old contents, the new disk or the configuration, as the method is', () => {
    expect(runCondition('start', repair('keep'))).toMatch(
      /^Only with the OLD contents of \/data\/b and \/data\/c in place/,
    )
    expect(runCondition('start', repair('replace'))).toMatch(/^Only once the new disk is at \/data\/b, and formatted/)
    expect(runCondition('restart', repair('remove'))).toMatch(/^Only once \/data\/b is out of log\.dirs/)
  })

  it('nothing is asked of a stop or a check', () => {
    for (const method of ['keep', 'replace', 'remove'] as const) {
      expect(runCondition('stop', repair(method))).toBeNull()
      expect(runCondition('checkDisk', repair(method))).toBeNull()
    }
  })
})
