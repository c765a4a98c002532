import { expect, it } from 'vitest'
import { DEFAULT_SCENARIO_NAME } from '../../src/simulator/scenarios/named.js'
import { pressOn, startDemo } from './harness/played-demo.js'

it('Auto finishes the default demo with at most 4 typed confirmations, and loses nothing unsaved', async () => {
  const { screen, progress, outcome } = await startDemo(DEFAULT_SCENARIO_NAME)
  const { keys, confirmations } = await pressOn(screen, progress, { isAuto: true })
  await screen.waitFor('Recovered')

  expect(confirmations.slice(0, 2)).toEqual(['stop broker 6', 'recover demo'])
  expect(confirmations.length).toBeLessThanOrEqual(4)
  expect(keys).toBeLessThanOrEqual(4)
  expect(await outcome()).toEqual({ offline: [], failedDirs: [], lostUnsaved: [] })
}, 240_000)
