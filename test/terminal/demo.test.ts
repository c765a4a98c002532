import { expect, it } from 'vitest'
import { DEFAULT_SCENARIO_NAME } from '../../src/simulator/scenarios/named.js'
import { pressOn, startDemo } from './harness/played-demo.js'

it('the default demo takes at most 30 keys besides confirmations, and loses nothing unsaved', async () => {
  const { screen, progress, outcome } = await startDemo(DEFAULT_SCENARIO_NAME)
  const { keys, confirmations } = await pressOn(screen, progress)
  await screen.waitFor('No step is left')

  expect(keys).toBeLessThanOrEqual(30)
  expect(confirmations.join()).toMatch(
    /^stop broker 6,.*elect 1 demo,.*start broker 6,.*start broker 3,.*produce \d+ demo/,
  )
  expect(await outcome()).toEqual({ offline: [], failedDirs: [], lostUnsaved: [] })
}, 240_000)
