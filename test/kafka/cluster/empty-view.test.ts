import { expect, onTestFinished, test, vi } from 'vitest'
import { connectCluster } from '../../../src/kafka/cluster/connect.js'
import { ClusterSession } from '../../../src/kafka/cluster/session.js'
import { readServerList } from '../../../src/kafka/config/bootstrap-servers.js'
import { systemClock } from '../../../src/lib/clock.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { startSimulator } from '../../../src/simulator/simulator.js'

type View = 'nothing' | 'brokers' | 'topics'

/** A broker in ZooKeeper mode that shows `viewAt` the time. That time passes only while the client sleeps. */
async function clientOf(viewAt: (ms: number) => View) {
  const logs = { 1: { logDir: '/d', logStartOffset: 0, logEndOffset: 0, epochs: [] } }
  const topics = [{ name: 't', partitions: [{ partition: 0, assignment: [1], leader: 1, isr: [1], logs }] }]
  const scenario = {
    clusterId: 'SIMULATED-empty',
    personality: 'zookeeper',
    brokers: [{ id: 1, logDirs: ['/d'] }],
    topics,
  }
  const simulator = await startSimulator(checkScenario(scenario, 'test'))
  const cluster = await connectCluster({
    bootstrapServers: readServerList(simulator.bootstrapServers).endpoints,
    endpoints: new Map(),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
    requestTimeoutMs: 30_000,
    replicaLogInfoApiKey: null,
  })
  let nowMs = 0
  vi.spyOn(systemClock, 'monotonicMs').mockImplementation(() => nowMs)
  vi.spyOn(systemClock, 'sleep').mockImplementation(async (ms) => {
    nowMs += ms
  })
  const { metadata } = ClusterSession.prototype
  vi.spyOn(ClusterSession.prototype, 'metadata').mockImplementation(async function (this: ClusterSession, names) {
    const [read, view] = [await metadata.call(this, names), viewAt(nowMs)]
    return view === 'topics' ? read : { ...read, topics: [], ...(view === 'nothing' && { brokers: [] }) }
  })
  onTestFinished(async () => {
    vi.restoreAllMocks()
    await cluster.close()
    await simulator.stop()
  })
  return async () => {
    const beganMs = nowMs
    const { partitions } = await cluster.snapshot({ logDirs: false, elr: false, configs: false, quorum: false })
    return { partitions: partitions.length, hasWaited: nowMs > beganMs }
  }
}

test('a client waits once before it believes that there are no topics, and again after it has seen some', async () => {
  let view: View = 'brokers'
  const read = await clientOf(() => view)
  expect(await read()).toEqual({ partitions: 0, hasWaited: true })
  expect(await read()).toEqual({ partitions: 0, hasWaited: false })
  view = 'topics'
  expect(await read()).toEqual({ partitions: 1, hasWaited: false })
  view = 'brokers'
  expect(await read()).toEqual({ partitions: 0, hasWaited: true })
})

test.each([0, 2_000, 10_000])('the topics are awaited if the first update comes after %i ms', async (firstMs) => {
  const read = await clientOf((ms) => (ms < firstMs ? 'nothing' : ms < firstMs + 2_000 ? 'brokers' : 'topics'))
  expect(await read()).toMatchObject({ partitions: 1 })
})
