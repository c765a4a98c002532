// `recover --yes` on the simulator (npm run build first): 20,000 partitions are offline, their last leader is gone, and the two other replicas of a third
// of them have diverged. So it saves, elects, restores the assignments and replays. Prints the program's own processor time and peak memory.
// BENCH_PARTITIONS sets the size, and BENCH_PROGRAM names the bin/kafka-recovery.js of another build. Options of node, such as --cpu-prof, are passed on.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { checkScenario } from '../../dist/simulator/scenario.js'
import { startSimulator } from '../../dist/simulator/simulator.js'
import { bin } from './simulated-cluster.mjs'

const PROGRAM = process.env.BENCH_PROGRAM ?? bin
const PARTITIONS = Number(process.env.BENCH_PARTITIONS ?? 20_000)
const PER_TOPIC = 500
const HOOK = fileURLToPath(new URL('client-hook.mjs', import.meta.url))

const folder = mkdtempSync(join(tmpdir(), 'bench-recovery-'))
const simulator = await startSimulator(scenario())
try {
  console.log(`${PARTITIONS} offline partitions, Node ${process.version}`)
  await run(['declare', '--broker', '3', '--disks', 'gone'])
  await run(['recover', '--yes', '--accept', 'committedLoss,betterMissing', '--time-limit-ms', '3600000'])
} finally {
  await simulator.stop()
  rmSync(folder, { recursive: true })
}

/** In every third partition, broker 1 has five records of an old epoch where broker 2 has three of a newer one. */
function scenario() {
  const log = (logEndOffset, epochs) => ({ logDir: '/data', logStartOffset: 0, logEndOffset, epochs })
  const offline = { assignment: [1, 2, 3], leader: -1, leaderEpoch: 2, isr: [], elr: [3], lastKnownElr: [3] }
  const partitions = Array.from({ length: PER_TOPIC }, (_, partition) => {
    const [first, shared] = [[0, 0], 10 + partition]
    const newest = log(shared + 3, [first, [1, shared]])
    const logs = { 1: partition % 3 === 0 ? log(shared + 5, [first]) : newest, 2: newest, 3: newest }
    return { partition, ...offline, logs }
  })
  const topics = Array.from({ length: PARTITIONS / PER_TOPIC }, (_, index) => ({ name: `topic-${index}`, partitions }))
  const brokers = [{ id: 1 }, { id: 2 }, { id: 3, state: 'down', stopped: 'kill' }]
  const withDirs = brokers.map((broker) => ({ ...broker, logDirs: ['/data'] }))
  return checkScenario({ clusterId: 'SIMULATED-bench', brokers: withDirs, topics }, 'bench')
}

async function run(args) {
  const env = { ...process.env, KAFKA_RECOVERY_HOME: folder, HOOK_FILE: join(folder, 'usage.json') }
  const program = [PROGRAM, ...args, '--bootstrap-server', simulator.bootstrapServers]
  const child = spawn(process.execPath, [...process.execArgv, '--import', HOOK, ...program], { env })
  let printed = ''
  for (const output of [child.stdout, child.stderr]) output.on('data', (chunk) => (printed += chunk))
  const [code] = await once(child, 'close')
  if (code !== 0) throw new Error(`${args.join(' ')}: exit ${code}\n${printed}`)
  if (process.env.BENCH_LINES) console.log(printed)
  const { processorSeconds, peakMb } = JSON.parse(readFileSync(env.HOOK_FILE, 'utf8'))
  console.log(`${args[0].padEnd(8)} ${processorSeconds.toFixed(1)} processor s, ${peakMb.toFixed(0)} peak MB`)
}
