import { availableParallelism, loadavg } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { stripVTControlCharacters } from 'node:util'
import { type IPty, spawn } from '@lydell/node-pty'
import { onTestFinished, test } from 'vitest'
import { compiled } from '../terminal/harness/compiled.js'

// Prints how fast a key shows and how many bytes that takes, with a windowed list of 100,000 rows (docs/performance.md). It measures in a real pty:
// from the byte written to the pty until the last byte of the answer is read from it.

const ROWS = 100_000
const KEYS = 400
const SMALL = { cols: 80, rows: 24 }
const SIZES = [SMALL, { cols: 120, rows: 40 }, { cols: 200, rows: 60 }]
const PAGE_DOWN = '\x1b[6~'
const FRAME_END = '\x1b[?2026l'

/** The program may ask for the terminal's status; a terminal answers when it has read all that came before. */
const ASK_STATUS = '\x1b[5n'
const STATUS_OK = '\x1b[0n'

/** Silence after which no more of an answer comes: several times what the line needs for one read of the pty. ms */
const SILENCE = 600

/** Maximum time of one wait. ms */
const LIMIT = 60_000

interface Session {
  readonly terminal: IPty
  /** @throws with the program's last output if it exits first, or after `LIMIT` */
  until(holds: () => boolean): Promise<void>
}

/** Runs on a console whose first frame is whole, and returns the figures as text. */
type Measurement = (session: Session) => Promise<string>

async function inConsole(program: string, size: typeof SMALL, measure: Measurement, env: NodeJS.ProcessEnv) {
  const terminal = spawn(process.execPath, [program], {
    name: 'xterm-256color',
    ...size,
    // Vitest's environment would choose React's slow build, and may switch colours off.
    env: { NODE_ENV: 'production', LANG: 'C.UTF-8', BENCH_ROWS: String(ROWS), ...env },
  })
  let output = ''
  let exit: string | null = null
  terminal.onData((data) => {
    output = (output + data).slice(-4_000)
  })
  terminal.onExit(({ exitCode, signal }) => {
    exit = signal ? `was killed by signal ${signal}` : `exited with ${exitCode}`
  })
  const until = async (holds: () => boolean) => {
    const deadline = performance.now() + LIMIT
    while (exit === null && performance.now() < deadline) {
      if (holds()) return
      await sleep(1)
    }
    const what = exit ?? `timed out after ${LIMIT / 1000} s`
    throw new Error(`the console ${what}; its last output:\n${stripVTControlCharacters(output)}`)
  }
  try {
    await until(() => output.includes('quit') && output.includes(FRAME_END, output.indexOf('quit')))
    return await measure({ terminal, until })
  } finally {
    if (exit === null) terminal.kill('SIGKILL')
  }
}

/** Sends a key, waits until the program has nothing more to write for it, says how long that took and how many bytes came. */
async function press({ terminal, until }: Session, key: string) {
  let bytes = 0
  let last = 0
  const started = performance.now()
  const listener = terminal.onData((data) => {
    bytes += Buffer.byteLength(data)
    last = performance.now()
    if (data.includes(ASK_STATUS)) terminal.write(STATUS_OK)
  })
  terminal.write(key)
  // An answer is one write; it may be read in pieces, which follow each other within a millisecond.
  await until(() => last !== 0 && performance.now() - last >= 4)
  listener.dispose()
  return { ms: last - started, bytes }
}

const percentile = (values: readonly number[], part: number) =>
  values.toSorted((a, b) => a - b)[Math.floor(values.length * part)]!

/** These keys in turn, each after the answer to the one before. */
function keyToFrame(...keys: readonly string[]): Measurement {
  return async (session) => {
    const results = []
    for (let turn = 0; turn < KEYS; turn += 1) results.push(await press(session, keys[turn % keys.length]!))
    const ms = results.map((result) => result.ms)
    const bytes = results.map((result) => result.bytes)
    return `p50 ${percentile(ms, 0.5).toFixed(1)} ms, p99 ${percentile(ms, 0.99).toFixed(1)} ms; bytes p50 ${percentile(bytes, 0.5)}, most ${Math.max(...bytes)}`
  }
}

/**
 * A page key is held for two seconds, 30 a second, on a line that carries so many bytes a second and has this round trip (ms). How long after the
 * last key the newest frame is whole, how many frames were drawn, and how many bytes came in all.
 */
function heldOnLine(bytesPerSecond: number, roundTrip: number): Measurement {
  return async ({ terminal, until }) => {
    let [bytes, frames, last, lastKey] = [0, 0, 0, 0]
    const send = (text: string) => setTimeout(() => terminal.write(text), roundTrip / 2)
    terminal.onData(async (data) => {
      terminal.pause()
      await sleep((Buffer.byteLength(data) / bytesPerSecond) * 1000)
      terminal.resume()
      await sleep(roundTrip / 2)
      last = performance.now()
      bytes += Buffer.byteLength(data)
      frames += data.split(FRAME_END).length - 1
      if (data.includes(ASK_STATUS)) send(STATUS_OK)
    })
    await sleep(SILENCE)
    for (let turn = 0; turn < 60; turn += 1) {
      lastKey = performance.now()
      send(PAGE_DOWN)
      await sleep(33)
    }
    await until(() => last > lastKey && performance.now() - last >= SILENCE)
    return `newest frame ${(last - lastKey).toFixed(0)} ms after the last key; ${frames} frames, ${bytes} bytes`
  }
}

/** Bytes written in half a second without a key. */
const idleBytes: Measurement = async ({ terminal, until }) => {
  let bytes = 0
  terminal.onData((data) => {
    bytes += Buffer.byteLength(data)
  })
  const end = performance.now() + 500
  await until(() => performance.now() >= end)
  return `${bytes} bytes`
}

test('the console answers keys at each size, on fast and slow lines', async () => {
  const { path, remove } = await compiled(new URL('./console-paint-program.ts', import.meta.url))
  onTestFinished(remove)
  const print = async (what: string, size: typeof SMALL, measure: Measurement, env = {}) =>
    console.log(`  ${size.cols}x${size.rows} ${what}:`.padEnd(50) + (await inConsole(path, size, measure, env)))

  console.log(
    `console, ${ROWS.toLocaleString('en-US')} rows (load ${loadavg()[0]?.toFixed(1)} on ${availableParallelism()} processors; aim: key to frame p50 10 ms, p99 33 ms; one row 600 bytes; a tick without change 0)`,
  )
  for (const size of SIZES) {
    await print('one row', size, keyToFrame('j', 'j', 'j', 'k'))
    await print('a page', size, keyToFrame(PAGE_DOWN))
  }
  await print('one row while data changes', SMALL, keyToFrame('j'), { BENCH_CHANGE: '500' })
  await print('ticks without change', SMALL, idleBytes, { BENCH_ROWS: '1000', BENCH_SAME: '10' })
  for (const size of SIZES) {
    await print('pages held, 64 kB/s', size, heldOnLine(64_000, 0))
    await print('pages held, 1 MB/s, round trip 200 ms', size, heldOnLine(1_000_000, 200))
  }
})
