import { afterEach, describe, expect, it } from 'vitest'
import { calmNight } from './harness/calm-night.js'
import { upToConfirmation } from './harness/plan-a.js'
import { type SimulatedConsoles, simulatedConsoles } from './harness/simulated-console.js'

// The share of the console in a real pty that `npm test` runs. The rest: *.long.test.ts beside it.

const nights: SimulatedConsoles[] = []
afterEach(async () => {
  for (const night of nights.splice(0)) await night.stop()
})

async function night(): Promise<SimulatedConsoles> {
  const started = await simulatedConsoles(calmNight())
  nights.push(started)
  return started
}

describe('the confirmation', () => {
  it('wrong text, a paste, ctrl-c, and keys from before the question send nothing; then the right text does', async () => {
    const started = await night()
    const screen = await started.open()
    const text = await upToConfirmation(started, screen)
    screen.send(`${text.replace('13', '12')}\r`)
    await screen.waitFor('Cancelled')
    // The question is asked again each time.
    screen.send('a')
    await screen.waitFor('Type: elect')
    screen.paste(`${text}\r`)
    await screen.waitFor('Pasted text does not count')
    screen.send('\x03')
    await screen.waitFor((lines) => !lines.join('\n').includes('Type: elect'))
    screen.send(`a${text}\r`)
    await screen.waitFor('Type: elect')
    expect(started.writes()).toEqual([])
    screen.send(`${text}\r`)
    await screen.waitFor('13 elected')
  })
})
