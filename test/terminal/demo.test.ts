import { expect, it } from 'vitest'
import { pressOn, startDemo } from './harness/played-demo.js'

// The shortest demo that saves, elects and produces. demos.long.test.ts plays the others.

it('Enter and the typed confirmations finish the demo save-first, and nothing is lost unsaved', async () => {
  const { screen, progress, outcome } = await startDemo('save-first')
  expect(await pressOn(screen, progress)).toEqual({ keys: 3, confirmations: ['elect 2 demo', 'produce 2 demo'] })
  await screen.waitFor('No step is left')
  expect(await outcome()).toEqual({ offline: [], failedDirs: [], lostUnsaved: [] })
})
