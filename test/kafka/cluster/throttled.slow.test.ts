import { describe, expect, it, type TestContext } from 'vitest'
import { connectCluster } from '../../../src/kafka/cluster/connect.js'
import type { PartitionEvidence } from '../../../src/kafka/cluster/replica-log.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { type RunningSimulator, startSimulator } from '../../../src/simulator/simulator.js'

// A broker that limits this client (a request quota) answers fetches without partitions, asks for a pause, and reads nothing meanwhile: that is no
// failure. The pause is kept, what was not answered is asked again, and what comes too late is late, with that reason.

type Finish = Pick<TestContext, 'onTestFinished'>

const PARTITIONS = 40
const ALL = Array.from({ length: PARTITIONS }, (_, partition) => ({ topic: 'orders', partition }))
const log = {
  logDir: '/data/a',
  logStartOffset: 0,
  logEndOffset: 10,
  epochs: [
    [0, 0],
    [2, 4],
  ],
}

interface Seen {
  readonly api: string
  readonly at: number
  readonly partitions: number | null
}

async function start(test: Finish, faults: readonly object[]): Promise<{ simulator: RunningSimulator; seen: Seen[] }> {
  const seen: Seen[] = []
  const simulator = await startSimulator(
    checkScenario(
      {
        clusterId: 'SIMULATED-throttled',
        brokers: [1, 2, 3].map((id) => ({ id, state: id === 1 ? 'down' : 'up', logDirs: ['/data/a'] })),
        topics: [
          {
            name: 'orders',
            partitions: ALL.map(({ partition }) => ({
              partition,
              assignment: [1, 2, 3],
              leader: -1,
              leaderEpoch: 4,
              isr: [],
              elr: [],
              lastKnownElr: [1],
              logs: { 2: log, 3: log },
            })),
          },
        ],
        faults,
      },
      'test',
    ),
    {
      onRequest: ({ api, broker, partitions }) => broker === 2 && seen.push({ api, at: performance.now(), partitions }),
    },
  )
  test.onTestFinished(() => simulator.stop())
  return { simulator, seen }
}

async function read(test: Finish, simulator: RunningSimulator, durationMs: number): Promise<PartitionEvidence[]> {
  const cluster = await connectCluster({
    bootstrapServers: simulator.bootstrapServers.split(',').map((server) => {
      const [host = '', port] = server.split(':')
      return { host, port: Number(port) }
    }),
    endpoints: new Map(),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
    requestTimeoutMs: 20_000,
    replicaLogInfoApiKey: 93,
  })
  test.onTestFinished(() => cluster.close())
  const { found } = await cluster.readPartitions(ALL)
  return cluster.readReplicaLogs(found, { durationMs, history: true })
}

const readFrom = (evidences: readonly PartitionEvidence[], broker: number) =>
  evidences.map(({ replicas }) => replicas.find((replica) => replica.broker === broker))

describe.concurrent('a broker that throttles this client', () => {
  it.for(['Fetch', 'ListOffsets', 'DescribeConfigs', 'DescribeLogDirs', 'Metadata', '*'])(
    '%s: every log is read, and the pauses are kept',
    async (api, test) => {
      const { simulator, seen } = await start(test, [{ broker: 2, api, throttleMs: 120, times: 4 }])
      const logs = readFrom(await read(test, simulator, 30_000), 2)
      for (const replica of logs) {
        expect(replica).toMatchObject({ kind: 'read', logEndOffset: 10, epochCoverage: 'whole' })
        expect(replica?.kind === 'read' && replica.epochs).toEqual([
          { epoch: 0, startOffset: 0 },
          { epoch: 2, startOffset: 4 },
        ])
      }
      const fetches = seen.filter((one) => one.api === 'Fetch')
      if (api === 'Fetch') {
        for (let n = 1; n <= 4; n++) expect(fetches[n]!.at - fetches[n - 1]!.at).toBeGreaterThanOrEqual(115)
      }
    },
  )

  it('asks for less after each emptied answer, one request at a time: the same again may exceed the quota for ever', async (test) => {
    const { simulator, seen } = await start(test, [{ broker: 2, api: 'Fetch', throttleMs: 50, times: 3 }])
    for (const replica of readFrom(await read(test, simulator, 30_000), 2)) expect(replica?.kind).toBe('read')
    const asked = seen.filter(({ api }) => api === 'Fetch').map(({ partitions }) => partitions)
    expect(asked.slice(0, 4)).toEqual([40, 20, 10, 10])
    expect(asked.slice(4).every((partitions) => partitions !== null && partitions <= 10)).toBe(true)
  })

  it('past the recovery duration its logs are late, because of the quota; the other broker is read', async (test) => {
    const { simulator } = await start(test, [{ broker: 2, api: 'Fetch', throttleMs: 200 }])
    const evidences = await read(test, simulator, 5_000)
    for (const replica of readFrom(evidences, 2)) {
      expect(replica).toMatchObject({
        kind: 'notRead',
        cause: 'late',
        reason: 'broker 2 throttles this client (request quota) and did not report its logs within 5000 ms',
      })
    }
    for (const replica of readFrom(evidences, 3)) expect(replica?.kind).toBe('read')
  })

  it('a pause that is longer than the recovery duration is not waited for', async (test) => {
    const { simulator } = await start(test, [{ broker: 2, api: 'Fetch', throttleMs: 50_000 }])
    const startedAt = performance.now()
    const [replica] = readFrom(await read(test, simulator, 20_000), 2)
    expect(replica).toMatchObject({ kind: 'notRead', cause: 'late', reason: expect.stringContaining('throttles') })
    expect(performance.now() - startedAt).toBeLessThan(19_000)
  })
})
