import { expect, test } from 'vitest'
import { RUNS } from '../runs.js'
import { blackoutOf, incidentOf } from './incident.js'
import { judge } from './judge.js'
import { KNOWN_BLACKOUT_FAILURES, KNOWN_FAILURES } from './known-failures.js'
import { modelProgram } from './model-program.js'

/** The judge needs half a minute for this seed, so only larger runs include it. The long survey does. */
const SLOWEST_SEED = 282

test.each([
  ...[...KNOWN_FAILURES]
    .filter(([seed]) => seed !== SLOWEST_SEED || RUNS > 1)
    .map(([seed, known]) => ['incident', seed, known, incidentOf] as const),
  ...[...KNOWN_BLACKOUT_FAILURES].map(([seed, known]) => ['blackout', seed, known, blackoutOf] as const),
])('%s %i still fails as known-failures.ts expects', { timeout: 300_000 }, async (_, seed, { kinds, reason }, draw) => {
  const { failures, story } = await judge(await draw(seed), modelProgram)
  const found = failures.map(({ kind }) => kind)
  expect(found, `${reason}\n${story}`).toEqual(kinds)
})
