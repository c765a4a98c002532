// The incident of kafka/time-to-leaders.bench.ts on the simulator, where it can be ten times as large (npm run build first). Arguments choose among the
// ways; in `dead` the last leader cannot start, and its records are saved from its host, after a look that is not timed.
// BENCH_PARTITIONS sets the size, BENCH_PROGRAM names the bin/kafka-recovery.js of another build, and BENCH_LINES=1 prints each line with its time.
// BENCH_STOPS=1 first interrupts each long step with SIGTERM, and prints how long the program takes to end.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { loadavg, tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { checkScenario } from '../../dist/simulator/scenario.js'
import { startSimulator } from '../../dist/simulator/simulator.js'

const path = (relative) => fileURLToPath(new URL(relative, import.meta.url))
const PROGRAM = process.env.BENCH_PROGRAM ?? path('../../bin/kafka-recovery.js')
const PARTITIONS = Number(process.env.BENCH_PARTITIONS ?? 3_000)
const PER_TOPIC = 300
const LAST_LEADER = 3
const ROUND_TRIP_MS = 30
const RISKS = 'committedLoss,unread,contested,betterMissing,unsavedDisk,unreadLog'
// With --all, each step prints its title when it begins.
const RECOVER = ['recover', '--yes', '--all', '--accept', RISKS, '--time-limit-ms', '3600000']
const LONG_STEPS = {
  'no-host': [/^Step: Save /, /^Step: Replay /, /To replay/],
  host: [/^Step: Save /, /^Step: Look /],
  dead: [/^Step: Save /],
}
const STOP_AFTER_MS = 1_000
const EXIT_SIGTERM = 143
const CALL = 'fetch(process.argv[1]).then(() => process.exit())'

console.log(`${PARTITIONS} partitions, Node ${process.version}; one run each`)
console.log(
  'way      start after s  save s  replayed  replay s  requests  host round trips  processor s  peak MB  load',
)
for (const way of process.argv.length > 2 ? process.argv.slice(2) : ['no-host', 'host', 'dead']) {
  const folder = mkdtempSync(join(tmpdir(), 'bench-leaders-'))
  try {
    await measure(way, folder)
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/** Broker 1 has five records of its own in the partitions that it led, and the last leader has three newer ones in all. */
function scenario() {
  const log = (logEndOffset, epochs) => ({ logDir: '/data', logStartOffset: 0, logEndOffset, epochs })
  const offline = { assignment: [1, 2, 3], leader: -1, leaderEpoch: 2, isr: [], elr: [3], lastKnownElr: [3] }
  const first = [0, 0]
  const partitions = Array.from({ length: PER_TOPIC }, (_, partition) => ({
    partition,
    ...offline,
    logs: { 1: log(partition % 3 === 0 ? 15 : 10, [first]), 2: log(10, [first]), 3: log(13, [first, [1, 10]]) },
  }))
  const topics = Array.from({ length: PARTITIONS / PER_TOPIC }, (_, index) => ({ name: `topic-${index}`, partitions }))
  const brokers = [{ id: 1 }, { id: 2 }, { id: 3, state: 'down', stopped: 'kill' }]
  const withDirs = brokers.map((broker) => ({ ...broker, logDirs: ['/data'] }))
  return checkScenario({ clusterId: 'SIMULATED-bench', brokers: withDirs, topics }, 'bench')
}

async function measure(way, folder) {
  let requests = 0
  let startedAt = Number.NaN
  const simulator = await startSimulator(scenario(), { onRequest: () => void requests++ })
  const starter = createServer((_, response) => {
    startedAt = performance.now()
    simulator.apply({ brokerUp: LAST_LEADER }).then(() => response.end())
  })
  try {
    await once(starter.listen(0, '127.0.0.1'), 'listening')
    const start = [process.execPath, '-e', CALL, `http://127.0.0.1:${starter.address().port}/{broker}`]
    const site = {
      bootstrapServers: simulator.bootstrapServers,
      repair: { commands: { start } },
      ...(way !== 'no-host' && (await writeHost(simulator, folder))),
    }
    writeFileSync(join(folder, 'profiles.json'), JSON.stringify({ profiles: { site } }), { mode: 0o600 })
    const recover = way === 'no-host' ? [...RECOVER, '--disks', `${LAST_LEADER}=intact`] : RECOVER
    if (way === 'dead') {
      await run(folder, [
        'declare',
        '--broker',
        String(LAST_LEADER),
        '--disks',
        'readable',
        '--log-dir',
        `broker-${LAST_LEADER}:`,
      ])
      await run(folder, ['recover'], 1)
      await run(folder, ['recover', '--step', 'copyTarget', '--skip'])
    }
    for (const step of process.env.BENCH_STOPS ? LONG_STEPS[way] : []) await run(folder, recover, EXIT_SIGTERM, step)
    requests = 0
    const begunAt = performance.now()
    const lines = await run(folder, recover)
    if (process.env.BENCH_STOPS) return console.log(lines.find(({ text }) => text.startsWith('Truncated')).text)
    const lineOf = (pattern) => lines.findLast(({ text }) => pattern.test(text))
    const [saving, saved, replaying, replayed] = [
      /^Step: Save /,
      /Done: Saved/,
      /^Step: Replay /,
      /Done: Replayed/,
    ].map(lineOf)
    const seconds = (from, to) => (Number.isNaN(to) ? '-' : ((to - from) / 1000).toFixed(1))
    const { processorSeconds, peakMb } = JSON.parse(readFileSync(join(folder, 'usage.json'), 'utf8'))
    const rounds = readdirSync(folder).filter((name) => name.startsWith('rounds'))
    const cells = [
      [seconds(begunAt, startedAt), 14],
      [seconds(saving.at, saved.at), 8],
      [/[\d,]+/.exec(replayed.text)[0], 10],
      [seconds(replaying.at, replayed.at), 10],
      [requests, 10],
      [Math.max(0, ...rounds.map((name) => Number(readFileSync(join(folder, name), 'utf8')))), 18],
      [processorSeconds.toFixed(1), 13],
      [peakMb.toFixed(0), 9],
      [loadavg()[0].toFixed(1), 6],
    ]
    console.log(way.padEnd(8) + cells.map(([cell, width]) => String(cell).padStart(width)).join(''))
  } finally {
    starter.close()
    await simulator.stop()
  }
}

/** Returns the settings that reach it. */
async function writeHost(simulator, folder) {
  const [data, serverProperties, serverLog] = ['data', 'server.properties', 'server.log'].map((name) =>
    join(folder, 'host', name),
  )
  await simulator.writeDisk(LAST_LEADER, '/data', data)
  mkdirSync(join(data, '__cluster_metadata-0'))
  writeFileSync(serverProperties, `process.roles=broker\nlog.dirs=${data}\n`)
  writeFileSync(serverLog, '')
  const hostPrefix = [process.execPath, path('distant-shell.mjs'), String(ROUND_TRIP_MS / 2), join(folder, 'rounds')]
  return { hostPrefix, serverProperties, serverLog }
}

async function run(folder, args, exit = 0, stopAt = null) {
  const env = { ...process.env, KAFKA_RECOVERY_HOME: folder, HOOK_FILE: join(folder, 'usage.json') }
  const words = [...process.execArgv, '--import', path('client-hook.mjs'), PROGRAM, ...args, '--profile', 'site']
  const child = spawn(process.execPath, words, { env })
  const [lines, begunAt] = [[], performance.now()]
  let stoppedAt = null
  const stop = () => {
    stoppedAt = performance.now()
    child.kill('SIGTERM')
  }
  for (const input of [child.stdout, child.stderr]) {
    createInterface({ input }).on('line', (text) => {
      lines.push({ at: performance.now(), text })
      if (stopAt?.test(text)) setTimeout(stop, STOP_AFTER_MS)
      if (process.env.BENCH_LINES) console.log(((performance.now() - begunAt) / 1000).toFixed(1).padStart(6), text)
    })
  }
  const [code] = await once(child, 'close')
  if (code !== exit) throw new Error(`${args.join(' ')}: exit ${code}\n${lines.map(({ text }) => text).join('\n')}`)
  if (stoppedAt !== null)
    console.log(
      `${stopAt}: ended ${((performance.now() - stoppedAt) / 1000).toFixed(1)} s after SIGTERM, load ${loadavg()[0].toFixed(1)}`,
    )
  return lines
}
