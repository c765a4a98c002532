import { expect, it, onTestFinished } from 'vitest'
import { connectCluster } from '../../../src/kafka/cluster/connect.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { startSimulator } from '../../../src/simulator/simulator.js'

it('names the permission that producing needs: it is none of those that an election needs', async () => {
  const scenario = {
    clusterId: 'SIMULATED-no-write',
    brokers: [{ id: 1, logDirs: ['/data/a'] }],
    topics: [],
    faults: [{ api: 'InitProducerId', error: 31 }],
  }
  const simulator = await startSimulator(checkScenario(scenario, 'test'))
  onTestFinished(() => simulator.stop())
  const [host = '', port] = simulator.bootstrapServers.split(':')
  const cluster = await connectCluster({
    bootstrapServers: [{ host, port: Number(port) }],
    endpoints: new Map(),
    requestTimeoutMs: 5_000,
    replicaLogInfoApiKey: null,
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: false },
  })
  onTestFinished(() => cluster.close())
  await expect(cluster.records.producerId(5_000)).rejects.toMatchObject({
    message: 'this user lacks the permission Write on the topics (before Kafka 2.8: IdempotentWrite on the cluster)',
    retriable: false,
  })
})
