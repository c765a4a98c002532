import { writeFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { it } from 'vitest'
import { DEFAULT_SCENARIO_NAME } from '../../../src/simulator/scenarios/named.js'
import { pressOn, startDemo } from '../../terminal/harness/played-demo.js'
import type { ScreenProgram } from '../../terminal/harness/screen-program.js'
import { pngOf } from './png.js'
import { SCHEMES, type Scheme, svgOf } from './svg.js'

// Makes the pictures of screenshots/ (`npm run screenshots`): `kafka-recovery demo --scenario NAME` in a pty of 80x24.
// Ages, times and ports differ from run to run.

type Shown = Parameters<ScreenProgram['waitFor']>[0]

async function demo(scenario: string, scheme: Scheme = SCHEMES.dark) {
  const { screen, progress } = await startDemo(scenario, { background: scheme.reported })
  /** A frame may arrive in pieces. */
  const settled = async (): Promise<void> => {
    for (let bytes = -1; bytes !== screen.bytes; await setTimeout(60)) bytes = screen.bytes
  }
  const shoot = async (name: string): Promise<void> => {
    await settled()
    const svg = svgOf(screen.cells(), `kafka-recovery demo --scenario ${scenario}`, scheme)
    writeFileSync(new URL(`../../../screenshots/${name}.png`, import.meta.url), pngOf(svg))
  }
  /** Sends keys, waits for what they lead to, and takes the picture if it has a name. */
  const press = async (keys: string, shown: Shown, name?: string): Promise<void> => {
    screen.send(keys)
    await screen.waitFor(shown)
    if (name !== undefined) await shoot(name)
  }
  await screen.waitFor('enter do step 1')
  return { screen, progress, shoot, press }
}

it('the first screen, the dry run, and Auto with its form and its confirmation', async () => {
  const { screen, shoot, press } = await demo(DEFAULT_SCENARIO_NAME)
  await shoot('recovery')
  await press('u', 'Type: stop broker 6')
  await press('stop broker 6\r', /6 Saved *\n╭─ What became of the disks/, 'form')
  await press('\r', 'Type: recover demo', 'confirmation')
  await press('\x1b', 'enter do step')
  await press('d', 'Nothing is sent from here', 'dry-run')
  await press('u', 'Type: recover demo')
  await press('recover demo\r', /RUNNING .*Save.* [1-9]\d? %/s)
  // The demo's steps are over in a moment, so the program is paused for the picture.
  screen.signal('SIGSTOP')
  await shoot('auto')
})

it('the first screen on a light terminal', async () => {
  await (await demo(DEFAULT_SCENARIO_NAME, SCHEMES.light)).shoot('recovery-light')
})

it('the tabs, once the danger is contained', async () => {
  const { screen, progress, press } = await demo(DEFAULT_SCENARIO_NAME)
  await pressOn(screen, progress, { until: 'stop' })
  await screen.waitFor('enter do step 2')
  await press('1', /^> +\S+-\d+ /m, 'partitions')
  await press('3', /^> +\d+ +DOWN/m, 'brokers')
  await press('2', /^> +3 +\/data\/b +FAILED/m, 'log-dirs')
})

it('Compare, and the records where logs part', async () => {
  const { press } = await demo('save-first')
  await press('c', 'IF ELECTED', 'compare')
  await press('v', 'y confirm')
  await press('y', /4,000 +0 /, 'records')
})
