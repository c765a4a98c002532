import { type ConnectedCluster, connectCluster } from '../../../src/kafka/cluster/connect.js'
import type { Scenario } from '../../../src/simulator/scenario.js'
import { type RunningSimulator, startSimulator } from '../../../src/simulator/simulator.js'

/** ms; on loopback, where only a broker that was silent when it was captured takes so long. */
const REQUEST_TIMEOUT_MS = 3_000

/** A scenario's cluster on loopback, and a session on it that may write. */
export interface OpenCopy {
  readonly simulator: RunningSimulator
  readonly cluster: ConnectedCluster
  readonly brokers: Scenario['brokers']
  /** How many. */
  readonly partitions: number
  close(): Promise<void>
}

/** @throws NoBrokerReachableError where no broker of it is up; nothing is left behind then */
export async function openCopy(scenario: Scenario): Promise<OpenCopy> {
  const { brokers, topics } = scenario
  const partitions = topics.reduce((sum, topic) => sum + (topic.partitions?.length ?? 0), 0)
  const simulator = await startSimulator(scenario)
  try {
    const cluster = await connectCluster({
      bootstrapServers: simulator.bootstrapServers.split(',').flatMap((server) => {
        const [host, port] = server.split(':')
        return host === undefined || port === undefined ? [] : [{ host, port: Number(port) }]
      }),
      endpoints: new Map(),
      transport: { clientId: 'kafka-recovery-test', tls: null, sasl: null, readOnly: false },
      requestTimeoutMs: REQUEST_TIMEOUT_MS,
      replicaLogInfoApiKey: simulator.replicaLogInfoApiKey,
    })
    const close = async (): Promise<void> => {
      await cluster.close()
      await simulator.stop()
    }
    return { simulator, cluster, brokers, partitions, close }
  } catch (error) {
    await simulator.stop()
    throw error
  }
}
