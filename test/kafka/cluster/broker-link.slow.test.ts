import { expect, it, type TestContext } from 'vitest'
import { CONNECT_TIMEOUT_MS } from '../../../src/kafka/cluster/broker-link.js'
import { takeSnapshot } from '../../../src/kafka/cluster/cluster.js'
import { connectCluster } from '../../../src/kafka/cluster/connect.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { startSimulator } from '../../../src/simulator/simulator.js'

const log = { logDir: '/d', logStartOffset: 0, logEndOffset: 10, epochs: [[0, 0]] }
const orders = { topic: 'orders', partition: 0 }
const LONG_MS = 60_000

/** A cluster whose broker 2 is not connected yet, and needs `delayMs` to greet each new connection. */
async function slowToConnect(test: Pick<TestContext, 'onTestFinished'>, delayMs: number, requestTimeoutMs = LONG_MS) {
  const partitions = [{ partition: 0, assignment: [1, 2], leader: -1, isr: [], logs: { 1: log, 2: log } }]
  const brokers = [1, 2].map((id) => ({ id, logDirs: ['/d'] }))
  const scenario = { clusterId: 'SIMULATED-link', brokers, topics: [{ name: 'orders', partitions }] }
  const simulator = await startSimulator(checkScenario(scenario, 'test'), {})
  const cluster = await connectCluster({
    bootstrapServers: [{ host: '127.0.0.1', port: simulator.ports.get(1) ?? 0 }],
    endpoints: new Map(),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
    requestTimeoutMs,
    replicaLogInfoApiKey: null,
  })
  test.onTestFinished(() => cluster.close().then(() => simulator.stop()))
  const { found } = await cluster.readPartitions([orders], { elr: false })
  const read = async (durationMs = LONG_MS) =>
    (await cluster.readReplicaLogs(found, { durationMs, history: true }))[0]?.replicas[1]
  return { cluster, read, slowDown: () => simulator.addFault({ broker: 2, api: 'ApiVersions', delayMs }) }
}

it.concurrent('a log is read from a broker that exceeds the connect timeout', async (test) => {
  const { read, slowDown } = await slowToConnect(test, CONNECT_TIMEOUT_MS + 300)
  slowDown()
  expect(await read()).toMatchObject({ kind: 'read', logEndOffset: 10 })
})

it.concurrent('records are fetched from a broker that exceeds the connect timeout', async (test) => {
  const { cluster, read, slowDown } = await slowToConnect(test, CONNECT_TIMEOUT_MS + 300)
  await read()
  slowDown()
  const fetched = await cluster.records.fetch(2, [{ ...orders, offset: 0 }], { maxBytes: 10_000, timeoutMs: LONG_MS })
  expect(fetched).toMatchObject([{ kind: 'records' }])
})

it.concurrent('a snapshot does not wait for the connection that a read of logs awaits', async (test) => {
  const { cluster, read, slowDown } = await slowToConnect(test, LONG_MS, 2_000)
  slowDown()
  const reading = read().then(() => 'logs')
  const snapshot = takeSnapshot(cluster, false).then(({ brokers }) => brokers.map(({ state }) => state))
  expect(await Promise.race([reading, snapshot])).toEqual(['up', 'unreachable'])
})
