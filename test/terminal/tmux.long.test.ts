import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, inject, it, onTestFinished } from 'vitest'
import { type ScreenProgram, startProgram } from './harness/screen-program.js'

// The console in a real tmux, which reports no background. The screen is that of the terminal around tmux.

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
  await screen.waitFor('enter do step 1')
  return screen
}

it.each([
  ['xterm-256color', 255],
  ['xterm', 15],
])('on %s the selected replica stands out, and its bar looks like the others', async (term, highest) => {
  const screen = await inTmux('save-first', term)
  screen.send('c')
  const lines = await screen.waitFor(/2 \(best\) +▇.*\n +3 +▇.*e elect broker 2/s)
  const at = lines.findIndex((line) => line.startsWith('>  2 (best)'))
  const [selected = [], other = []] = screen.cells().slice(at, at + 2)
  const bar = selected.findIndex(({ text }) => text === '▇')
  expect(selected.find(({ text }) => text === '>')?.inverse).toBe(true)
  expect(selected.slice(bar - 1, bar + 20)).toEqual(other.slice(bar - 1, bar + 20))
  expect(selected[bar]?.foreground).toEqual({ kind: 'palette', index: expect.toSatisfy((index) => index <= highest) })
})

it("the default demo's approval fits 80x24, and its steps keep their numbers to the end", async () => {
  const screen = await inTmux('night-shift', 'xterm-256color')
  screen.send('u')
  await screen.waitFor('Type: stop broker 6')
  expect(screen.text().match(/may become leader|if it becomes leader/gi)).toHaveLength(1)
  screen.send('stop broker 6\r')
  await screen.waitFor('What became of the disks')
  screen.send('\r')
  await screen.waitFor(/Type: recover demo.*esc cancel/s)
  const approval = screen.text()
  expect(approval).toMatch(/STEP +ONLINE +TRUNCATED +LOST +RISK.*Replay up to.*── All steps;.*! moved: .*! repair: /s)
  const starts = (text: string) => [...text.matchAll(/ (\d+) +(Start broker \d)/g)].map((one) => `${one[1]} ${one[2]}`)
  expect(starts(approval)).toHaveLength(4)
  screen.send('recover demo\r')
  await screen.waitFor('FINISHED', 180_000)
  screen.resize(80, 70)
  await screen.waitFor(/─ Steps ─.*No step is left/s)
  screen.send('g')
  await screen.waitFor(/> +1 +Stop broker 6.*No step is left/s)
  expect(starts(screen.text())).toEqual(starts(approval))
}, 240_000)
