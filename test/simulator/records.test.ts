import { Kafka, logLevel } from 'kafkajs'
import { describe, expect, onTestFinished, test } from 'vitest'
import { type ConnectedCluster, connectCluster } from '../../src/kafka/cluster/connect.js'
import { FetchRecords } from '../../src/kafka/protocol/rpc/fetch.js'
import { Produce } from '../../src/kafka/protocol/rpc/produce.js'
import type { KafkaRecord, RecordBatch } from '../../src/kafka/records/batch.js'
import { encodeBatch } from '../../src/kafka/records/encode-batch.js'
import { batchesIn, isIntact } from '../../src/kafka/records/read-batches.js'
import { recordsOf } from '../../src/kafka/records/read-records.js'
import type { ScenarioFault } from '../../src/simulator/scenario/scenario-schema.js'
import type { RunningSimulator } from '../../src/simulator/simulator.js'
import { ask, log, scenarioOf, start } from './client.js'
import { listOffset } from './requests.js'

/** Records of simulated logs, fetched and produced as from real brokers (test/real-brokers/record-batches.test.ts). */

const scenario = scenarioOf({
  topics: [
    {
      name: 'orders',
      config: { 'compression.type': 'lz4' },
      partitions: [
        {
          // 1 went on alone with epoch 3, 2 and 3 with epoch 4.
          partition: 0,
          assignment: [1, 2, 3],
          leader: -1,
          leaderEpoch: 5,
          lastKnownElr: [],
          logs: {
            1: log(
              0,
              400,
              [
                [0, 0],
                [3, 250],
              ],
              { highWatermark: 300 },
            ),
            2: log(
              0,
              350,
              [
                [0, 0],
                [3, 250],
                [4, 310],
              ],
              { highWatermark: 300 },
            ),
            3: log(20, 330, [
              [0, 20],
              [3, 250],
              [4, 310],
            ]),
          },
        },
      ],
    },
    { name: 'plain', partitions: [{ partition: 0, assignment: [1, 2], leader: 1, leaderEpoch: 0, isr: [1, 2] }] },
  ],
})

async function connected(running: RunningSimulator): Promise<ConnectedCluster> {
  const cluster = await connectCluster({
    bootstrapServers: [...running.ports.values()].map((port) => ({ host: '127.0.0.1', port })),
    endpoints: new Map(),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: false },
    requestTimeoutMs: 5_000,
    replicaLogInfoApiKey: null,
  })
  onTestFinished(() => cluster.close())
  await cluster.snapshot({ logDirs: false, elr: false, configs: false, quorum: false })
  return cluster
}

async function read(cluster: ConnectedCluster, topic: string, broker: number, offset = 0): Promise<RecordBatch[]> {
  const found: RecordBatch[] = []
  for (let next = offset; ; next = found.at(-1)!.lastOffset + 1) {
    const wanted = [{ topic, partition: 0, offset: next }]
    const [answer] = await cluster.records.fetch(broker, wanted, { maxBytes: 5_000, timeoutMs: 5_000 })
    const batches = answer?.kind === 'records' ? [...batchesIn(answer.bytes)] : []
    if (batches.length === 0) return found
    expect(batches.every(isIntact)).toBe(true)
    found.push(...batches)
  }
}

const recordsIn = (batches: readonly RecordBatch[]) => batches.flatMap((batch) => [...recordsOf(batch)])
const textOf = ({ key, value, timestamp }: KafkaRecord) => `${timestamp} ${key} ${value}`

describe('simulated logs', () => {
  test('hold records up to their ends, equal where replicas agree and others where they part', async () => {
    const cluster = await connected(await start(scenario))
    const [one, two, three] = await Promise.all([1, 2, 3].map((id) => read(cluster, 'orders', id, id === 3 ? 20 : 0)))
    expect(recordsIn(one!).map(({ offset }) => offset)).toEqual(Array.from({ length: 400 }, (_, n) => n))
    expect(recordsIn(two!)).toHaveLength(350)
    expect(new Set(one!.map(({ compression }) => compression))).toEqual(new Set(['lz4']))
    const [first, second, third] = [one, two, three].map((batches) => recordsIn(batches!).map(textOf))
    expect(first!.slice(0, 310)).toEqual(second!.slice(0, 310))
    expect(first!.slice(310, 350).filter((text) => second!.includes(text))).toEqual([])
    expect(third).toEqual(second!.slice(20, 330))
    for (const { leaderEpoch, baseOffset, lastOffset } of two!) {
      const epochAt = (offset: number) => (offset < 250 ? 0 : offset < 310 ? 3 : 4)
      expect([epochAt(baseOffset), epochAt(lastOffset)]).toEqual([leaderEpoch, leaderEpoch])
    }
  })

  test('times ascend, and the last one is the greatest timestamp that ListOffsets reports', async () => {
    const running = await start(scenario)
    const times = recordsIn(await read(await connected(running), 'orders', 2)).map(({ timestamp }) => timestamp!)
    expect(times).toEqual([...times].sort((a, b) => a - b))
    expect(await listOffset(running, 2, 'orders', 0, -3n)).toMatchObject({ offset: 349, timestamp: times.at(-1) })
    const found = await listOffset(running, 2, 'orders', 0, BigInt(times[200]!))
    expect(found.offset).toBe(times.indexOf(times[200]!))
  })

  test.each([
    [-1, 300],
    [-2, 300],
    [-3, 400],
  ])('as replica %i a fetch ends at %i', async (replicaId, end) => {
    const { responses } = await ask(await start(scenario), 1, FetchRecords, 11, {
      replicaId,
      maxWaitMs: 0,
      minBytes: 0,
      topics: [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset: 290n, partitionMaxBytes: 1_000_000 }] }],
    })
    expect([...batchesIn(responses[0]!.partitions[0]!.records!)].at(-1)!.lastOffset).toBe(end - 1)
  })

  test('faults cut a batch, damage it, leave it out, or give it another epoch', async () => {
    const running = await start(scenario)
    const cluster = await connected(running)
    const wanted = [{ topic: 'orders', partition: 0, offset: 0 }]
    const fetch = async (records: NonNullable<ScenarioFault['records']>) => {
      running.addFault({ api: 'Fetch', topic: 'orders', partition: 0, records, times: 1 })
      const [answer] = await cluster.records.fetch(1, wanted, { maxBytes: 1_000_000, timeoutMs: 5_000 })
      return answer?.kind === 'records' ? [...batchesIn(answer.bytes)] : null
    }
    expect(await fetch('cutOff')).toEqual([])
    expect((await fetch('damaged'))!.map(isIntact)).toEqual([false, true, true, true, true])
    expect((await fetch('missing'))![0]).toMatchObject({ baseOffset: 100 })
    expect((await fetch('otherEpoch'))![0]).toMatchObject({ leaderEpoch: 1 })
  })
})

describe('producing', () => {
  const plain = { topic: 'plain', partition: 0 }
  const batch = (baseSequence: number, name: string, id = 1n) =>
    encodeBatch({
      compression: 'gzip',
      producer: { id, epoch: 0, baseSequence },
      records: [0, 1].map((offset) => ({
        offset,
        timestamp: 1_700_000_000_000,
        key: null,
        value: Buffer.from(`${name} ${offset}`),
        headers: [],
      })),
    })

  test('what was produced comes back from every replica; a batch sent twice is stored once', async () => {
    const cluster = await connected(await start(scenario))
    const id = 7n
    const produce = (baseSequence: number, name: string) =>
      cluster.records.produce(1, plain, batch(baseSequence, name, id), 5_000)
    expect(await produce(0, 'first')).toEqual({ kind: 'stored', baseOffset: 0 })
    expect(await produce(0, 'first')).toEqual({ kind: 'stored', baseOffset: 0, isRepeated: true })
    expect(await produce(2, 'second')).toEqual({ kind: 'stored', baseOffset: 2 })
    expect(await produce(9, 'gap')).toMatchObject({ kind: 'refused', name: 'OUT_OF_ORDER_SEQUENCE_NUMBER' })
    for (const broker of [1, 2]) {
      const values = recordsIn(await read(cluster, 'plain', broker)).map(({ value }) => String(value))
      expect(values).toEqual(['first 0', 'first 1', 'second 0', 'second 1'])
    }
  })

  test('batches that wait at the same time share a request, unless they are for the same partition', async () => {
    const apis: string[] = []
    const running = await start(scenario, { onRequest: ({ api }) => void apis.push(api) })
    const cluster = await connected(running)
    const id = 7n
    const answers = await Promise.all([
      cluster.records.produce(1, plain, batch(0, 'first', id), 5_000),
      cluster.records.produce(1, { ...plain, partition: 99 }, batch(0, 'nowhere', id), 5_000),
      cluster.records.produce(1, plain, batch(2, 'second', id), 5_000),
    ])
    expect(answers).toMatchObject([{ baseOffset: 0 }, { name: 'UNKNOWN_TOPIC_OR_PARTITION' }, { baseOffset: 2 }])
    expect(apis.filter((api) => api === 'Produce')).toHaveLength(2)
  })

  test('a follower refuses it, and so does any broker where it was damaged or is too large', async () => {
    const running = await start(scenario)
    const produce = async (broker: number, records: Buffer) => {
      const topicData = [{ name: 'plain', partitionData: [{ index: 0, records }] }]
      const answer = await ask(running, broker, Produce, 9, { acks: -1, timeoutMs: 1000, topicData })
      return answer.responses[0]!.partitionResponses[0]!.errorCode
    }
    const damaged = Buffer.from(batch(0, 'damaged'))
    damaged[damaged.length - 1]! ^= 1
    const value = Buffer.alloc(1_100_000)
    const large = encodeBatch({ records: [{ offset: 0, timestamp: 0, key: null, value, headers: [] }] })
    expect([await produce(2, batch(0, 'first')), await produce(1, damaged), await produce(1, large)]).toEqual([
      6, 2, 10,
    ])
    expect(running.inspect().partition('plain', 0)!.logs.get(1)!.logEndOffset).toBe(0)
  })

  test('kafkajs writes to it, and reads the same back', async () => {
    // Its idempotent producer wants a leader for every partition of the cluster.
    const healthy = { ...scenario, topics: scenario.topics.filter(({ name }) => name === 'plain') }
    const running = await start(healthy)
    const client = new Kafka({ brokers: running.bootstrapServers.split(','), logLevel: logLevel.NOTHING })
    const producer = client.producer({ idempotent: true })
    await producer.connect()
    onTestFinished(() => producer.disconnect())
    const messages = [{ key: 'k', value: 'from kafkajs', headers: { a: 'b' }, timestamp: '1700000000000' }]
    expect(await producer.send({ topic: 'plain', messages })).toMatchObject([{ errorCode: 0, baseOffset: '0' }])
    const [record] = recordsIn(await read(await connected(running), 'plain', 2))
    expect(textOf(record!)).toBe('1700000000000 k from kafkajs')
    expect(record!.headers).toEqual([{ key: 'a', value: Buffer.from('b') }])
  })
})
