import { expect, it } from 'vitest'
import { DEFAULT_SCENARIO_NAME } from '../../src/simulator/scenarios/named.js'
import { confirm, press, readConfirmation, recoverAll } from './harness/operate.js'
import { startDemo } from './harness/played-demo.js'

it('r finishes the default demo with at most 4 typed confirmations, and loses nothing unsaved', async () => {
  const { screen, outcome } = await startDemo(DEFAULT_SCENARIO_NAME)
  const phrases = await recoverAll(screen)
  await screen.waitFor('FINISHED  Recovered')
  expect(phrases.slice(0, 2)).toEqual(['stop broker 6', 'recover demo'])
  expect(phrases.length).toBeLessThanOrEqual(4)
  expect(await outcome()).toEqual({ offline: [], failedDirs: [], lostUnsaved: [] })
}, 240_000)

it('a topic that is left out in the approval stays saved, and i names the command that replays it', async () => {
  const { screen } = await startDemo('save-first', { columns: 120, rows: 60 })
  screen.send('r')
  expect((await readConfirmation(screen)).text).toContain('up to 601 records')
  await press(screen, 'options\r', /left out of the replay.*enter go on/s)
  await press(screen, 'orders\r', /Where are records saved.*enter go on/s)
  await press(screen, '\r', 'You left orders out')
  await confirm(screen)
  await screen.waitFor(/FINISHED.*Not replayed/s)
  await press(screen, 'i', /salvage show .*salvage produce /s)
}, 120_000)
