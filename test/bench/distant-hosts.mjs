// Looks, remedies and their undo on hosts with a round trip of 50 ms, through the command line (npm run build first). Each stopped broker was killed
// with 5,000 partitions, whose indexes are still padded. Arguments choose among the cases. The chown and the count of processes need root.
// A remedy reads the disks three times: for its preview, under its hold, and for its result. Replacing a checkpoint in every partition takes two
// `mv` for each, and is not among the cases. Nor are a move to another file system and the copy of a segment's intact part.
// BENCH_PARTITIONS sets another size, and BENCH_PROGRAM names the bin/kafka-recovery.js of another build.
import { execFile, execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { loadavg, tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { checkScenario } from '../../dist/simulator/scenario.js'
import { startSimulator } from '../../dist/simulator/simulator.js'

const path = (relative) => fileURLToPath(new URL(relative, import.meta.url))
const PROGRAM = process.env.BENCH_PROGRAM ?? path('../../bin/kafka-recovery.js')
const PARTITIONS = Number(process.env.BENCH_PARTITIONS ?? 5_000)
const ROUND_TRIP_MS = 50
/** A multiple of the entries of both indexes, just below Kafka's 10 MiB. */
const INDEX_BYTES = 10_485_744
const BROKER_USER = '1001:1001'
/** In a namespace of its own, the last process id is the number of processes. */
const COUNTING = ['unshare', '--pid', '--fork', '--mount-proc']
const canCount = spawnSync(COUNTING[0], [...COUNTING.slice(1), 'true']).status === 0

const CASES = {
  look: (hosts) => measure('look', hosts, ['recover'], /Read [\d,]+ logs on the disk of broker 1/),
  async three(hosts) {
    await run(hosts, ['recover', '--step', 'disableUnclean', '--yes'], /Switched/)
    await measure('look at 3 brokers', hosts, ['recover'], /(Read [\d,]+ logs on the disk.*){3}/s)
  },
  async chown(hosts) {
    if (process.getuid() !== 0) return
    const [{ host, data }] = hosts.stopped
    execFileSync('chown', [BROKER_USER, join(host, 'server.log'), join(data, 'meta.properties')])
    execFileSync('chmod', ['-R', 'go-rwx', data])
    await remedyAndUndo('chown', hosts)
  },
  async checkpoints(hosts) {
    for (const log of hosts.stopped[0].logs) writeFileSync(join(log, 'leader-epoch-checkpoint'), Buffer.alloc(60))
    await remedyAndUndo('checkpoints', hosts)
  },
}

console.log(`${PARTITIONS} partitions, round trip ${ROUND_TRIP_MS} ms, Node ${process.version}; one run each`)
console.log('work                 seconds  round trips  host processes  host processor s  processor s  peak MB  load')
for (const name of process.argv.length > 2 ? process.argv.slice(2) : Object.keys(CASES)) {
  const folder = mkdtempSync(join(tmpdir(), 'bench-hosts-'))
  const ids = name === 'three' ? [1, 2, 3] : [1]
  const simulator = await startSimulator(scenarioOf(ids))
  try {
    const stopped = await Promise.all(ids.map((id) => writeHost(simulator, id, join(folder, `host-${id}`))))
    await CASES[name]({ folder, stopped, server: `127.0.0.1:${simulator.ports.get(4)}` })
  } finally {
    await simulator.stop()
    rmSync(folder, { recursive: true })
  }
}

/** The stopped brokers have the only replicas, and were in sync. */
function scenarioOf(ids) {
  const log = { logDir: '/data', logStartOffset: 0, logEndOffset: 20, epochs: [[0, 0]] }
  const logs = Object.fromEntries(ids.map((id) => [id, log]))
  const offline = { assignment: ids, leader: -1, leaderEpoch: 1, isr: ids, logs }
  const partitions = Array.from({ length: PARTITIONS }, (_, partition) => ({ partition, ...offline }))
  const brokers = [...ids.map((id) => ({ id, state: 'down' })), { id: 4 }].map((one) => ({
    ...one,
    logDirs: ['/data'],
  }))
  return checkScenario({ clusterId: 'SIMULATED-bench', brokers, topics: [{ name: 'orders', partitions }] }, 'bench')
}

async function writeHost(simulator, id, host) {
  const data = join(host, 'data')
  await simulator.writeDisk(id, '/data', data)
  rmSync(join(data, '.kafka_cleanshutdown'), { force: true })
  mkdirSync(join(data, '__cluster_metadata-0'))
  writeFileSync(join(host, 'server.properties'), `process.roles=broker\nlog.dirs=${data}\n`)
  writeFileSync(join(host, 'server.log'), '')
  const logs = Array.from({ length: PARTITIONS }, (_, partition) => join(data, `orders-${partition}`))
  for (const index of logs.flatMap((log) => ['index', 'timeindex'].map((end) => `${log}/${'0'.repeat(20)}.${end}`))) {
    writeFileSync(index, '')
    truncateSync(index, INDEX_BYTES)
  }
  return { host, data, logs }
}

/** The step reads the disks three times: for its preview, under its hold, and for its result. */
async function remedyAndUndo(name, hosts) {
  await run(hosts, ['recover'], /remedy-1/)
  await measure(name, hosts, ['recover', '--step', 'remedy-1', '--yes'], /Made [\d,]+ changes.*Read [\d,]+ logs/s)
  const salvages = join(hosts.folder, 'home', 'salvages')
  const remedy = readdirSync(salvages).find((one) => one.startsWith('remedy-'))
  await measure(`undo of ${name}`, hosts, ['undo-remedy', join(salvages, remedy), '--yes'], /Undid [\d,]+ changes/)
}

async function measure(name, hosts, args, expected) {
  const { seconds, read } = await run(hosts, args, expected)
  const sum = (numbers) => numbers.reduce((total, number) => total + number, 0)
  const times = [...String(read('usage')).matchAll(/(\d+)m([\d.]+)s/g)].map(([, min, s]) => 60 * min + Number(s))
  const { processorSeconds, peakMb } = JSON.parse(readFileSync(join(hosts.folder, 'usage.json'), 'utf8'))
  const cells = [
    [seconds.toFixed(1), 8],
    [Math.max(...read('rounds').map(Number)), 13],
    [canCount ? sum(read('usage').map((text) => Number.parseInt(text, 10))) : '-', 16],
    [sum(times).toFixed(1), 18],
    [processorSeconds.toFixed(1), 13],
    [peakMb.toFixed(0), 9],
    [loadavg()[0].toFixed(1), 6],
  ]
  console.log(name.padEnd(20) + cells.map(([cell, width]) => String(cell).padStart(width)).join(''))
}

/** `recover` ends with an error where it needs a person, so only its output shows that the work was done. */
async function run({ folder, server }, args, expected) {
  const reports = join(folder, 'reports')
  rmSync(reports, { recursive: true, force: true })
  mkdirSync(reports)
  const usage = `"$0"; { cat /proc/sys/kernel/ns_last_pid; times; } >${reports}/usage-{broker}`
  const link = [process.execPath, path('distant-shell.mjs'), String(ROUND_TRIP_MS / 2), join(reports, 'rounds')]
  const prefix = [...link, ...(canCount ? COUNTING : []), 'sh', '-c', usage]
  const host = join(folder, 'host-{broker}')
  const options = [
    ...['--bootstrap-server', server, '--host-prefix', JSON.stringify(prefix)],
    ...['--server-properties', join(host, 'server.properties'), '--server-log', join(host, 'server.log')],
  ]
  const env = { ...process.env, KAFKA_RECOVERY_HOME: join(folder, 'home'), HOOK_FILE: join(folder, 'usage.json') }
  const words = ['--import', path('client-hook.mjs'), PROGRAM, ...args, ...options]
  const started = performance.now()
  const output = await new Promise((resolve) =>
    execFile(process.execPath, words, { env, maxBuffer: 2 ** 28 }, (_, ...printed) => resolve(printed.join(''))),
  )
  const seconds = (performance.now() - started) / 1000
  if (!expected.test(output.replace(/\s+/g, ' '))) throw new Error(`${args.join(' ')}: ${output.slice(-3_000)}`)
  const read = (kind) =>
    readdirSync(reports).flatMap((file) => (file.startsWith(kind) ? readFileSync(join(reports, file), 'utf8') : []))
  // The shells end after the program.
  while (read('usage').filter((text) => text.includes('s')).length < read('rounds').length) await sleep(50)
  return { seconds, read }
}
