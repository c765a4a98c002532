import { expect, it } from 'vitest'
import { outcomesOfStarts } from '../../../src/incident/detectors/if-started.js'
import { scenarioCase, scenarioNames } from '../scenario-evidence.js'

it('a start that may wipe others says which replicas, and what to do before', () => {
  const harmful = scenarioNames().flatMap((name) => {
    const { evidences, context } = scenarioCase(name)
    return evidences.flatMap((evidence) =>
      outcomesOfStarts(evidence, context).filter((one) => one.harmful && one.overruled.length === 0),
    )
  })
  expect(new Set(harmful.map(({ wiped }) => Math.min(wiped.length, 2)))).toEqual(new Set([0, 1, 2]))
  for (const { wiped, text } of harmful) {
    const losers = wiped.length === 0 ? 'OTHERS' : wiped.join(wiped.length === 2 ? ' AND ' : ', ')
    expect(text.startsWith(`${losers} MAY BE WIPED`), text).toBe(true)
    expect(text).toMatch(wiped.length === 0 ? /: start those before$/ : /: elect before$/)
  }
})
