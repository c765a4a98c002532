import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, inject, it, onTestFinished } from 'vitest'
import { BARS, press, recoverAll } from './harness/operate.js'
import { type ScreenProgram, startProgram } from './harness/screen-program.js'

// The console in a real tmux. The screen is that of the terminal around tmux.

async function inTmux(scenario: string, term: string): Promise<ScreenProgram> {
  const home = await mkdtemp(join(tmpdir(), 'kafka-recovery-tmux-'))
  const server = ['-u', '-f', '/dev/null', '-S', join(home, 'socket')]
  const demo = [process.execPath, join(inject('packageRoot'), 'bin/kafka-recovery.js'), 'demo', '--scenario', scenario]
  const screen = startProgram('tmux', [...server, 'new-session', ...demo], {
    env: { TERM: term, KAFKA_RECOVERY_HOME: join(home, 'home'), TMPDIR: home },
    // The status line of tmux takes one.
    rows: 25,
  })
  onTestFinished(async () => {
    await execa('tmux', [...server, 'kill-server'], { reject: false })
    await screen.dispose()
    await rm(home, { recursive: true, force: true, maxRetries: 5 })
  })
  await screen.waitFor(BARS)
  return screen
}

it.each(['xterm-256color', 'xterm'])('on %s the demo is drawn in place, and recovered', async (term) => {
  const screen = await inTmux('save-first', term)
  const first = screen.drawn().slice(0, 23)
  await press(screen, 'j', '2 of ')
  await press(screen, 'k', () => screen.drawn().slice(0, 23).join() === first.join())
  expect(await recoverAll(screen)).toEqual(['recover demo'])
  await screen.waitFor(/✓ Replay.*FINISHED/s)
})
