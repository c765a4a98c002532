import { afterAll, beforeAll, expect, it } from 'vitest'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { type SimulatedConsoles, simulatedConsoles } from './harness/simulated-console.js'

// The Recovery screen on each kind of terminal.

let night: SimulatedConsoles
beforeAll(async () => {
  night = await simulatedConsoles({ ...loadNamedScenario('night-shift'), events: [] })
})
afterAll(async () => {
  expect(night.writes()).toEqual([])
  await night.stop()
})

const OPEN = { columns: 100, rows: 30, staysOnRecovery: true }
const READY = 'enter do step 1'

it.each([
  ['rgb:00/00/00', 203, 237],
  ['rgb:ff/ff/ff', 160, 254],
])('keeps its panels in place when the terminal reports the background %s', async (background, red, shade) => {
  const screen = await night.open({ ...OPEN, background })
  await screen.waitFor(/> +1 +Stop broker 6 .* now/)
  expect(
    screen
      .drawn()
      .slice(2, -1)
      .filter((line) => !/^[╭│╰].{98}[╮│╯]$/.test(line)),
  ).toEqual([])
  const row = screen.cells()[screen.drawn().findIndex((line) => line.startsWith('│ >'))] ?? []
  expect(row.find(({ text }) => text === 'S')).toMatchObject({
    foreground: { index: red },
    background: { index: shade },
    inverse: false,
  })
  screen.send('j')
  await screen.waitFor(/> +2 +Save /)
  await screen.dispose()
})

it('says the same in ASCII without colours, and does not ask for the background', async () => {
  const screen = await night.open({ ...OPEN, env: { NO_COLOR: '1', LANG: 'C' } })
  await screen.waitFor(READY)
  expect(screen.text()).toMatch(/^\+- +WAITING FOR YOU +DANGER: Stop broker 6 .* -+\+$.*4 \(best\) +#+=+ +48,210/ms)
  expect(screen.raw).not.toMatch(/[^\0-\x7f]|38;5;|\]11;/)
  await screen.dispose()
})

it('is spoken as headings and lines, without borders or bars', async () => {
  const screen = await night.open({ ...OPEN, env: { INK_SCREEN_READER: '1' } })
  await screen.waitFor(() => screen.raw.includes(READY))
  for (const line of [
    /DANGER: Stop broker 6/,
    /> +1 +Stop broker 6 .*now\r/,
    /\/data\/b failed\r/,
    /Contain +Stop broker 6\r/,
    /Broker 4 \(best\) of ledger-0/,
  ]) {
    expect(screen.raw).toMatch(line)
  }
  expect(screen.raw).not.toMatch(/[╭│▇▁]/)
  await screen.dispose()
})
