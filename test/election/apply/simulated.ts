import { onTestFinished } from 'vitest'
import type { MoveOptions, ReplicaMove } from '../../../src/election/apply/move-loop.js'
import { type ConnectedCluster, connectCluster } from '../../../src/kafka/cluster/connect.js'
import type { PartitionState } from '../../../src/kafka/cluster/snapshot.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { type RunningSimulator, startSimulator } from '../../../src/simulator/simulator.js'

export const T0 = { topic: 't', partition: 0 }
export const OPTIONS: MoveOptions = { clusterId: 'SIMULATED-writes', timeoutMs: 5_000, stop: null }

export interface Simulated {
  readonly simulator: RunningSimulator
  readonly cluster: ConnectedCluster
  /** Names of the writing requests that the brokers received. */
  readonly writes: string[]
  /** Partition t-0, read now. */
  state(): Promise<PartitionState>
}

export function moveOf(from: readonly number[], to: readonly number[]): ReplicaMove {
  return { ...T0, topicId: null, from, to }
}

/** Logs in epoch 0 that end at these offsets, by broker. */
export function logsOf(ends: Record<number, number>): object {
  return Object.fromEntries(
    Object.entries(ends).map(([id, logEndOffset]) => [
      id,
      { logDir: '/data', logStartOffset: 0, logEndOffset, epochs: logEndOffset === 0 ? [] : [[0, 0]] },
    ]),
  )
}

export function connectTo(bootstrapServers: string, readOnly = false): Promise<ConnectedCluster> {
  return connectCluster({
    bootstrapServers: bootstrapServers.split(',').map((server) => {
      const [host = '', port] = server.split(':')
      return { host, port: Number(port) }
    }),
    endpoints: new Map(),
    requestTimeoutMs: 10_000,
    replicaLogInfoApiKey: null,
    transport: { clientId: 'test', tls: null, sasl: null, readOnly },
  })
}

/** Brokers 1 to 6 and topic t with min ISR 2. */
export async function simulated(
  partitions: readonly object[],
  { down = [], readOnly = false, scenario = {} }: { down?: number[]; readOnly?: boolean; scenario?: object } = {},
): Promise<Simulated> {
  const writes: string[] = []
  const spec = {
    clusterId: OPTIONS.clusterId,
    brokers: [1, 2, 3, 4, 5, 6].map((id) => ({ id, logDirs: ['/data'], state: down.includes(id) ? 'down' : 'up' })),
    topics: [
      {
        name: 't',
        config: { 'min.insync.replicas': '2' },
        partitions: partitions.map((one, partition) => ({ partition, ...one })),
      },
    ],
    ...scenario,
  }
  const simulator = await startSimulator(checkScenario(spec, 'test'), {
    onRequest({ api }) {
      if (/Alter|Elect/.test(api)) writes.push(api)
    },
  })
  onTestFinished(() => simulator.stop())
  const cluster = await connectTo(simulator.bootstrapServers, readOnly)
  onTestFinished(() => cluster.close())
  async function state(): Promise<PartitionState> {
    const [found] = (await cluster.readPartitions([T0])).found
    if (found === undefined) throw new Error('t-0 was not reported')
    return found
  }
  return { simulator, cluster, writes, state }
}
