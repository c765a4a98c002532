import { expect, test } from 'vitest'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { played, unwrapped } from '../cli/played.js'

test("offsets that the incident's total has already are said not to be new", async () => {
  const night = await played(loadNamedScenario('night-shift'))
  await night.walk(async ({ kind, broker }) => kind !== 'stop' || broker !== 3)
  const { stdout } = await night.run('recover', '--dry-run', '--all')
  expect(unwrapped(stdout)).toMatch(
    /Truncated (at least )?5,139 offsets .* The present leaders already lack all of the truncated/,
  )
})
