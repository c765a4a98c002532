import { mkdtempSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished, vi } from 'vitest'
import { throttleKey } from '../../../../src/kafka/cluster/throttles.js'
import { checkScenario } from '../../../../src/simulator/scenario.js'
import { startSimulator } from '../../../../src/simulator/simulator.js'
import { connectTo, recovery } from '../../../cli/harness.js'

export const MIB = 2 ** 20
const GONE = [1, 2]
const RACKS = ['a', 'a', 'b', 'b', 'c', 'c']

/** A topic whose partitions all have this assignment, 100 records, and a min.insync.replicas of 2. */
export function topicOn(name: string, assignment: readonly number[], partitions = 2, sizeBytes = 10_000) {
  const isr = assignment.filter((id) => !GONE.includes(id))
  const log = { logDir: '/d', logStartOffset: 0, logEndOffset: 100, epochs: [[0, 0]], highWatermark: 100, sizeBytes }
  const logs = Object.fromEntries(assignment.map((id) => [id, log]))
  const roles = { leader: isr[0] ?? -1, leaderEpoch: 3, isr: isr.length === 0 ? assignment.slice(-1) : isr }
  return {
    name,
    config: { 'min.insync.replicas': '2' },
    partitions: Array.from({ length: partitions }, (_, partition) => ({ partition, assignment, ...roles, logs })),
  }
}

interface RackOptions {
  readonly brokers?: number
  readonly diskBytes?: Readonly<Record<number, number>>
  readonly hasSecondDisk?: true
  readonly personality?: 'zookeeper'
}

/** Brokers 1 and 2 were in rack a, and are gone. Brokers 3 and 4 are in rack b, and the others in rack c. */
function lostRackScenario(
  topics: readonly object[],
  { brokers = 5, diskBytes = {}, personality, hasSecondDisk }: RackOptions = {},
) {
  return {
    clusterId: 'SIMULATED-rack',
    elr: false,
    ...(personality && { personality }),
    brokers: RACKS.slice(0, brokers).map((rack, index) => ({
      id: index + 1,
      rack,
      logDirs: ['/d', ...(hasSecondDisk ? ['/e'] : [])],
      diskBytes: diskBytes[index + 1] ?? 2 ** 42,
      ...(GONE.includes(index + 1) && { state: 'down', stopped: 'kill', disks: 'gone' }),
    })),
    topics,
  }
}

export async function lostRack(topics: readonly ReturnType<typeof topicOn>[], options: RackOptions = {}) {
  const watchers: ((api: string) => void)[] = []
  const simulator = await startSimulator(checkScenario(lostRackScenario(topics, options), 'test'), {
    onRequest: ({ api }) => {
      for (const watch of watchers) watch(api)
    },
  })
  onTestFinished(() => simulator.stop())
  const cluster = await connectTo([simulator])
  const run = async (...args: string[]) => {
    const ran = await recovery(...args, '--bootstrap-server', simulator.bootstrapServers)
    return { ...ran, text: `${ran.stdout}${ran.stderr}`.replace(/[\s\\]+/g, ' ') }
  }
  const changeMachine = (): void => {
    const folder = mkdtempSync(join(tmpdir(), 'lost-rack-'))
    onTestFinished(() => rm(folder, { recursive: true }))
    vi.stubEnv('KAFKA_RECOVERY_HOME', folder)
  }
  changeMachine()
  return {
    simulator,
    cluster,
    run,
    changeMachine,
    recover: (...args: string[]) => run('recover', '--disks', '1=gone,2=gone', ...args),
    onRequest: (watch: (api: string) => void) => watchers.push(watch),
    replicasOf: (topic: string, partition = 0) => simulator.inspect().partition(topic, partition)!.replicas,
    /** Each setting as "NAME KEY=VALUE". */
    async throttles(): Promise<string[]> {
      const { settings } = await cluster.throttles(
        [3, 4, 5],
        topics.map(({ name }) => name),
      )
      return settings.map((one) => `${one.name} ${throttleKey(one)}=${one.value}`).sort()
    },
  }
}
