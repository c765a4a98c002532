import { afterAll, beforeAll, expect, it } from 'vitest'
import { connectCluster } from '../../src/kafka/cluster/connect.js'
import { Fetch } from '../../src/kafka/protocol/rpc/fetch.js'
import { DEBUGGING_REPLICA_ID } from '../../src/kafka/protocol/rpc/list-offsets.js'
import { rpc } from '../../src/kafka/protocol/schema/rpc.js'
import { arrayOf, bool, int16, int32, int64, nullable, string } from '../../src/kafka/protocol/schema/types.js'
import { BrokerConnection } from '../../src/kafka/protocol/transport/connection.js'
import { batchesIn } from '../../src/kafka/records/read-batches.js'
import { startCluster, type TestCluster } from './harness/cluster.js'
import { connectTo } from './harness/replica-records.js'
import { until } from './harness/until.js'

// A client over its request quota: what real brokers answer, and that all logs are read anyway.

const PARTITIONS = 400
/** Percent of one thread's time: so little that any request exceeds it. */
const QUOTA = 0.1
/** Client id that the quota is for: the harness itself is not limited. */
const CLIENT = 'throttled'

const AlterClientQuotas = rpc({
  name: 'AlterClientQuotas',
  apiKey: 49,
  versions: [1, 1],
  flexibleFrom: 1,
  writes: true,
  request: {
    entries: arrayOf({
      entity: arrayOf({ entityType: string, entityName: nullable(string) }),
      // The value is a float64 on the wire: its bits as an integer.
      ops: arrayOf({ key: string, value: int64, remove: bool }),
    }),
    validateOnly: bool,
  },
  response: {
    throttleTimeMs: int32,
    entries: arrayOf({
      errorCode: int16,
      errorMessage: nullable(string),
      entity: arrayOf({ entityType: string, entityName: nullable(string) }),
    }),
  },
})

/** Another client, limited in what it may read. Bytes a second. */
const SLOW_READER = 'slow-reader'
const BYTE_RATE = 500_000

let kafka: TestCluster

async function limit(client: string, key: string, value: number): Promise<void> {
  const bits = Buffer.alloc(8)
  bits.writeDoubleBE(value)
  const entity = [{ entityType: 'client-id', entityName: client }]
  const { entries } = await kafka.anyBroker().rpc(AlterClientQuotas, 1, {
    entries: [{ entity, ops: [{ key, value: bits.readBigInt64BE(), remove: false }] }],
    validateOnly: false,
  })
  expect(entries[0]).toMatchObject({ errorCode: 0 })
}

beforeAll(async () => {
  kafka = await startCluster({ version: '4.4.0' })
  await kafka.createTopic(
    'orders',
    Array.from({ length: PARTITIONS }, () => [1, 2, 3]),
  )
  for (let partition = 0; partition < 10; partition++)
    await kafka.produce('orders', partition, ['a', 'b'], { acks: -1 })
  await limit(CLIENT, 'request_percentage', QUOTA)
  await limit(SLOW_READER, 'consumer_byte_rate', BYTE_RATE)
})
afterAll(async () => {
  await kafka?.dispose()
})

it('a throttled fetch is answered without an error and without partitions', async () => {
  const address = { host: '127.0.0.1', port: kafka.broker(1).port }
  const settings = { clientId: CLIENT, tls: null, sasl: null, readOnly: true }
  const connection = await BrokerConnection.open(address, settings, 30_000)
  try {
    const answer = await until('a fetch to be throttled', async () => {
      const { body, throttleTimeMs } = await connection.request(
        Fetch,
        {
          replicaId: DEBUGGING_REPLICA_ID,
          maxWaitMs: 0,
          minBytes: 0,
          topics: [
            {
              topic: 'orders',
              partitions: Array.from({ length: PARTITIONS }, (_, partition) => ({
                partition,
                fetchOffset: 9_000_000_000_000_000n,
                lastFetchedEpoch: 0,
                partitionMaxBytes: 1,
              })),
            },
          ],
        },
        { timeoutMs: 30_000 },
      )
      return throttleTimeMs > 0 ? { done: body } : { seen: throttleTimeMs }
    })
    expect(answer).toMatchObject({ errorCode: 0, responses: [] })
  } finally {
    connection.close()
  }
})

it('every log is read, the pauses are kept', async () => {
  for (let partition = 0; partition < 40; partition++)
    await kafka.produce('orders', partition, ['a', 'b'], { acks: -1 })
  const exchanges = new Map<string, number>()
  const cluster = await connectCluster({
    bootstrapServers: kafka.brokers.map(({ port }) => ({ host: '127.0.0.1', port })),
    endpoints: new Map(),
    transport: {
      clientId: CLIENT,
      tls: null,
      sasl: null,
      readOnly: true,
      onExchange: ({ api, error }) => {
        const what = error === null ? api : `${api}: ${error}`
        exchanges.set(what, (exchanges.get(what) ?? 0) + 1)
      },
    },
    // A pause after each answer adds up, and on a busy machine each is longer.
    requestTimeoutMs: 120_000,
    replicaLogInfoApiKey: 93,
  })
  try {
    const { found } = await cluster.readPartitions(
      Array.from({ length: PARTITIONS }, (_, partition) => ({ topic: 'orders', partition })),
    )
    expect(found).toHaveLength(PARTITIONS)
    for (let round = 0; round < 2; round++) {
      const evidences = await cluster.readReplicaLogs(found, { durationMs: 120_000, history: true })
      const unread = evidences.flatMap(({ replicas }) =>
        replicas.flatMap((one) => (one.kind === 'read' ? [] : one.reason)),
      )
      expect([...new Set(unread)].join('; ')).toBe('')
    }
    // Three brokers, two rounds: more fetches than answers shows that some were asked again.
    expect(exchanges.get('Fetch')).toBeGreaterThan(6)
    expect([...exchanges.keys()].filter((what) => what.includes(':')).join('; ')).toBe('')
  } finally {
    await cluster.close()
  }
})

it('records over a byte quota: an answer without any and the pause to keep, then they go on', async () => {
  const last = (await kafka.produce('orders', 0, ['r'.repeat(900_000)], { acks: -1 })) + 5
  for (let batch = 0; batch < 5; batch++) await kafka.produce('orders', 0, ['r'.repeat(900_000)], { acks: -1 })
  const cluster = await connectTo(kafka, SLOW_READER)
  let pauses = 0
  try {
    // Read again and again: brokers hear of a new quota a moment later.
    for (let offset = 0; ;) {
      const wanted = [{ topic: 'orders', partition: 0, offset }]
      const [answer] = await cluster.records.fetch(1, wanted, { maxBytes: 2_000_000, timeoutMs: 60_000 })
      if (answer?.kind === 'throttled') {
        expect(answer.pauseMs).toBeGreaterThan(0)
        pauses += 1
        continue
      }
      if (answer?.kind !== 'records') throw new Error(`${answer?.kind} at ${offset}`)
      offset = ([...batchesIn(answer.bytes)].at(-1)?.lastOffset ?? last) + 1
      if (offset <= last) continue
      if (pauses > 0) break
      offset = 0
    }
  } finally {
    await cluster.close()
  }
  expect(pauses).toBeGreaterThan(0)
})
