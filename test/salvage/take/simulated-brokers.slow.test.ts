import { expect, it, onTestFinished } from 'vitest'
import { type ConnectedCluster, connectCluster } from '../../../src/kafka/cluster/connect.js'
import type { RunningSimulator } from '../../../src/simulator/simulator.js'
import { planRecovery } from '../../read-status.js'
import { log, scenarioOf, start } from '../../simulator/client.js'
import { salvageFolder, savedValues, take } from './salvage-bench.js'

// The same over TCP, with the program's own transport: each fault of a broker that the simulator knows.

const FAULTY = 3

/** Brokers 2 and 3 alive: 2 leads next, and 3 loses 200 offsets of two partitions, in several answers. */
const scenario = (fault: object | null, faultyIs = 'up') =>
  scenarioOf({
    brokers: [1, 2, 3].map((id) => ({
      id,
      state: id === 1 ? 'down' : id === FAULTY ? faultyIs : 'up',
      logDirs: ['/data/a'],
    })),
    topics: [
      {
        name: 'orders',
        config: { 'compression.type': 'lz4', 'cleanup.policy': 'delete' },
        partitions: [0, 1].map((partition) => ({
          partition,
          assignment: [2, 3],
          leader: -1,
          leaderEpoch: 5,
          lastKnownElr: [],
          logs: {
            2: log(0, 1010, [
              [0, 0],
              [4, 1000],
            ]),
            3: log(0, 1200, [[0, 0]]),
          },
        })),
      },
    ],
    faults: fault === null ? [] : [{ broker: FAULTY, api: 'Fetch', ...fault }],
  })

async function connected(running: RunningSimulator): Promise<ConnectedCluster> {
  const cluster = await connectCluster({
    bootstrapServers: [2, 3].map((id) => ({ host: '127.0.0.1', port: running.ports.get(id)! })),
    endpoints: new Map(),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
    requestTimeoutMs: 1_000,
    replicaLogInfoApiKey: null,
  })
  onTestFinished(() => cluster.close())
  return cluster
}

const OTHER = { partition: 1, saved: 200, incomplete: null }

it.each<[string, object | null, object, string | null]>([
  ['answers as it should', null, { saved: 200 }, null],
  ['cuts a batch off, once', { records: 'cutOff', times: 1 }, { saved: 200 }, null],
  ['sends a damaged batch, twice', { records: 'damaged', times: 2 }, { saved: 200 }, null],
  ['leaves a batch out, once', { records: 'missing', times: 1 }, { saved: 200 }, null],
  ['closes the connection, twice', { closeConnection: true, times: 2 }, { saved: 200 }, null],
  ['is silent, once', { silent: true, times: 1 }, { saved: 200 }, null],
  ['is over its quota for a while', { throttleMs: 200, times: 3 }, { saved: 200 }, null],
  ['refuses one partition', { topic: 'orders', partition: 0, error: 56 }, { saved: 0 }, 'KAFKA_STORAGE_ERROR'],
  [
    'holds another epoch',
    { topic: 'orders', partition: 0, records: 'otherEpoch' },
    { saved: 0 },
    'holds other records than planned',
  ],
])('a broker that %s', async (_, fault, expected, reason) => {
  // Planning reads logs by Fetch, too: it asks a twin without the fault.
  const healthy = await connected(await start(scenario(null)))
  const options = {
    durationMs: 5_000,
    strategy: 'rank',
    method: 'auto',
    accepted: new Set(['contested'] as const),
  } as const
  const { plan } = await planRecovery(healthy, { kind: 'allOffline' }, options)
  expect(plan.partitions.map(({ designatedLeader }) => designatedLeader)).toEqual([2, 2])
  const cluster = await connected(await start(scenario(fault)))
  await cluster.snapshot({ logDirs: false, elr: false, configs: false, quorum: false })
  const folder = salvageFolder()
  const { report } = await take(cluster, plan, folder)
  expect(report.partitions).toMatchObject([{ partition: 0, lost: 200, ...expected }, OTHER])
  if (reason === null) expect(report.partitions[0]!.incomplete).toBeNull()
  else expect(report.partitions[0]!.incomplete).toContain(reason)
  const values = (await savedValues(folder)).get(1) ?? []
  expect(values.map((value) => JSON.parse(value).id)).toEqual(
    Array.from({ length: 200 }, (_, n) => `orders-1-0-${1000 + n}`),
  )
})

it('a fenced broker: it cannot be elected, and what the election cuts there is lost and saved as anywhere', async () => {
  const cluster = await connected(await start(scenario(null, 'fenced')))
  const options = { durationMs: 5_000, strategy: 'rank', method: 'auto', accepted: new Set<never>() } as const
  const { plan } = await planRecovery(cluster, { kind: 'allOffline' }, options)
  expect(plan.partitions.map(({ loss }) => loss)).toMatchObject([
    { known: 200, atLeast: 200 },
    { known: 200, atLeast: 200 },
  ])
  const { report } = await take(cluster, plan, salvageFolder())
  expect(report.partitions).toMatchObject([{ saved: 200, notRead: [], incomplete: null }, OTHER])
})
