import { expect, it, onTestFinished } from 'vitest'
import type { BrokerLink } from '../../../src/kafka/cluster/broker-link.js'
import { connectCluster } from '../../../src/kafka/cluster/connect.js'
import { identify } from '../../../src/kafka/cluster/identity.js'
import { DescribeConfigs } from '../../../src/kafka/protocol/rpc/describe-configs.js'
import type { AnyRpc } from '../../../src/kafka/protocol/schema/rpc.js'
import { TransportError } from '../../../src/kafka/protocol/transport/transport-error.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { startSimulator } from '../../../src/simulator/simulator.js'

// At an address that the operator gave, which broker answers cannot always be asked: reading goes on, and nothing is written.

const log = (logEndOffset: number) => ({ logDir: '/d', logStartOffset: 0, logEndOffset, epochs: [[0, 0]] })

async function behindEndpoint(refuse: readonly object[]) {
  const simulator = await startSimulator(
    checkScenario(
      {
        clusterId: 'SIMULATED-endpoint',
        brokers: [1, 2, 3].map((id) => ({ id, state: id === 1 ? 'down' : 'up', logDirs: ['/d'] })),
        topics: [
          {
            name: 't',
            partitions: [
              { partition: 0, assignment: [1, 2, 3], leader: -1, isr: [], elr: [1], logs: { 2: log(10), 3: log(20) } },
            ],
          },
        ],
        refuse,
      },
      'test',
    ),
  )
  onTestFinished(() => simulator.stop())
  const at = (id: number) => ({ host: '127.0.0.1', port: simulator.ports.get(id) ?? 0 })
  const cluster = await connectCluster({
    bootstrapServers: [at(2)],
    endpoints: new Map([[3, { host: 'localhost', port: at(3).port }]]),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: false },
    requestTimeoutMs: 5_000,
    replicaLogInfoApiKey: 93,
  })
  onTestFinished(() => cluster.close())
  return cluster
}

it('without DescribeConfigs the logs are read, the doubt is named, and a write is refused before it is sent', async () => {
  const cluster = await behindEndpoint([{ resource: 'CLUSTER', operation: 'DESCRIBE_CONFIGS' }])
  const { problems, partitions } = await cluster.snapshot({ logDirs: true, elr: true, configs: false, quorum: true })
  expect(problems).toContainEqual(
    expect.objectContaining({ broker: 3, text: expect.stringContaining('not confirmed') }),
  )
  const [evidence] = await cluster.readReplicaLogs(partitions, { durationMs: 5_000, history: true })
  expect(evidence?.replicas.map((one) => (one.kind === 'read' ? one.logEndOffset : one.cause))).toEqual([
    'down',
    10,
    20,
  ])
  const order = cluster.reorder([{ topic: 't', partition: 0, replicas: [3, 2, 1] }], 5_000)
  await expect(order).rejects.toMatchObject({ sent: false, message: expect.stringContaining('not confirmed') })
})

it('where it is confirmed the same write is sent', async () => {
  const cluster = await behindEndpoint([])
  const { partitions } = await cluster.snapshot({ logDirs: true, elr: true, configs: false, quorum: true })
  await cluster.readReplicaLogs(partitions, { durationMs: 5_000, history: true })
  expect(await cluster.reorder([{ topic: 't', partition: 0, replicas: [3, 2, 1] }], 5_000)).toMatchObject([{ code: 0 }])
})

it('a broker that does not offer DescribeConfigs at all is unconfirmed, not unreadable', async () => {
  const link = {
    request: async (rpc: AnyRpc) => {
      if (rpc.apiKey === DescribeConfigs.apiKey) throw new TransportError('unsupported', 'not offered', false)
      return { version: 9, body: { clusterId: 'c', controllerId: 1, brokers: [], topics: [] } }
    },
  } as unknown as BrokerLink
  expect(await identify(link, 3, 'c', 1_000)).toMatchObject({ kind: 'unconfirmed' })
  expect(await identify(link, 3, 'other', 1_000)).toMatchObject({ kind: 'wrong' })
})
