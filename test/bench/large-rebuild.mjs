// The rebuild of a quorum whose metadata has 100,000 partitions (npm run build first). Three simulated brokers run, and their
// only controller has a blank disk. Prints the time, processor time and peak memory of `recover` up to the controller's start.
// BENCH_PARTITIONS sets the size.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { readMetadataLog } from '../../dist/disks/inspection/metadata-log.js'
import { localDisks } from '../../dist/hosts/hosts.js'
import { checkScenario } from '../../dist/simulator/scenario.js'
import { startSimulator } from '../../dist/simulator/simulator.js'
import { bin } from './simulated-cluster.mjs'

const PARTITIONS = Number(process.env.BENCH_PARTITIONS ?? 100_000)
const PER_TOPIC = 500
const [BROKERS, CONTROLLER, CLUSTER_ID] = [[1, 2, 3], 100, 'SIMULATED-bench']
const HOOK = fileURLToPath(new URL('client-hook.mjs', import.meta.url))

const folder = mkdtempSync(join(tmpdir(), 'bench-rebuild-'))
const dirOf = (node) => join(folder, `node-${node}`)
const simulator = await startSimulator(scenario())
try {
  writeNode(CONTROLLER, 'controller')
  for (const id of BROKERS) {
    writeNode(id, 'broker')
    writeFileSync(join(dirOf(id), 'meta.properties'), `cluster.id=${CLUSTER_ID}\nnode.id=${id}\nversion=1\n`)
    await simulator.writeMetadataLog(dirOf(id))
  }
  const copy = join(dirOf(BROKERS[0]), '__cluster_metadata-0')
  const bytes = readdirSync(copy).reduce((sum, name) => sum + statSync(join(copy, name)).size, 0)
  console.log(
    `${PARTITIONS} partitions, ${BROKERS.length} copies of ${(bytes / 1e6).toFixed(1)} MB, Node ${process.version}`,
  )
  await recover()
} finally {
  await simulator.stop()
  rmSync(folder, { recursive: true })
}

function scenario() {
  const log = { logDir: '/data', logStartOffset: 0, logEndOffset: 0, epochs: [] }
  const logs = Object.fromEntries(BROKERS.map((id) => [id, log]))
  const partitions = Array.from({ length: PER_TOPIC }, (_, partition) => ({
    partition,
    assignment: BROKERS,
    leader: 1,
    leaderEpoch: 0,
    isr: BROKERS,
    logs,
  }))
  const topics = Array.from({ length: PARTITIONS / PER_TOPIC }, (_, index) => ({ name: `topic-${index}`, partitions }))
  const brokers = BROKERS.map((id) => ({ id, logDirs: ['/data'] }))
  const quorum = { voters: [CONTROLLER], leader: -1, requestTimeoutMs: 50 }
  return checkScenario({ clusterId: CLUSTER_ID, brokers, topics, quorum }, 'bench')
}

function writeNode(id, role) {
  mkdirSync(dirOf(id))
  const quorum = `controller.quorum.voters=${CONTROLLER}@controller.invalid:9093\ncontroller.listener.names=CONTROLLER`
  writeFileSync(`${dirOf(id)}.properties`, `node.id=${id}\nprocess.roles=${role}\nlog.dirs=${dirOf(id)}\n${quorum}\n`)
}

/** No command starts the controller, so the run ends at that step. */
async function recover() {
  const env = { ...process.env, KAFKA_RECOVERY_HOME: join(folder, 'home'), HOOK_FILE: join(folder, 'usage.json') }
  const hosts = ['--host-prefix', 'env', '--server-properties', `${dirOf('{broker}')}.properties`]
  const args = ['recover', '--yes', '--accept', 'staleMetadata', '--disks', `${CONTROLLER}=emptied`, ...hosts]
  const began = performance.now()
  const child = spawn(
    process.execPath,
    ['--import', HOOK, bin, ...args, '--bootstrap-server', simulator.bootstrapServers],
    { env },
  )
  let printed = ''
  for (const output of [child.stdout, child.stderr]) output.on('data', (chunk) => (printed += chunk))
  await once(child, 'close')
  const seconds = (performance.now() - began) / 1_000
  const { damage, image } = await readMetadataLog(localDisks, dirOf(CONTROLLER), 'whole')
  if (damage !== null || image?.partitions.length !== PARTITIONS) throw new Error(`the log is not rebuilt:\n${printed}`)
  const { processorSeconds, peakMb } = JSON.parse(readFileSync(env.HOOK_FILE, 'utf8'))
  console.log(
    `recover  ${seconds.toFixed(1)} s, ${processorSeconds.toFixed(1)} processor s, ${peakMb.toFixed(0)} peak MB`,
  )
}
