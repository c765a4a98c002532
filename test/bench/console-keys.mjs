// The built console at 120x40 on 200,000 partitions, 100,000 of them offline: how fast a key is drawn, how long a held key
// goes on drawing on a slow line, whether the screen is ever cleared, and the heap over BENCH_FRAMES changing frames.
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import * as pty from '@lydell/node-pty'
import xterm from '@xterm/headless'
import { bin, startLargeCluster } from './simulated-cluster.mjs'

const FRAMES = Number(process.env.BENCH_FRAMES ?? 50_000)
const [PAGE_DOWN, HOME, FRAME_END, CLEAR] = ['\x1b[6~', '\x1b[H', '\x1b[?2026l', '\x1b[2J']
/** The cursor returns to the top after this many rows, so that a smaller cluster has enough. */
const ROWS_WALKED = 10_000
const LINE_BYTES_PER_MS = 64

const { folder, servers, stop } = await startLargeCluster({ offlineShare: 0.5 })
const samples = join(folder, 'samples.jsonl')
const terminal = pty.spawn(process.execPath, [bin, '--bootstrap-server', servers], {
  name: 'tmux-256color',
  cols: 120,
  rows: 40,
  env: {
    LANG: 'C.UTF-8',
    KAFKA_RECOVERY_HOME: join(folder, 'home'),
    NODE_OPTIONS: `--import ${fileURLToPath(new URL('soak/probe.mjs', import.meta.url))}`,
    SOAK_PROBE_FILE: samples,
  },
})
// Ink sends only the changed end of a line, so the text of a frame has to be read from a terminal.
const screen = new xterm.Terminal({ cols: 120, rows: 40, allowProposedApi: true })
const screenText = () =>
  Array.from({ length: screen.rows }, (_, row) => screen.buffer.active.getLine(row).translateToString()).join('\n')
let [frame, clears, lineFreeMs] = ['', 0, 0]
terminal.onData((data) => {
  screen.write(data, () => {
    if (data.includes(FRAME_END)) frame = screenText()
  })
  clears += data.split(CLEAR).length - 1
  // When a slow line with endless buffers would have delivered this.
  lineFreeMs = Math.max(lineFreeMs, performance.now()) + Buffer.byteLength(data) / LINE_BYTES_PER_MS
})

async function until(holds) {
  const end = performance.now() + 300_000
  while (!holds()) {
    if (performance.now() > end) throw new Error(`timed out:\n${frame}`)
    await sleep(1)
  }
}

/** Sends keys, and returns the ms until the frame with this row under the cursor is whole. */
async function press(keys, row) {
  const position = ` ${row.toLocaleString('en-US')} of `
  const begun = performance.now()
  terminal.write(keys)
  await until(() => frame.includes(position))
  return performance.now() - begun
}

async function heapMb() {
  const read = () => (existsSync(samples) ? readFileSync(samples, 'utf8').split('\n').slice(0, -1) : [])
  const before = read().length
  process.kill(terminal.pid, 'SIGUSR2')
  await until(() => read().length > before)
  return Math.round(JSON.parse(read().at(-1)).heapUsed / 2 ** 20)
}

try {
  await until(() => frame.includes('IF ELECTED'))
  await sleep(10_000)
  const times = []
  for (let row = 2; row < 302; row += 1) {
    times.push(await press('j', row))
    await sleep(50)
  }
  const at = (share) => times.toSorted((a, b) => a - b)[Math.floor(times.length * share)].toFixed(0)
  console.log(`key to frame: p50 ${at(0.5)} ms, p95 ${at(0.95)} ms, p99 ${at(0.99)} ms`)

  for (const [name, key] of Object.entries({ row: 'j', page: PAGE_DOWN })) {
    lineFreeMs = 0
    for (let repeat = 0; repeat < 150; repeat += 1) await sleep(33).then(() => terminal.write(key))
    const releasedMs = performance.now()
    await sleep(400)
    console.log(
      `${name} key held for 5 s at 64 kB/s: the last frame is whole after ${(lineFreeMs - releasedMs).toFixed(0)} ms`,
    )
    await sleep(2_000)
  }

  for (let frames = 0; frames <= FRAMES; frames += 50) {
    if (frames % (FRAMES / 10) === 0) console.log(`heap after ${frames} frames: ${await heapMb()} MB`)
    if (frames % ROWS_WALKED === 0) await press(HOME, 1)
    await press('j'.repeat(50), (frames % ROWS_WALKED) + 51)
  }
  console.log(`the screen was cleared ${clears - 1} times after the start`)
} finally {
  terminal.kill('SIGKILL')
  stop()
}
