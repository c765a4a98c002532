import { beforeAll, expect, it, onTestFinished } from 'vitest'
import { FetchRecords } from '../../../src/kafka/protocol/rpc/fetch.js'
import { Produce } from '../../../src/kafka/protocol/rpc/produce.js'
import type { AnyRpc, RequestInput, ResponseOf } from '../../../src/kafka/protocol/schema/rpc.js'
import type { KafkaRecord, RecordBatch } from '../../../src/kafka/records/batch.js'
import { encodeBatch } from '../../../src/kafka/records/encode-batch.js'
import { batchesIn } from '../../../src/kafka/records/read-batches.js'
import { startSimulator } from '../../../src/simulator/simulator.js'
import { ask, log, scenarioOf } from '../../simulator/client.js'
import type { TestCluster } from '../harness/cluster.js'
import { reusedCluster } from '../harness/reused-cluster.js'
import { until } from '../harness/until.js'

// Fetch and Produce, asked in every way that this program or a test of it may: a simulated broker answers what a real one does.

let kafka: TestCluster
beforeAll(async () => {
  kafka = await reusedCluster()
  await kafka.createTopics([
    { name: 'lags', assignment: [[1, 2]] },
    { name: 'led', assignment: [[2, 3]] },
  ])
  await kafka.produce('lags', 0, ['a', 'b', 'c'], { acks: -1 })
  await kafka.broker(1).kill()
  await kafka.untilFenced(1)
  await kafka.produce('lags', 0, ['d', 'e'], { acks: -1 })
  await kafka.broker(2).kill()
  await kafka.untilFenced(2)
  await kafka.start(1)
  await kafka.start(2)
  await kafka.untilAlive([1, 2, 3])
  await kafka.untilDescribed('led', 'led by 3, followed by 2', ([view]) => view?.leader === 3 && view.isr.length === 2)
})

type Ask = <R extends AnyRpc>(broker: number, rpc: R, version: number, body: RequestInput<R>) => Promise<ResponseOf<R>>

const record = (offset: number, bytes = 1): KafkaRecord => ({
  offset,
  timestamp: Date.now(),
  key: null,
  value: Buffer.alloc(bytes),
  headers: [],
})
const batch = (producer: RecordBatch['producer'] = null, ...offsets: number[]) =>
  encodeBatch({ producer, records: (offsets.length === 0 ? [0] : offsets).map((offset) => record(offset)) })

function damaged(): Buffer {
  const bytes = batch()
  bytes.writeUInt8(bytes.readUInt8(bytes.length - 1) ^ 1, bytes.length - 1)
  return bytes
}

/** Error code and the offset behind the last record, of one partition. */
async function fetched(askBroker: Ask, broker: number, topic: string, replicaId: number, offset: number) {
  const partitions = [{ partition: 0, fetchOffset: BigInt(offset), partitionMaxBytes: 1_000_000 }]
  const topics = [{ topic, partitions }]
  const answer = await askBroker(broker, FetchRecords, 12, { replicaId, maxWaitMs: 0, minBytes: 0, topics })
  const { errorCode, records, highWatermark } = answer.responses[0]!.partitions[0]!
  const end = [...batchesIn(records ?? Buffer.alloc(0))].at(-1)?.lastOffset
  return { errorCode, end: end === undefined ? null : end + 1, highWatermark: Number(highWatermark) }
}

async function produced(askBroker: Ask, broker: number, records: Buffer | null, topic = 'led', acks = -1) {
  const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }]
  const { responses } = await askBroker(broker, Produce, 9, { acks, timeoutMs: 10_000, topicData })
  return responses[0]!.partitionResponses[0]!.errorCode
}

async function answers(askBroker: Ask) {
  const fetch = (replicaId: number, offset: number, topic = 'lags', broker = 2) =>
    fetched(askBroker, broker, topic, replicaId, offset)
  const produce = (records: Buffer | null, broker = 3, topic = 'led', acks = -1) =>
    produced(askBroker, broker, records, topic, acks)
  const of = (baseSequence: number, epoch = 1, id = 4711n) => ({ id, epoch, baseSequence })
  return {
    toLogEnd: await fetch(-3, 0),
    debugging: await fetch(-2, 0),
    consumer: await fetch(-1, 0),
    inside: await fetch(-3, 4),
    atLogEnd: await fetch(-3, 5),
    beyond: await fetch(-3, 6),
    shorter: await fetch(-3, 0, 'lags', 1),
    noReplica: await fetch(-3, 0, 'led', 1),
    noTopic: await fetch(-3, 0, 'missing'),
    producedToFollower: await produce(batch(), 2),
    producedWithoutReplica: await produce(batch(), 1),
    producedToNoTopic: await produce(batch(), 3, 'missing'),
    producedWithoutLeader: await produce(batch(), 2, 'lags'),
    damaged: await produce(damaged()),
    twoBatches: await produce(Buffer.concat([batch(), batch()])),
    gapInOffsets: await produce(batch(null, 0, 2)),
    nothing: await produce(Buffer.alloc(0)),
    tooLarge: await produce(encodeBatch({ records: [record(0, 1_100_000)] })),
    firstOfProducer: await produce(batch(of(7))),
    duplicate: await produce(batch(of(7))),
    next: await produce(batch(of(8), 0, 1)),
    gap: await produce(batch(of(11))),
    olderEpoch: await produce(batch(of(0, 0))),
    newerEpoch: await produce(batch(of(0, 2))),
    newerEpochNotFromZero: await produce(batch(of(5, 3))),
    stored: await fetch(-3, 0, 'led', 3),
  }
}

it('each answer is the same', async () => {
  const real: Ask = async (broker, rpc, version, body) => kafka.broker(broker).rpc(rpc, version, body)
  const [view] = await until('lags to have no leader, or 2', async () => {
    const views = await kafka.describe('lags')
    return views[0]?.leader === -1 || views[0]?.leader === 2 ? { done: views } : { seen: views }
  })
  const expected = await answers(real)
  const leader = view?.leader ?? -1
  expect(expected).toMatchObject({
    toLogEnd: { errorCode: 0, end: 5 },
    atLogEnd: { errorCode: 0, end: null },
    beyond: { errorCode: 1 },
    damaged: 2,
    tooLarge: 10,
    duplicate: 0,
    gap: 45,
  })
  const lagging = { highWatermark: expected.shorter.highWatermark }
  const simulator = await startSimulator(
    scenarioOf({
      topics: [
        {
          name: 'lags',
          partitions: [
            {
              partition: 0,
              assignment: [1, 2],
              leader,
              leaderEpoch: view?.leaderEpoch,
              isr: leader === -1 ? [] : [2],
              logs: {
                1: log(0, expected.shorter.end ?? 0, [[0, 0]], lagging),
                2: log(0, 5, [[0, 0]], { highWatermark: expected.toLogEnd.highWatermark }),
              },
            },
          ],
        },
        { name: 'led', partitions: [{ partition: 0, assignment: [2, 3], leader: 3, isr: [2, 3] }] },
      ],
    }),
  )
  onTestFinished(() => simulator.stop())
  const simulated: Ask = (broker, rpc, version, body) => ask(simulator, broker, rpc, version, body)
  expect(await answers(simulated)).toEqual(expected)
})
