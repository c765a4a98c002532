import type { JournalStorage } from '../../election/journal/storage.js'
import { type ConnectedCluster, connectCluster } from '../../kafka/cluster/connect.js'
import type { Scenario } from '../../simulator/scenario.js'
import { type RunningSimulator, startSimulator } from '../../simulator/simulator.js'
import { patienceWith } from './capture/read-cluster.js'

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
      transport: { clientId: 'kafka-recovery-rehearsal', tls: null, sasl: null, readOnly: false },
      requestTimeoutMs: patienceWith(partitions, REQUEST_TIMEOUT_MS),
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

/** Journals of a rehearsal: an election wants one, and no file of it may be left behind. */
export function memoryJournals(): JournalStorage {
  const files = new Map<string, Uint8Array[]>()
  const contents = (name: string): Uint8Array[] => {
    const found = files.get(name)
    if (found === undefined) throw new Error(`there is no journal ${name}`)
    return found
  }
  const file = (name: string) => ({
    append: async (bytes: Uint8Array) => void contents(name).push(bytes),
    close: async () => {},
  })
  return {
    pathOf: (name) => `rehearsal/${name}`,
    list: async () => [...files.keys()],
    async *read(name) {
      yield* contents(name)
    },
    probe: async () => {},
    async create(name) {
      files.set(name, [])
      return file(name)
    },
    open: async (name) => file(name),
    async rename(from, to) {
      files.set(to, contents(from))
      files.delete(from)
    },
    remove: async (name) => void files.delete(name),
  }
}
