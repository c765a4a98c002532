import { expect, it, onTestFinished } from 'vitest'
import { connectCluster } from '../../../src/kafka/cluster/connect.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { startSimulator } from '../../../src/simulator/simulator.js'

// A failure is not kept: as soon as brokers answer again, every kind of read is answered, however often it failed before.

const SCENARIO = {
  clusterId: 'SIMULATED-returned',
  brokers: [1, 2].map((id) => ({ id, logDirs: ['/data/a'] })),
  topics: [{ name: 'orders', partitions: [{ partition: 0, assignment: [1, 2], leader: 1, isr: [1, 2] }] }],
}
const ORDERS = [{ topic: 'orders', partition: 0 }]

async function cluster() {
  const simulator = await startSimulator(checkScenario(SCENARIO, 'test'))
  onTestFinished(() => simulator.stop())
  const bootstrapServers = simulator.bootstrapServers.split(',').map((server) => {
    const [host = '', port] = server.split(':')
    return { host, port: Number(port) }
  })
  const connected = await connectCluster({
    bootstrapServers,
    endpoints: new Map(),
    requestTimeoutMs: 10_000,
    replicaLogInfoApiKey: null,
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
  })
  onTestFinished(() => connected.close())
  return { simulator, connected }
}

type Connected = Awaited<ReturnType<typeof cluster>>['connected']
const READS: [string, (connected: Connected) => Promise<unknown>][] = [
  ['a snapshot', (connected) => connected.snapshot({ logDirs: true, elr: true, configs: true, quorum: true })],
  ['partitions', (connected) => connected.readPartitions(ORDERS)],
  ['pendingMoves', (connected) => connected.pendingMoves(ORDERS)],
  ['what the broker offers', (connected) => connected.capabilities()],
]

it.each(READS)('all brokers were away: %s is read once they are back', async (_, read) => {
  const { simulator, connected } = await cluster()
  await read(connected)
  for (const brokerDown of [1, 2]) await simulator.apply({ brokerDown })
  for (const [, other] of READS) await expect(other(connected)).rejects.toThrow('no broker')
  for (const brokerUp of [1, 2]) await simulator.apply({ brokerUp })
  await expect(read(connected)).resolves.toBeDefined()
})
