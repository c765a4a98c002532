import { expect, it, onTestFinished } from 'vitest'
import { connectCluster } from '../../../src/kafka/cluster/connect.js'
import { controllerRole } from '../../../src/kafka/cluster/snapshot.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { startSimulator } from '../../../src/simulator/simulator.js'

// In KRaft the metadata names any live broker as controller. The quorum's leader is the active one; where it may not be asked, it is unknown.

async function snapshotOf(refuse: readonly object[]) {
  const brokers = [1, 2, 3].map((id) => ({ id, logDirs: ['/data/a'] }))
  const quorum = { voters: [2, 3], leader: 3 }
  const simulator = await startSimulator(
    checkScenario({ clusterId: 'SIMULATED-voters', brokers, topics: [], quorum, refuse }, 'test'),
  )
  onTestFinished(() => simulator.stop())
  const [host = '', port] = simulator.bootstrapServers.split(',')[0]!.split(':')
  const cluster = await connectCluster({
    bootstrapServers: [{ host, port: Number(port) }],
    endpoints: new Map(),
    requestTimeoutMs: 10_000,
    replicaLogInfoApiKey: 93,
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
  })
  try {
    return await cluster.snapshot({ logDirs: false, elr: false, configs: false, quorum: true })
  } finally {
    await cluster.close()
  }
}

it("is the quorum's leader", async () => {
  const snapshot = await snapshotOf([])
  expect(snapshot.controller).toBe(3)
  expect([1, 2, 3].map((id) => controllerRole(id, snapshot))).toEqual([null, 'voter', 'active'])
})

it('is unknown where the quorum may not be asked, whatever the metadata names', async () => {
  const { controller, quorum } = await snapshotOf([{ resource: 'CLUSTER', operation: 'DESCRIBE' }])
  expect({ controller, quorum }).toEqual({ controller: null, quorum: null })
})
