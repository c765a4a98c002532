import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { startProgram } from '../../terminal/harness/screen-program.js'
import { played } from '../played.js'
import { bin } from '../run-main.js'

/** A bar that is still running changes its seconds within this time. No event could show that nothing is drawn. */
const HESITATION_MS = 1_200

test('the approval of a dry run that has read a disk stays on the screen, with what was typed', async () => {
  const { folder, server } = await played(loadNamedScenario('blackout'))
  writeFileSync(join(folder, '2/a/__cluster_metadata-0/leader-epoch-checkpoint'), Buffer.alloc(80))
  const env = { KAFKA_RECOVERY_HOME: join(folder, 'home') }
  const screen = startProgram(process.execPath, [bin('kafka-recovery'), 'recover', ...server], { env, rows: 300 })
  onTestFinished(() => screen.dispose())
  await screen.waitFor('to run it, or "steps":')
  screen.send('ste')
  await sleep(HESITATION_MS)
  await screen.waitFor(/ste\n*$|read disk.*\n*$/)
  expect(screen.text().trimEnd().split('\n').at(-1)).toMatch(/^Type ".*" to run it, or "steps": ste$/)
  expect(screen.raw).toContain('read disk')
  expect(screen.text()).not.toContain('read disk')
  expect(screen.state.cursorVisible).toBe(true)

  screen.send('\x03')
  expect((await screen.exited).code).toBe(130)
  expect(screen.text()).toMatch(/"steps": ste\nkafka-recovery: /)
}, 90_000)
