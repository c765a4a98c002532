import { isDeepStrictEqual } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'
import { NOTHING_REMEMBERED } from '../../src/incident/detectors/remembered.js'
import { NO_PROGRESS } from '../../src/incident/state/progress.js'
import { connectCluster } from '../../src/kafka/cluster/connect.js'
import type { PartitionEvidence } from '../../src/kafka/cluster/replica-log.js'
import type { IncidentPorts } from '../../src/recovery/read/ports.js'
import { readAssessment } from '../../src/recovery/read/read-assessment.js'
import { checkScenario } from '../../src/simulator/scenario.js'
import { broker, log, offline } from '../../src/simulator/scenarios/parts.js'
import { startSimulator } from '../../src/simulator/simulator.js'
import { memoryStore } from '../memory-store.js'

// What the usual incident costs the brokers: the last leader is dead, and two stale replicas are up.

const [TOPICS, PARTITIONS] = [30, 100]
const LIVE_BROKERS = 2
/** A request names at most 2,000 partitions. */
const REQUESTS_IN_A_ROUND = 2 * LIVE_BROKERS
const EPOCHS: [number, number][] = [
  [0, 0],
  [1, 10],
  [2, 20],
]

async function usualIncident() {
  const partitions = Array.from({ length: PARTITIONS }, (_, index) => {
    const stale = log(0, 30 + index, EPOCHS)
    return offline(index, [1, 2, 3], 3, { 1: stale, 2: stale, 3: log(0, 40 + index, EPOCHS) }, { elr: [3] })
  })
  const brokers = [broker(1), broker(2), broker(3, { state: 'down' })]
  const topics = Array.from({ length: TOPICS }, (_, index) => ({ name: `topic-${index}`, partitions }))
  const scenario = checkScenario({ clusterId: 'SIMULATED-usual', brokers, topics }, 'test')
  let requests: { readonly api: string; readonly broker: number }[] = []
  const simulator = await startSimulator(scenario, { onRequest: (request) => void requests.push(request) })
  onTestFinished(() => simulator.stop())
  const cluster = await connectCluster({
    bootstrapServers: [{ host: '127.0.0.1', port: simulator.ports.get(1) ?? 0 }],
    endpoints: new Map(),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
    requestTimeoutMs: 60_000,
    replicaLogInfoApiKey: null,
  })
  onTestFinished(() => cluster.close())
  const ports: IncidentPorts = {
    memory: memoryStore(NOTHING_REMEMBERED),
    progress: memoryStore(NO_PROGRESS),
    servers: [],
    leftByElections: async () => ({ ordersLeft: [], hasUnfinishedJournal: false }),
    hasSalvage: async () => false,
  }
  return async () => {
    requests = []
    const { reading, steps } = await readAssessment(cluster, ports, { durationMs: 60_000 })
    const logs: PartitionEvidence['replicas'][] = [...reading.logs.values()].map(({ replicas }) => replicas)
    const ofFirst = requests.filter((request) => request.broker === 1).map(({ api }) => api)
    return { logs, steps, ofFirst, count: (api: string) => requests.filter((request) => request.api === api).length }
  }
}

it('asks each broker once for its directories and logs, and again only for the newest epochs', async () => {
  const read = await usualIncident()
  const first = await read()
  expect(first.logs).toHaveLength(TOPICS * PARTITIONS)
  expect(first.logs.at(-1)?.[1]).toMatchObject({
    logDir: '/data/a',
    sizeBytes: expect.any(Number),
    epochs: { length: 3 },
  })
  expect(first.count('DescribeLogDirs')).toBe(LIVE_BROKERS)
  // One round for the starts of the logs and one for their ends, both before the first question about epochs.
  expect(first.count('ListOffsets')).toBe(2 * REQUESTS_IN_A_ROUND)
  expect(first.ofFirst.lastIndexOf('ListOffsets')).toBeLessThan(first.ofFirst.indexOf('Fetch'))
  expect(first.count('Fetch')).toBe((EPOCHS.length + 1) * REQUESTS_IN_A_ROUND)

  const second = await read()
  expect(second.count('Fetch')).toBe(REQUESTS_IN_A_ROUND)
  expect(isDeepStrictEqual(second.logs, first.logs)).toBe(true)
  expect(isDeepStrictEqual(second.steps, first.steps)).toBe(true)
})
