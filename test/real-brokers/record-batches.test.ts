import { writeFile } from 'node:fs/promises'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { consumerImpact } from '../../src/assessment/consumers/impact.js'
import type { ConnectedCluster } from '../../src/kafka/cluster/connect.js'
import type { Compression, KafkaRecord, RecordBatch } from '../../src/kafka/records/batch.js'
import { encodeBatch } from '../../src/kafka/records/encode-batch.js'
import { COMPRESSIONS } from '../../src/kafka/records/layout.js'
import { batchesIn } from '../../src/kafka/records/read-batches.js'
import { recordsOf } from '../../src/kafka/records/read-records.js'
import { readConsumers } from '../../src/recovery/read/read-consumer-impact.js'
import { planRecovery } from '../read-status.js'
import { startCluster, type TestCluster } from './harness/cluster.js'
import { startJavaClients } from './harness/java-clients.js'
import { javaRecord, produceWithJava } from './harness/java-producer.js'
import { connectTo, replicaBatches } from './harness/replica-records.js'

// Records of every replica of real brokers, as Kafka's own producer writes them: with each codec, of partitions without a leader, above the high
// watermark. And what this program produces, as real brokers take it.
// RECORD_MESSAGES=1 writes one compressed batch of each codec to test/kafka/records/fixtures/batches-4.4.0.json.

let kafka: TestCluster
let cluster: ConnectedCluster
const LIMITS = { maxBytes: 1_000_000, timeoutMs: 10_000 }

beforeAll(async () => {
  kafka = await startCluster({
    version: '4.4.0',
    config: { 'transaction.state.log.replication.factor': '3', 'transaction.state.log.min.isr': '1' },
  })
  // The records are from 2023: brokers would delete them at once.
  const config = { 'max.message.bytes': '4000000', 'retention.ms': '-1' }
  await kafka.createTopics([
    ...COMPRESSIONS.map((name) => ({ name, assignment: [[1, 2, 3]], config })),
    { name: 'transactions', assignment: [[1, 2, 3]], config },
    { name: 'ours', assignment: [[2, 3]], config },
  ])
  const write = (from: number, count: number) =>
    produceWithJava(
      kafka,
      COMPRESSIONS.map((compression) => ({ topic: compression, compression, from, count })),
    )
  await write(0, 25)
  await produceWithJava(kafka, [
    { topic: 'transactions', compression: 'none', from: 0, count: 3, transaction: 'commit' },
    { topic: 'transactions', compression: 'none', from: 3, count: 2, transaction: 'abort' },
  ])
  await kafka.broker(3).kill()
  await kafka.untilFenced(3)
  await write(25, 10)
  await kafka.broker(2).kill()
  await kafka.untilFenced(2)
  await write(35, 6)
  await kafka.broker(1).kill()
  await kafka.untilFenced(1)
  await kafka.start(2, 3)
  await kafka.untilAlive([2, 3])
  cluster = await connectTo(kafka)
})

afterAll(async () => {
  await cluster?.close()
  await kafka?.dispose()
})

const read = (topic: string, broker: number, offset = 0) => replicaBatches(cluster, broker, topic, 0, offset)

const text = ({ timestamp, key, value, headers }: KafkaRecord) => ({
  timestamp,
  key: key?.toString(),
  value: value?.toString(),
  headers: headers.map((header) => [header.key, header.value?.toString()]),
})

describe('records of real 4.4.0 brokers', () => {
  it.each(COMPRESSIONS)(
    '%s: both replicas of a partition without a leader are read to their log ends',
    async (topic) => {
      const [partition] = await kafka.describe(topic)
      expect(partition).toMatchObject({ leader: -1 })
      for (const [broker, count] of [
        [2, 35],
        [3, 25],
      ] as const) {
        const batches = await read(topic, broker)
        expect(new Set(batches.map(({ compression }) => compression))).toEqual(new Set([topic]))
        const records = batches.flatMap((batch) => [...recordsOf(batch)])
        expect(records.map(({ offset }) => offset)).toEqual(Array.from({ length: count }, (_, n) => n))
        expect(records.map((record) => JSON.stringify(text(record)))).toEqual(
          Array.from({ length: count }, (_, n) => JSON.stringify(javaRecord(topic, n))),
        )
      }
      if (process.env.RECORD_MESSAGES !== undefined && topic !== 'none')
        fixtures[topic] = (await read(topic, 2, 11))[0]!.bytes.toString('base64')
    },
  )

  it('outside of the log: out of range; a broker without the replica: an error', async () => {
    const fetch = (broker: number, topic: string, offset: number) =>
      cluster.records.fetch(broker, [{ topic, partition: 0, offset }], LIMITS)
    expect(await fetch(2, 'none', 36)).toEqual([{ topic: 'none', partition: 0, kind: 'outOfRange' }])
    expect(await fetch(2, 'none', 35)).toEqual([
      { topic: 'none', partition: 0, kind: 'records', bytes: Buffer.alloc(0) },
    ])
    expect(await fetch(2, 'missing', 0)).toMatchObject([{ kind: 'error', text: 'UNKNOWN_TOPIC_OR_PARTITION' }])
  })

  it('many partitions in one small answer: what is there is right, what is missing comes when asked for again', async () => {
    const complete = new Map<string, number>()
    const wanted = new Map(COMPRESSIONS.map((topic) => [topic as string, 0]))
    for (let round = 0; wanted.size > 0; round++) {
      expect(round).toBeLessThan(200)
      const asked = [...wanted].map(([topic, offset]) => ({ topic, partition: 0, offset }))
      for (const answer of await cluster.records.fetch(2, asked, { maxBytes: 20_000, timeoutMs: 10_000 })) {
        const batches = answer.kind === 'records' ? [...batchesIn(answer.bytes)] : []
        const last = batches.at(-1)
        if (last === undefined) {
          complete.set(answer.topic, wanted.get(answer.topic)!)
          wanted.delete(answer.topic)
        } else wanted.set(answer.topic, last.lastOffset + 1)
      }
    }
    expect(complete).toEqual(new Map(COMPRESSIONS.map((topic) => [topic, 35])))
  })

  it('transactions: batches say so, and their markers come as control batches', async () => {
    const batches = await read('transactions', 2)
    expect(batches.every(({ isTransactional }) => isTransactional)).toBe(true)
    const markers = batches.filter(({ isControl }) => isControl)
    // Key of a marker: version and type, 0 abort and 1 commit.
    const seen = markers.map((batch) => [
      batch.baseOffset,
      ...[...recordsOf(batch)].map(({ key }) => key?.readInt16BE(2)),
    ])
    expect(seen.slice(0, 2)).toEqual([
      [3, 1],
      [6, 0],
    ])
    // Kafka may write a marker again, where the transaction coordinator heard no answer in time (seen once on 4.4.0).
    expect(seen.slice(2).every(([, type]) => type === 0)).toBe(true)
  })
})

describe('producing to real 4.4.0 brokers', () => {
  const ours = { topic: 'ours', partition: 0 }
  const record = (offset: number, name: string): KafkaRecord => ({
    offset,
    timestamp: 1_700_000_000_000 + offset,
    key: Buffer.from(`key ${name}`),
    value: Buffer.from(`value ${name} ${events(offset)}`),
    headers: [{ key: 'from', value: Buffer.from('here') }],
  })
  /** Text as events have it: a part of it repeats, and a block may end anywhere. Plain repetition did not show that blocks of LZ4 ended wrongly. */
  const events = (seed: number) =>
    Array.from({ length: 4_000 }, (_, index) =>
      JSON.stringify({ id: Math.imul(index + seed * 4_000, 2_654_435_761) >>> 0, kind: 'order', amount: index % 97 }),
    ).join()
  const made = (compression: Compression, producer: RecordBatch['producer']) =>
    encodeBatch({ compression, producer, records: [record(0, compression), record(1, `more ${compression}`)] })

  it('takes every codec, and a batch that is sent twice is stored once', async () => {
    const [partition] = await kafka.describe('ours')
    const leader = partition!.leader
    // No broker has handed this id out.
    const [id, epoch] = [2n ** 62n, 0]
    const batches = COMPRESSIONS.map((compression, index) => made(compression, { id, epoch, baseSequence: index * 2 }))
    for (const [index, batch] of batches.entries()) {
      const stored = { kind: 'stored', baseOffset: index * 2 }
      expect(await cluster.records.produce(leader, ours, batch, 10_000)).toEqual(stored)
      expect(await cluster.records.produce(leader, ours, batch, 10_000)).toEqual({ ...stored, isRepeated: true })
    }
    // Five batches of a producer are recognised.
    const sixth = encodeBatch({ producer: { id, epoch, baseSequence: 10 }, records: [record(0, 'sixth')] })
    expect(await cluster.records.produce(leader, ours, sixth, 10_000)).toEqual({ kind: 'stored', baseOffset: 10 })
    expect(await cluster.records.produce(leader, ours, batches[0]!, 10_000)).toMatchObject({
      kind: 'refused',
      name: 'OUT_OF_ORDER_SEQUENCE_NUMBER',
    })
    const stored = (await read('ours', leader)).slice(0, -1)
    expect(stored.map(({ compression }) => compression)).toEqual(COMPRESSIONS)
    expect(stored.flatMap((batch) => [...recordsOf(batch)].map((one) => one.value?.toString().slice(0, 12)))).toEqual(
      COMPRESSIONS.flatMap((name) => [record(0, name), record(1, `more ${name}`)]).map((one) =>
        one.value?.toString().slice(0, 12),
      ),
    )
  })
})

const fixtures: Partial<Record<Compression, string>> = {}
afterAll(async () => {
  if (Object.keys(fixtures).length === 0) return
  const path = new URL('../kafka/records/fixtures/batches-4.4.0.json', import.meta.url)
  await writeFile(path, `${JSON.stringify(fixtures, null, 2)}\n`)
})

it('consumers continue after an election where the plan said, and a transaction whose end is cut stays open', async () => {
  await kafka.start(1)
  await kafka.untilAlive([1, 2, 3])
  // Coordinators stay up: they are on broker 1.
  await kafka.createTopics([
    { name: '__consumer_offsets', assignment: [[1]], config: { 'cleanup.policy': 'compact' } },
    { name: 'consumed', assignment: [[2, 3]] },
  ])
  const clients = await startJavaClients('4.4.0')
  const lose = async (broker: number) => {
    await kafka.broker(broker).kill()
    await kafka.untilFenced(broker)
  }
  const at = `127.0.0.1:${kafka.broker(1).port}`
  try {
    await kafka.produce('consumed', 0, ['0', '1', '2', '3', '4', '5'], { acks: -1 })
    expect(await clients.ask(`begin ${at} cut consumed`)).toBe('offset 6')
    await lose(3)
    // Only broker 2 has what follows, and the end of the transaction: without that a committed read would stop before it.
    expect(await clients.ask('commit')).toBe('committed')
    await kafka.produce('consumed', 0, ['8', '9'], { acks: -1 })
    expect(await clients.ask(`consume ${at} readers consumed 9 read_committed`)).toBe('0')
    await lose(2)
    await kafka.start(3)
    await kafka.untilDescribed('consumed', 'to have no leader', ([one]) => one?.leader === -1)

    const session = await connectTo(kafka)
    const { plan } = await planRecovery(
      session,
      { kind: 'named', partitions: [{ topic: 'consumed', partition: 0 }] },
      { durationMs: 10_000, strategy: 'rank', method: 'auto', accepted: new Set() },
    )
    const { groups, transactions } = await readConsumers(session, plan.partitions)
    await session.close()
    const impact = consumerImpact(plan.partitions, groups, transactions)
    expect(impact.notRead).toEqual([])
    expect(impact.groups).toMatchObject([{ group: 'readers', resumes: { kind: 'offset', offset: 7 } }])
    expect(impact.transactions).toMatchObject([{ broker: 3, startOffset: 6, coordinated: null, ends: 'no' }])

    expect(await kafka.elect('unclean', 'consumed', 0)).toBe(0)
    await kafka.produce('consumed', 0, ['new 7', 'new 8'], { acks: -1 })
    expect(await clients.ask(`consume ${at} readers consumed 1 read_uncommitted`)).toBe('7')
  } finally {
    await clients.stop()
  }
})
