import { writeFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { it } from 'vitest'
import { DEFAULT_SCENARIO_NAME } from '../../../src/simulator/scenarios/named.js'
import { moveTo, recoverAll } from '../../terminal/harness/operate.js'
import { startDemo } from '../../terminal/harness/played-demo.js'
import { animationOf, type Frame } from './animation.js'
import { svgOf } from './svg.js'

// Makes screenshots/recording.svg (`npm run screenshots`): the default demo by Auto in a pty, with a frame
// before each key and for each step.
// Waiting is left out, so the recording does not depend on the speed of the machine.

/** How long each kind of frame stays, in seconds. */
const STAYS = { first: 4, step: 1, dialog: 3, last: 5 }

it('the default demo from its first screen to its last', async () => {
  const { screen } = await startDemo(DEFAULT_SCENARIO_NAME, { columns: 100, rows: 30 })
  const frames: Frame[] = []
  const keepNow = (seconds: number): void =>
    void frames.push({ svg: svgOf(screen.cells(), 'kafka-recovery: a whole recovery in the demo'), seconds })
  const keep = async (seconds: number): Promise<void> => {
    // A frame may arrive in pieces.
    for (let bytes = -1; bytes !== screen.bytes; await setTimeout(100)) bytes = screen.bytes
    keepNow(seconds)
  }
  await moveTo(screen, /clickstream-56 /)
  await keep(STAYS.first)
  const stepsFilmed = new Set<string>()
  const filmed = screen.waitFor((lines) => {
    const step = lines.find((line) => line.includes('─ Recovering: step'))
    if (step !== undefined && !stepsFilmed.has(step) && !screen.isDrawing) {
      stepsFilmed.add(step)
      keepNow(STAYS.step)
    }
    return lines.some((line) => line.includes(' FINISHED '))
  }, 500_000)

  await Promise.all([recoverAll(screen, { beforeAnswer: () => keep(STAYS.dialog) }), filmed])
  await keep(STAYS.last)
  writeFileSync(new URL('../../../screenshots/recording.svg', import.meta.url), animationOf(frames))
}, 600_000)
