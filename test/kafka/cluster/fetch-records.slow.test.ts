import { describe, expect, it, onTestFinished } from 'vitest'
import { type ConnectedCluster, connectCluster } from '../../../src/kafka/cluster/connect.js'
import { batchesIn } from '../../../src/kafka/records/read-batches.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { type RunningSimulator, startSimulator } from '../../../src/simulator/simulator.js'

// Records through the port, where a broker answers less, later or other things than it was asked for.

const ENDS = [250, 0, 130, 700]
const WANTED = ENDS.map((_, partition) => ({ topic: 'orders', partition, offset: 0 }))

async function start(endpoint?: { readonly for: number; readonly leadsTo: number }) {
  const simulator: RunningSimulator = await startSimulator(
    checkScenario(
      {
        clusterId: 'SIMULATED-records',
        brokers: [1, 2].map((id) => ({ id, logDirs: ['/d'] })),
        topics: [
          {
            name: 'orders',
            partitions: ENDS.map((logEndOffset, partition) => {
              const log = { logDir: '/d', logStartOffset: 0, logEndOffset, highWatermark: 0, epochs: [[0, 0]] }
              return { partition, assignment: [1, 2], leader: -1, elr: [], logs: { 1: log, 2: log } }
            }),
          },
        ],
      },
      'test',
    ),
  )
  onTestFinished(() => simulator.stop())
  const at = (id: number) => ({ host: '127.0.0.1', port: simulator.ports.get(id) ?? 0 })
  const cluster = await connectCluster({
    bootstrapServers: [at(1)],
    endpoints: new Map(endpoint === undefined ? [] : [[endpoint.for, { ...at(endpoint.leadsTo), host: 'localhost' }]]),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
    requestTimeoutMs: 5_000,
    replicaLogInfoApiKey: null,
  })
  onTestFinished(() => cluster.close())
  await cluster.snapshot({ logDirs: false, elr: false, configs: false, quorum: false })
  return { simulator, cluster }
}

/** Asks until every partition has come up to its end; the offsets read. */
async function readAll({ records }: ConnectedCluster, maxBytes: number): Promise<number[]> {
  const next = WANTED.map(({ offset }) => offset)
  for (let round = 0; next.some((offset, partition) => offset < (ENDS[partition] ?? 0)); round++) {
    expect(round).toBeLessThan(200)
    const open = WANTED.map((one) => ({ ...one, offset: next[one.partition] ?? 0 })).filter(
      ({ partition, offset }) => offset < (ENDS[partition] ?? 0),
    )
    const answers = await records.fetch(2, open, { maxBytes, timeoutMs: 5_000 })
    // Whoever is asked for below its end has records, unless there was no room: then it is left out.
    for (const answer of answers) {
      const last = answer.kind === 'records' ? [...batchesIn(answer.bytes)].at(-1) : undefined
      if (answer !== answers[0] && last === undefined) continue
      next[answer.partition] = last!.lastOffset + 1
    }
  }
  return next
}

describe('fetching records', () => {
  it.each([1, 9_000, 30_000, 10_000_000])(
    'with room for %i bytes, all partitions come up to their ends',
    async (maxBytes) => {
      expect(await readAll((await start()).cluster, maxBytes)).toEqual(ENDS)
    },
  )

  it('a partition at its log end is answered with no bytes, unless that may be for lack of room', async () => {
    const { cluster } = await start()
    const ask = (partitions: readonly number[]) =>
      cluster.records.fetch(
        2,
        partitions.map((partition) => ({ topic: 'orders', partition, offset: 0 })),
        { maxBytes: 10, timeoutMs: 5_000 },
      )
    expect(await ask([1])).toEqual([{ topic: 'orders', partition: 1, kind: 'records', bytes: Buffer.alloc(0) }])
    expect((await ask([1, 2])).map(({ partition }) => partition)).toEqual([1, 2])
    expect((await ask([0, 1, 2])).map(({ partition }) => partition)).toEqual([0])
  })

  it('throttled: each partition says for how long, and the next fetch keeps to it', async () => {
    const { simulator, cluster } = await start()
    simulator.addFault({ api: 'Fetch', throttleMs: 300, times: 1 })
    const fetch = () => cluster.records.fetch(2, WANTED, { maxBytes: 1_000_000, timeoutMs: 5_000 })
    const throttled = { topic: 'orders', kind: 'throttled', pauseMs: 300 }
    expect(await fetch()).toEqual(ENDS.map((_, partition) => ({ ...throttled, partition })))
    const started = performance.now()
    expect((await fetch())[0]).toMatchObject({ kind: 'records' })
    expect(performance.now() - started).toBeGreaterThan(250)
  })

  it.each(['twice', 'strangers'] as const)(
    'partitions answered %s: each that was asked for comes once',
    async (answered) => {
      const { simulator, cluster } = await start()
      simulator.addFault({ api: 'Fetch', answered })
      const answers = await cluster.records.fetch(2, WANTED.slice(2), { maxBytes: 1_000_000, timeoutMs: 5_000 })
      expect(answers.map(({ topic, partition }) => [topic, partition])).toEqual([
        ['orders', 2],
        ['orders', 3],
      ])
    },
  )

  it('what is small does not wait behind it', async () => {
    const { simulator, cluster } = await start()
    simulator.addFault({ api: 'Fetch', broker: 1, delayMs: 2_000, times: 1 })
    const order: string[] = []
    await Promise.all([
      cluster.records.fetch(1, WANTED, { maxBytes: 1_000_000, timeoutMs: 5_000 }).then(() => order.push('records')),
      cluster.directories(1).then(() => order.push('directories')),
    ])
    expect(order).toEqual(['directories', 'records'])
  })

  it('of a broker whose address leads to another one are not read', async () => {
    const { cluster } = await start({ for: 2, leadsTo: 1 })
    await expect(cluster.records.fetch(2, WANTED, { maxBytes: 1_000, timeoutMs: 5_000 })).rejects.toThrow(
      'what answers for broker 2 is another broker',
    )
  })
})
