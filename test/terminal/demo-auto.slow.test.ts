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

it('a topic that is left out in the approval stays saved, and can be selected again afterwards', async () => {
  const { screen } = await startDemo('save-first')
  const press = async (keys: string, shown: string | RegExp) => {
    screen.send(keys)
    await screen.waitFor(shown)
  }
  const CTRL_O = '\x0f'
  await screen.waitFor('enter do step 1')
  await press('d', /The saves write about 58 KiB.*ctrl-o options/s)
  await press('u', /Replay up to 601.*Type: recover demo/s)
  await press(CTRL_O, '(*) replay')
  await press('s', '(*) skip')
  await press('\r', /You left orders out.*Type: recover demo/s)
  await press('recover demo\r', /FINISHED.*Not replayed/s)
  await press(CTRL_O, '(*) skip')
  await press('r', '(*) replay')
  await press('\r', /Step \w+: Replay the saved records/)
}, 120_000)
