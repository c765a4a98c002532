import { expect, test } from 'vitest'
import { FREE } from './cost.js'
import { excessExcuses } from './excuses.js'
import type { Outcome } from './robot.js'
import { Survey } from './survey.js'

const PASSED = {
  failures: [],
  exemptions: [],
  cheaper: [],
  steps: [],
  mishaps: [],
  cost: FREE,
  losses: [],
  ending: null,
  story: '',
}

/** The first `count` incidents of this survey have the given result, and the others pass. */
function surveyOf(incidents: number, count: number, result: Partial<Outcome>, survey = new Survey()): Survey {
  for (let seed = 0; seed < incidents; seed++) survey.add({ ...PASSED, ...(seed < count && result), seed })
  return survey
}

test.each(['exemptions', 'cheaper'])('one of the %s without a rate fails a survey of any size', (key) => {
  expect(excessExcuses(surveyOf(2_000, 1, { [key]: ['new'] }), { old: 66 })).toEqual([
    '"new" excuses 1 of 2000 incidents, and may excuse 0: seeds 0',
  ])
})

test.each([
  [14, 3],
  [35, 6],
  [560, 50],
  [2_000, 155],
])('of %i incidents, a rate of 66 in 1,000 excuses %i and no more', (incidents, limit) => {
  for (const result of [{ exemptions: ['old'] }, { cheaper: ['old'] }]) {
    expect(excessExcuses(surveyOf(incidents, limit, result), { old: 66 })).toEqual([])
    expect(excessExcuses(surveyOf(incidents, limit + 1, result), { old: 66 })).toHaveLength(1)
  }
})

test.each([
  ['fails as it is known to', ['no leader'], []],
  ['passes', [], [0]],
  ['fails with another kind', ['under min ISR'], [0]],
  ['fails with a second kind', ['no leader', 'under min ISR'], [0]],
])('a survey notices whether a known failure %s', (_, kinds, unexpected) => {
  const known = new Survey(new Map([[0, { kinds: ['no leader'], reason: '' }]]))
  const failures = kinds.map((kind) => ({ kind, detail: '' }))
  expect(surveyOf(2, 1, { failures }, known).unexpected).toEqual(unexpected)
})

test('a failure that is not known is unexpected', () => {
  expect(surveyOf(2, 1, { failures: [{ kind: 'no leader', detail: '' }] }).unexpected).toEqual([0])
})
