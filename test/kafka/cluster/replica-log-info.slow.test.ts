import { describe, expect, it, type TestContext } from 'vitest'
import { type ConnectedCluster, connectCluster } from '../../../src/kafka/cluster/connect.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { startSimulator } from '../../../src/simulator/simulator.js'

// An advertised key is no capability: GetReplicaLogInfo is used only under a configured key and after an answer about a known partition. A broker that
// closes, stays silent or answers something else is never asked again, and its logs are read anyway.

type Finish = Pick<TestContext, 'onTestFinished'>

const ALL = [0, 1, 2].map((partition) => ({ topic: 'orders', partition }))
const log = {
  logDir: '/data/a',
  logStartOffset: 0,
  logEndOffset: 10,
  epochs: [
    [0, 0],
    [2, 4],
  ],
}

interface Started {
  readonly cluster: ConnectedCluster
  /** Api names, or keys that the simulated brokers do not know. */
  readonly seen: string[]
}

async function start(
  test: Finish,
  personality: string,
  apiKey: number | null,
  faults: readonly object[] = [],
): Promise<Started> {
  const seen: string[] = []
  const simulator = await startSimulator(
    checkScenario(
      {
        clusterId: 'SIMULATED-capability',
        personality,
        brokers: [1, 2, 3].map((id) => ({ id, state: id === 1 ? 'down' : 'up', logDirs: ['/data/a'] })),
        topics: [
          {
            name: 'orders',
            partitions: ALL.map(({ partition }) => ({
              partition,
              assignment: [1, 2, 3],
              leader: -1,
              leaderEpoch: 9,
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
    { onRequest: ({ api }) => seen.push(api) },
  )
  test.onTestFinished(() => simulator.stop())
  const cluster = await connectCluster({
    bootstrapServers: simulator.bootstrapServers.split(',').map((server) => {
      const [host = '', port] = server.split(':')
      return { host, port: Number(port) }
    }),
    endpoints: new Map(),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
    requestTimeoutMs: 20_000,
    replicaLogInfoApiKey: apiKey,
  })
  test.onTestFinished(() => cluster.close())
  return { cluster, seen }
}

async function expectAllRead({ cluster }: Started): Promise<void> {
  const { found } = await cluster.readPartitions(ALL)
  for (const { replicas } of await cluster.readReplicaLogs(found, { durationMs: 20_000, history: true })) {
    for (const broker of [2, 3]) {
      expect(replicas.find((replica) => replica.broker === broker)).toMatchObject({
        kind: 'read',
        logEndOffset: 10,
        epochs: [
          { epoch: 0, startOffset: 0 },
          { epoch: 2, startOffset: 4 },
        ],
      })
    }
  }
}

const asked = (seen: readonly string[]) =>
  seen.filter((api) => api === 'GetReplicaLogInfo' || api === 'StreamsGroupTopologyDescriptionUpdate').length

async function statesOf({ cluster }: Started) {
  const { brokers, method } = await cluster.capabilities()
  return { method, states: brokers.map(({ replicaLogInfoState }) => replicaLogInfoState) }
}

describe.concurrent('GetReplicaLogInfo', () => {
  it.for(['stock', 'kip1275', 'kip1275Moved'])(
    '%s: without a configured key it is never sent',
    async (personality, test) => {
      const started = await start(test, personality, null)
      await expectAllRead(started)
      expect(await statesOf(started)).toEqual({ method: 'reorder', states: ['notConfigured', 'notConfigured'] })
      expect(asked(started.seen)).toBe(0)
    },
  )

  it('stock brokers with the configured key: it is not sent, since they lack ElectLeaders 3', async (test) => {
    const started = await start(test, 'stock', 93)
    await expectAllRead(started)
    expect(await statesOf(started)).toEqual({ method: 'reorder', states: ['notOffered', 'notOffered'] })
    expect(asked(started.seen)).toBe(0)
  })

  it.for<[string, number]>([
    ['kip1275', 93],
    ['kip1275Moved', 95],
  ])('%s: proven under its key, %i, and used; the election is designated', async ([personality, key], test) => {
    const started = await start(test, personality, key)
    expect(await statesOf(started)).toEqual({ method: 'designated', states: ['proven', 'proven'] })
    await expectAllRead(started)
    // One for the proof, one for all partitions, of each broker.
    expect(asked(started.seen)).toBe(4)
  })

  it('kip1275Moved: a key that is another request by now is tried once by each broker, and refused', async (test) => {
    const started = await start(test, 'kip1275Moved', 93)
    await expectAllRead(started)
    expect(await statesOf(started)).toEqual({ method: 'reorder', states: ['refused', 'refused'] })
    await expectAllRead(started)
    expect(asked(started.seen)).toBe(2)
  })

  it.for<[string, object]>([
    ['closes the connection', { closeConnection: true }],
    ['stays silent', { silent: true }],
    ['answers half a message', { malformed: 'truncated' }],
    ['answers garbage', { malformed: 'garbage' }],
    ['claims a length of 2 GB', { malformed: 'oversized' }],
    ['leaves the partition out', { answered: 'fewer' }],
  ])('a broker that %s is asked once, and its logs are read', async ([, fault], test) => {
    const started = await start(test, 'kip1275', 93, [{ broker: 2, api: 'GetReplicaLogInfo', ...fault }])
    await expectAllRead(started)
    expect(await statesOf(started)).toEqual({ method: 'reorder', states: ['refused', 'proven'] })
    const before = asked(started.seen)
    await expectAllRead(started)
    // Broker 3 alone.
    expect(asked(started.seen)).toBe(before + 1)
  })
})
