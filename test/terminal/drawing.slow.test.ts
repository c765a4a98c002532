import { expect, it, onTestFinished } from 'vitest'
import { calmNight } from './harness/calm-night.js'
import { BARS, press } from './harness/operate.js'
import { startProgram } from './harness/screen-program.js'
import { simulatedConsoles } from './harness/simulated-console.js'

async function open(options: Parameters<Awaited<ReturnType<typeof simulatedConsoles>>['open']>[0] = {}) {
  const night = await simulatedConsoles(calmNight({ orders: 40 }))
  onTestFinished(() => night.stop())
  return night.open(options)
}

it('keys redraw their rows in place, never clear the screen, and a resize leaves the scrollback alone', async () => {
  // Ink itself draws nothing where CI is set.
  const screen = await open({ env: { CI: 'true' } })
  const from = screen.raw.length
  const first = screen.drawn()
  await press(screen, 'jj', '3 of 42')
  await press(screen, '\x1b[F', '42 of 42')
  await press(screen, '\x1b[H', '─ 1 of 42')
  expect(screen.drawn()).toEqual(first)
  expect(screen.raw.slice(from)).not.toContain('\x1b[2J')
  for (const [columns, rows] of [
    [120, 40],
    [60, 20],
    [80, 24],
  ] as const) {
    screen.resize(columns, rows)
    const hasWidth = (line: string) => line.endsWith('╮') && line.length === columns - 1
    await screen.waitFor(
      (lines) => lines[0]!.includes('brokers') && lines[rows - 2]!.includes('quit') && lines.some(hasWidth),
    )
  }
  await screen.waitFor(() => screen.drawn().join() === first.join())
  expect(screen.raw).not.toContain('\x1b[3J')
})

it('--ascii and NO_COLOR leave only ASCII, and no colour', async () => {
  const screen = await open({ env: { NO_COLOR: '1' }, more: ['--ascii'] })
  for (const [key, shown] of [
    ['2', 'STEP'],
    ['3', 'DIRECTORY'],
    ['4', 'NODE'],
    ['1l', 'as recommended'],
  ] as const)
    await press(screen, key, shown)
  expect(screen.raw).not.toMatch(/[^\p{ASCII}]|\[[34]8;5;/u)
})

it('a screen reader gets sentences in the place of bars and borders, on the normal screen', async () => {
  const screen = await open({ env: { INK_SCREEN_READER: 'true' }, columns: 120, rows: 40, firstScreen: null })
  await screen.waitFor('Broker 2 (best) of __consumer_offsets-0')
  await press(screen, 'j', 'Broker 2 (best) of orders-0')
  expect(screen.raw).not.toMatch(new RegExp(`[─│▇]|${BARS}|\\[\\?1049h`))
})

it('the test terminal has its new number of rows also if it is resized in the middle of a frame', async () => {
  const screen = startProgram(process.execPath, ['-e', 'console.log("shown\\x1b[?2026h"); process.stdin.resume()'])
  onTestFinished(() => screen.dispose())
  await screen.waitFor(() => screen.isDrawing)
  for (const rows of [40, 10]) {
    screen.resize(80, rows)
    expect(screen.lines()).toEqual(['shown', ...Array(rows - 1).fill('')])
  }
})
