import { expect, onTestFinished, test } from 'vitest'
import { askLeaders } from '../../../src/kafka/cluster/ask-leaders.js'
import { ClusterSession } from '../../../src/kafka/cluster/session.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { startSimulator } from '../../../src/simulator/simulator.js'
import { logTo } from '../../cli/one-partition.js'

async function sessionWithLeader(leader: number): Promise<ClusterSession> {
  const partition = { partition: 0, assignment: [1, 2], leader, isr: [1, 2], logs: { 1: logTo(9), 2: logTo(9) } }
  const brokers = [1, 2].map((id) => ({ id, logDirs: ['/d'] }))
  const scenario = { clusterId: 'SIMULATED-leaders', brokers, topics: [{ name: 't', partitions: [partition] }] }
  const simulator = await startSimulator(checkScenario(scenario, 'test'))
  const session = new ClusterSession({
    bootstrapServers: [...simulator.ports.values()].map((port) => ({ host: '127.0.0.1', port })),
    endpoints: new Map(),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
    requestTimeoutMs: 30_000,
    replicaLogInfoApiKey: 93,
  })
  onTestFinished(() => session.close().then(() => simulator.stop()))
  return session
}

test('a broker that the metadata names as leader, and that has the log but does not lead, is reported', async () => {
  // The second cluster only supplies metadata that disagrees with what the brokers of the first one do.
  const [real, claimed] = [await sessionWithLeader(1), await sessionWithLeader(2)]
  await real.metadata(null)
  const partitions = (await claimed.metadata(null)).topics.flatMap((topic) => topic.partitions)
  const read = { partitions, logDirs: [{ broker: 2 }] as never, listingMs: 0 }
  const { refused } = await askLeaders(real, await claimed.connections.bootstrap(30_000), read, [])
  expect(refused).toEqual([{ topic: 't', partition: 0, leader: 2, reason: 'NOT_LEADER_OR_FOLLOWER' }])
})
