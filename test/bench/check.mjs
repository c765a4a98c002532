// `check` beside `status` on 200,000 partitions in three racks, healthy and with three brokers down. Each command runs in a process of
// its own, in turns. Prints the median of the client's processor seconds, and fails if `check` takes more than 1.5 times as long.
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { bin, startLargeCluster } from './simulated-cluster.mjs'

const hook = fileURLToPath(new URL('./client-hook.mjs', import.meta.url))
const RUNS = Number(process.env.BENCH_RUNS ?? 3)
const LIMIT = 1.5
const CLUSTERS = { healthy: { offlineShare: 0, brokersDown: 0 }, outage: { offlineShare: 0.1 } }
const wanted = process.argv.slice(2)

for (const [name, options] of Object.entries(CLUSTERS)) {
  if (wanted.length > 0 && !wanted.includes(name)) continue
  const { folder, partitions, servers, stop } = await startLargeCluster({
    ...options,
    racks: 3,
    config: { 'min.insync.replicas': '2' },
  })
  try {
    const runs = Array.from({ length: RUNS }, () => ['status', 'check'].map((one) => secondsOf(one, servers, folder)))
    const [status, check] = [0, 1].map((index) => runs.map((run) => run[index]).sort((a, b) => a - b)[RUNS >> 1])
    const ratio = check / status
    console.log(
      `${name}, ${partitions} partitions: status ${status.toFixed(2)} s, check ${check.toFixed(2)} s, ${ratio.toFixed(2)} times`,
    )
    if (ratio > LIMIT) process.exitCode = 1
  } finally {
    stop()
  }
}

function secondsOf(command, servers, folder) {
  const hookFile = join(folder, 'hook.json')
  const env = { ...process.env, HOOK_FILE: hookFile, ROUND_MS: '0', KAFKA_RECOVERY_HOME: join(folder, 'home') }
  const args = [...process.execArgv, '--import', hook, bin, command, '--bootstrap-server', servers]
  const { status } = spawnSync(process.execPath, args, { env, stdio: ['ignore', 'ignore', 'inherit'] })
  if (status !== 0) throw new Error(`${command} exited with ${status}`)
  return JSON.parse(readFileSync(hookFile, 'utf8')).processorSeconds
}
