// The console on 200,000 partitions, 100,000 of them offline (BENCH_OFFLINE: the share), on 30 brokers of a simulator in a process of its own: time from the start to the first
// steps, and memory then and after each minute of refreshes (BENCH_MINUTES: how many; npm run build first).
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import * as pty from '@lydell/node-pty'
import { BROKERS, bin, startLargeCluster } from './simulated-cluster.mjs'

const { Terminal } = createRequire(import.meta.url)('@xterm/headless')

const [COLUMNS, ROWS] = [120, 40]
const OFFLINE = Number(process.env.BENCH_OFFLINE ?? 0.5)
const MINUTES = Number(process.env.BENCH_MINUTES ?? 1)
/** How long the first steps may take. ms */
const LIMIT = 900_000

const { folder, partitions, servers, stop } = await startLargeCluster({ offlineShare: OFFLINE })
let terminal = null
try {
  const started = performance.now()
  const seconds = () => `${((performance.now() - started) / 1000).toFixed(2)} s`
  terminal = pty.spawn(process.execPath, [bin, '--bootstrap-server', servers], {
    name: 'xterm-256color',
    cols: COLUMNS,
    rows: ROWS,
    env: { ...process.env, LANG: 'C.UTF-8', KAFKA_RECOVERY_HOME: join(folder, 'home') },
  })
  const ended = new Promise((resolve) => terminal.onExit(resolve))
  const screen = new Terminal({ cols: COLUMNS, rows: ROWS, allowProposedApi: true })
  terminal.onData((data) => screen.write(data))
  const text = () =>
    Array.from({ length: ROWS }, (_, row) => screen.buffer.active.getLine(row)?.translateToString(true) ?? '').join(
      '\n',
    )
  console.log(
    `console, ${partitions.toLocaleString('en-US')} partitions, ${OFFLINE * 100} % offline, ${BROKERS} brokers (3 down), Node ${process.version}`,
  )
  await until(() => offlineIn(text()) !== null, text)
  console.log(`  first counts          ${seconds().padStart(8)}   ${memory(terminal.pid)}`)
  // A frame can arrive in parts, so the screen must show the count together with the steps.
  await until(() => /IF ELECTED/.test(text()) && offlineIn(text()) !== null, text)
  console.log(
    `  first steps           ${seconds().padStart(8)}   ${memory(terminal.pid)}   ${offlineIn(text())} offline`,
  )
  for (let minute = 1; minute <= MINUTES; minute += 1) {
    await new Promise((resolve) => setTimeout(resolve, 60_000))
    console.log(`  ${String(minute).padStart(2)} min of refreshes later          ${memory(terminal.pid)}`)
  }
  terminal.write('q')
  await ended
  terminal = null
} finally {
  terminal?.kill('SIGKILL')
  stop()
}

/** Of the first screen; null: not told yet. */
function offlineIn(screen) {
  const count = /([\d,]+) offline/.exec(screen)?.[1]
  return count === undefined ? null : Number(count.replaceAll(',', ''))
}

async function until(holds, text) {
  const end = performance.now() + LIMIT
  while (!holds()) {
    if (performance.now() > end) throw new Error(`not within ${LIMIT / 1000} s:\n${text()}`)
    await new Promise((resolve) => setTimeout(resolve, 20))
  }
}

function memory(pid) {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8')
  const mb = (name) => (Number(new RegExp(`${name}:\\s+(\\d+) kB`).exec(status)?.[1]) / 1024).toFixed(0).padStart(5)
  return `${mb('VmRSS')} MB, at most ${mb('VmHWM')} MB   ${processorSeconds(pid).padStart(5)} s of a processor`
}

/** What the console itself has used: the simulator shares the machine, and so may others. */
function processorSeconds(pid) {
  // The program's name, in brackets, may hold anything: fields are counted from behind it (proc(5): utime 14, stime 15, in hundredths).
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ')
  return ((Number(fields[11]) + Number(fields[12])) / 100).toFixed(1)
}
