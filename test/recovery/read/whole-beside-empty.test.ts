import { expect, onTestFinished, test } from 'vitest'
import { NOTHING_REMEMBERED } from '../../../src/incident/detectors/remembered.js'
import { connectCluster } from '../../../src/kafka/cluster/connect.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { startSimulator } from '../../../src/simulator/simulator.js'
import { memoryStore } from '../../memory-store.js'
import { readStatus } from '../../read-status.js'
import { electedBeforeStart } from '../../real-brokers/harness/open-steps.js'

// Half of the logs of broker 1 are lost, the others are whole, with records that only it has. A repair that has others elected for the whole ones loses these:
// it wants exactly the elections that status wants. Measured on 4.4.0 as well.

const BROKERS = [1, 2, 3]

function topic(name: string) {
  const partition = (index: number) => ({
    partition: index,
    assignment: BROKERS,
    leader: 1,
    leaderEpoch: 2,
    isr: BROKERS,
    logs: Object.fromEntries(
      BROKERS.map((id) => [
        id,
        { logDir: index % 2 === 0 ? '/a' : '/b', logStartOffset: 0, logEndOffset: 0, epochs: [[0, 0]] },
      ]),
    ),
  })
  return { name, partitions: [0, 1, 2, 3].map(partition) }
}

test.each([
  ['one directory was taken out of log.dirs', 'removeLogDir'],
  ['one disk was replaced, and the other has a topic that nothing was ever written to', 'replaceLogDir'],
] as const)('%s: only the lost logs are elected elsewhere', async (_, event) => {
  const scenario = {
    clusterId: 'SIMULATED-half',
    brokers: BROKERS.map((id) => ({ id, state: 'up', logDirs: ['/a', '/b'] })),
    topics: [topic('orders'), topic('unused')],
  }
  const simulator = await startSimulator(checkScenario(scenario, 'test'))
  onTestFinished(() => simulator.stop())
  const append = async (records: number) => {
    for (const partition of [0, 1, 2, 3]) {
      await simulator.apply({ appendRecords: { topic: 'orders', partition, records } })
    }
  }
  await append(10)
  await simulator.apply({ brokerDown: { broker: 3, kill: true } })
  await simulator.apply({ brokerDown: { broker: 2, kill: true } })
  await append(5)
  await simulator.apply({ [event]: { broker: 1, path: '/b' } })

  const memory = memoryStore(NOTHING_REMEMBERED)
  const look = async () => {
    const cluster = await connectCluster({
      bootstrapServers: [...simulator.ports.values()].map((port) => ({ host: '127.0.0.1', port })),
      endpoints: new Map(),
      requestTimeoutMs: 10_000,
      replicaLogInfoApiKey: null,
      transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
    })
    onTestFinished(() => cluster.close())
    return (await readStatus(cluster, 5_000, memory)).assessment
  }
  await look()
  await simulator.apply({ brokerDown: 1 })
  await simulator.apply({ brokerUp: 2 })
  await simulator.apply({ brokerUp: 3 })
  expect(electedBeforeStart((await look()).steps, 1)).toEqual(['orders-1', 'orders-3'])
})
