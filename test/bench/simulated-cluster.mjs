import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

/** The built program. */
export const bin = fileURLToPath(new URL('../../bin/kafka-recovery.js', import.meta.url))
export const BROKERS = Number(process.env.BENCH_BROKERS ?? 30)
/** The first ones. */
export const BROKERS_DOWN = 3
const TOPICS = Number(process.env.BENCH_TOPICS ?? 400)
const PARTITIONS = 500

/**
 * A large cluster, by default with three brokers down, on a simulator in a process of its own: topics of 500 partitions, a share of them offline. Unless
 * BENCH_TOPICS and BENCH_BROKERS say otherwise there are 400 topics on 30 brokers. `stop` ends it, and takes away its folder, which is for the
 * caller's files, too.
 */
export async function startLargeCluster({ offlineShare, brokersDown = BROKERS_DOWN, racks = 0, config = {} }) {
  const folder = mkdtempSync(join(tmpdir(), 'bench-'))
  const requestLog = join(folder, 'requests.jsonl')
  const scenario = {
    clusterId: 'SIMULATED-bench',
    personality: 'stock',
    brokers: Array.from({ length: BROKERS }, (_, i) => ({
      id: i + 1,
      state: i < brokersDown ? 'down' : 'up',
      ...(racks > 0 && { rack: `rack-${i % racks}` }),
      logDirs: ['/data/a', '/data/b'],
    })),
    topics: Array.from({ length: TOPICS }, (_, i) => ({
      name: `topic-${String(i).padStart(3, '0')}`,
      partitionCount: PARTITIONS,
      replicationFactor: 3,
      config,
      offlineShare,
      seed: i + 1,
    })),
  }
  writeFileSync(join(folder, 'scenario.json'), JSON.stringify(scenario))
  const simulator = spawn(
    process.execPath,
    [bin, 'simulate', '--scenario', join(folder, 'scenario.json'), '--request-log', requestLog],
    { stdio: ['ignore', 'pipe', 'inherit'] },
  )
  const stop = () => {
    simulator.kill('SIGTERM')
    rmSync(folder, { recursive: true, force: true })
  }
  try {
    const { bootstrapServers } = JSON.parse(await firstLine(simulator.stdout))
    const allServers = bootstrapServers.split(',')
    return {
      folder,
      requestLog,
      partitions: TOPICS * PARTITIONS,
      /** One for each broker that is up, by its id. */
      allServers,
      servers: allServers.slice(0, 5).join(','),
      stop,
    }
  } catch (error) {
    stop()
    throw error
  }
}

async function firstLine(stream) {
  let text = ''
  for await (const chunk of stream) {
    text += chunk
    if (text.includes('\n')) return text.slice(0, text.indexOf('\n'))
  }
  throw new Error('the simulator ended before it listened')
}
