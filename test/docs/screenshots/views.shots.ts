import { writeFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { it } from 'vitest'
import { DEFAULT_SCENARIO_NAME } from '../../../src/simulator/scenarios/named.js'
import { answerQuestions, confirm, moveTo, press, readConfirmation } from '../../terminal/harness/operate.js'
import { startDemo } from '../../terminal/harness/played-demo.js'
import { pngOf } from './png.js'
import { SCHEMES, type Scheme, svgOf } from './svg.js'

// Makes the pictures of screenshots/ (`npm run screenshots`): `kafka-recovery demo` in a pty of 100x30.
// Ages, times and ports differ from run to run.

it('the tabs, a leader by hand, and the recovery from its question to its progress', async () => {
  const { screen } = await startDemo(DEFAULT_SCENARIO_NAME, { columns: 100, rows: 30 })
  const shoot = async (name: string, scheme: Scheme = SCHEMES.dark): Promise<void> => {
    // A frame may arrive in pieces.
    for (let bytes = -1; bytes !== screen.bytes; await setTimeout(60)) bytes = screen.bytes
    const svg = svgOf(screen.cells(), 'kafka-recovery demo', scheme)
    writeFileSync(new URL(`../../../screenshots/${name}.png`, import.meta.url), pngOf(svg))
  }
  await moveTo(screen, /clickstream-56 /)
  await shoot('partitions')
  await shoot('partitions-light', SCHEMES.light)
  await press(screen, 'l', 'as recommended')
  await press(screen, 'j', /^> +broker/m)
  await shoot('leader')
  await press(screen, '3', 'DIRECTORY')
  await shoot('disks')
  await press(screen, '4', 'CONTROLLER')
  await shoot('nodes')
  screen.send('r')
  await confirm(screen)
  await screen.waitFor(/Question 1 of.*enter choose/s)
  // The alarm ends with the next assessment, a moment after the stop.
  await screen.waitFor((lines) => !lines.join().includes('ALARM'))
  await shoot('form')
  await answerQuestions(screen)
  await shoot('dry-run')
  await readConfirmation(screen)
  await confirm(screen)
  await screen.waitFor(/✓ Elect.*▸ /s)
  // The demo's steps are over in a moment, so the program is paused for the picture.
  screen.signal('SIGSTOP')
  await shoot('steps')
}, 170_000)
