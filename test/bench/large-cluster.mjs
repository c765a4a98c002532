// 200,000 partitions on 30 brokers, 20,000 of them offline, served by a simulator in a process of its own. Each command of the
// client runs in its own process, too. Prints wall time, the client's own processor time, requests, rounds (how many round
// trips follow each other), bytes and the client's peak memory. With names ("plan capture") only those commands run.
// BENCH_TOPICS sets the size, BENCH_ROUND_MS=0 leaves the rounds uncounted, and BENCH_PROGRAM names the bin/kafka-recovery.js of another build.
import { spawn } from 'node:child_process'
import { readFileSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { BROKERS, bin, startLargeCluster } from './simulated-cluster.mjs'

const hook = fileURLToPath(new URL('./client-hook.mjs', import.meta.url))
const unbundled = fileURLToPath(new URL('./unbundled-program.mjs', import.meta.url))
const wanted = process.argv.slice(2)
/** Far longer than anything takes to encode or decode. ms */
const ROUND_MS = Number(process.env.BENCH_ROUND_MS ?? 300)
const RISKS = 'betterMissing,committedLoss,contested'
const PROGRAM = process.env.BENCH_PROGRAM ?? bin

const { folder, requestLog, partitions, servers, stop } = await startLargeCluster({ offlineShare: 0.1 })

try {
  const server = ['--bootstrap-server', servers]
  const [plan, saved, exported] = ['plan.json', 'saved', 'incident.json'].map((name) => join(folder, name))
  // A simulator on a machine that does other things as well answers slowly: late logs would be other work than logs that are there.
  const patient = [...server, '--recovery-duration-ms', '180000', '--request-timeout-ms', '180000']
  console.log(`${partitions} partitions, ${BROKERS} brokers (3 down), Node ${process.version}`)
  console.log('command                   seconds  processor s  requests  rounds  peak MB  stdout KB  exit')
  await measure('--help', ['--help'])
  await measure('status', ['status', ...server], { rounds: true })
  await measure('status --json', ['status', ...server, '--json'], { rounds: true })
  await measure('check', ['check', ...server])
  await measure('log-dirs', ['log-dirs', ...server])
  await measure('repair', ['repair', '--broker', '1', ...server])
  await measure('declare', ['declare', '--broker', '1', '--disks', 'intact', ...server])
  await measure('recover --dry-run', ['recover', '--dry-run', ...server])
  await measure('replicas', ['replicas', '--all-offline-partitions', ...patient], { rounds: true })
  await measure('plan', ['plan', '--all-offline-partitions', ...patient, '--accept', 'contested', '--output', plan], {
    rounds: true,
  })
  await measure('capture', ['capture', join(folder, 'captured.json'), ...patient])
  await measure('salvage take', ['salvage', 'take', '--plan', plan, '--output', saved, ...server])
  await measure('salvage show', ['salvage', 'show', saved])
  await measure('elect', ['elect', '--plan', plan, '--yes', '--no-salvage', '--accept', RISKS, ...patient])
  await measure('salvage produce', ['salvage', 'produce', saved, '--yes', ...server])
  await measure('restore', ['restore', ...server])
  await measure('history', ['history'])
  await measure('incident', ['incident', ...server])
  await measure('incident export', ['incident', 'export', exported, ...server])
  await measure('incident import', ['incident', 'import', exported, ...server])
  await measure('status afterwards', ['status', ...server])
} finally {
  stop()
}

async function measure(name, args, { rounds = false } = {}) {
  if (wanted.length > 0 && !wanted.includes(name)) return
  const logFrom = sizeOf(requestLog)
  const { exit, seconds, bytes, stderr, used } = await run(args, 0)
  const requests = readFileSync(requestLog, 'utf8')
    .slice(logFrom)
    .split('\n')
    .slice(0, -1)
    .map((l) => JSON.parse(l))
  const counted = rounds && ROUND_MS > 0 ? String((await run(args, ROUND_MS)).used.rounds) : '-'
  const columns = [
    name.padEnd(24),
    seconds.toFixed(2).padStart(8),
    used.processorSeconds.toFixed(2).padStart(12),
    String(requests.length).padStart(9),
    counted.padStart(7),
    used.peakMb.toFixed(0).padStart(8),
    (bytes / 1024).toFixed(0).padStart(10),
    String(exit).padStart(5),
  ]
  console.log(columns.join(' '))
  const counts = {}
  for (const { api } of requests) counts[api] = (counts[api] ?? 0) + 1
  console.log(
    `  ${Object.entries(counts)
      .map(([api, count]) => `${api} ${count}`)
      .join(', ')}`,
  )
  if (exit !== 0) console.log(`  last on stderr: ${stderr.trim().split('\n').at(-1)}`)
}

async function run(args, roundMs) {
  const hookFile = join(folder, 'hook.json')
  // A plan is not written over one that is there.
  for (const [index, word] of args.entries()) if (args[index - 1] === '--output') rmSync(word, { force: true })
  const startedAt = performance.now()
  const child = spawn(
    process.execPath,
    [...process.execArgv, '--import', hook, roundMs > 0 ? unbundled : PROGRAM, ...args],
    {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: {
        ...process.env,
        HOOK_FILE: hookFile,
        ROUND_MS: String(roundMs),
        KAFKA_RECOVERY_HOME: join(folder, 'home'),
      },
    },
  )
  let bytes = 0
  let stderr = ''
  child.stdout.on('data', (chunk) => {
    bytes += chunk.length
  })
  child.stderr.on('data', (chunk) => {
    stderr = (stderr + chunk).slice(-2000)
  })
  const exit = await new Promise((resolve) => child.on('close', resolve))
  const seconds = (performance.now() - startedAt) / 1000
  return { exit, seconds, bytes, stderr, used: JSON.parse(readFileSync(hookFile, 'utf8')) }
}

function sizeOf(file) {
  try {
    return statSync(file).size
  } catch {
    return 0
  }
}
