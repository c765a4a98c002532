import { afterEach, expect, it, vi } from 'vitest'
import { settled, WatchedNight } from '../../recovery/watch/watched-night.js'
import { NightConsole } from './night-console.js'

// Proves that what goes wrong in an action is reported, and that the console goes on: an election may be under way.

afterEach(() => vi.unstubAllEnvs())

it('e where no temporary file can be written', async () => {
  vi.stubEnv('TMPDIR', '/nowhere/at/all')
  const night = new WatchedNight({ 1: 'up', 2: 'up' }).add('a', 0, { 1: 100, 2: 80 })
  const console = new NightConsole(night)
  await console.read()
  await settled()
  await console.press('a')
  await console.press('e')
  await settled()
  expect(console.ui.notice).toMatchObject({
    token: 'danger',
    text: expect.stringMatching(/edit in \$EDITOR.*\/nowhere/),
  })
  await console.press('1')
  expect(console.screen).toBe('partitions')
  await console.close()
})
