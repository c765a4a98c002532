import { expect, it } from 'vitest'
import { pressOn, startDemo } from './harness/played-demo.js'

// The shortest demo that saves, elects and replays. demos.long.test.ts plays the others.

it('Enter and the typed confirmations finish the demo save-first, and nothing is lost unsaved', async () => {
  const { screen, progress, outcome } = await startDemo('save-first')
  expect(await pressOn(screen, progress)).toEqual({
    keys: 3,
    confirmations: ['elect 2 partitions on demo', 'replay 2 partitions on demo'],
  })
  await screen.waitFor('Recovered')
  expect(await outcome()).toEqual({ offline: [], failedDirs: [], lostUnsaved: [] })
})
