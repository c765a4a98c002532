import { writeFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { it } from 'vitest'
import { DEFAULT_SCENARIO_NAME } from '../../src/simulator/scenarios/named.js'
import { pressOn, startDemo } from '../terminal/harness/played-demo.js'
import type { ScreenProgram } from '../terminal/harness/screen-program.js'
import { animationOf, type Frame } from './animation.js'
import { svgOf } from './svg.js'

// Makes screenshots/recording.svg (`npm run recording`): the default demo in a pty, with one frame before each key.
// Waiting is left out, so the recording does not depend on the speed of the machine.

/** How long each kind of frame stays, in seconds. */
const STAYS = { first: 4, step: 1.2, typed: 1.5, last: 5 }

it('the default demo from its first screen to its last', async () => {
  const { screen, progress } = await startDemo(DEFAULT_SCENARIO_NAME)
  screen.resize(100, 30)
  const frames: Frame[] = []
  const keep = async (seconds: number): Promise<void> => {
    // A frame may arrive in pieces.
    for (let bytes = -1; bytes !== screen.bytes; await setTimeout(100)) bytes = screen.bytes
    frames.push({ svg: svgOf(screen.cells(), 'kafka-recovery: a whole recovery in the demo'), seconds })
  }
  const press = async (keys: string): Promise<void> => {
    const text = keys.slice(0, -1)
    if (text !== '') {
      screen.send(text)
      await screen.waitFor(`> ${text}`)
    }
    if (keys.endsWith('\r')) await keep(frames.length === 0 ? STAYS.first : text === '' ? STAYS.step : STAYS.typed)
    screen.send(keys.slice(-1))
  }
  let pressed = Promise.resolve()
  const filmed: ScreenProgram = {
    ...screen,
    // A spread would copy what the getter returns now.
    get raw() {
      return screen.raw
    },
    send(keys) {
      pressed = pressed.then(() => press(keys))
    },
  }

  await pressOn(filmed, progress)
  await pressed
  await screen.waitFor('No step is left')
  await screen.waitFor((lines) => !lines.join().includes('One moment'))
  await keep(STAYS.last)
  writeFileSync(new URL('../../screenshots/recording.svg', import.meta.url), animationOf(frames))
}, 600_000)
