import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { moveReplicas } from '../../src/election/apply/move-replicas.js'
import { recreateEmpty } from '../../src/election/apply/recreate-empty.js'
import { readUncleanOverrides, setUncleanOverrides } from '../../src/election/apply/unclean-setting.js'
import type { PendingMove } from '../../src/kafka/cluster/cluster.js'
import type { ConnectedCluster } from '../../src/kafka/cluster/connect.js'
import type { TopicPartition } from '../../src/kafka/cluster/snapshot.js'
import { Produce } from '../../src/kafka/protocol/rpc/produce.js'
import { applyPlan, planChosen } from '../election/apply/elect-chosen.js'
import { connectTo } from '../election/apply/simulated.js'
import { type PartitionView, startCluster, type TestCluster } from './harness/cluster.js'
import { startJavaClients } from './harness/java-clients.js'
import { recordBatch } from './harness/records.js'

// Reassignments with dead brokers: the facts of docs/contributing/kafka.md. All tests of one ELR setting share one outage.
// Brokers 1 and 2 are dead. Broker 3 missed the last records of broker 1 and is back. Broker 4 never stopped.

const VERSION = '4.4.0'
const OFFSETS = '__consumer_offsets'
const VALUES = ['a', 'b', 'c']
const LED = ['shrunk', 'narrowed', 'replaced', 'stuck']
const LOST = ['lost', 'lost-one', 'lost-killed', 'lost-by-hand']
const OFFLINE = ['moving', 'first', 'stays', 'leaves', 'added']

let kafka: TestCluster
let cluster: ConnectedCluster

const zero = (topic: string): TopicPartition => ({ topic, partition: 0 })
const topicsOn = (names: readonly string[], replicas: readonly number[], minIsr: string) =>
  names.map((name) => ({ name, assignment: [replicas], config: { 'min.insync.replicas': minIsr } }))

async function outage(elr: boolean): Promise<void> {
  // The default session timeout of the harness fences live brokers while four start on a busy machine.
  const config = { 'broker.session.timeout.ms': '5000' }
  kafka = await startCluster({ version: VERSION, brokers: 4, logDirsPerBroker: 1, elr, config })
  await kafka.createTopics([
    ...topicsOn(LED, [4, 1, 2], '2'),
    ...topicsOn(LOST, [1, 2], '2'),
    ...topicsOn(OFFLINE, [1, 3], '1'),
    ...topicsOn([OFFSETS], [1], '1'),
  ])
  for (const topic of [...LED, ...LOST, ...OFFLINE]) await kafka.produce(topic, 0, VALUES, { acks: -1 })
  await Promise.all([kafka.broker(2).kill(), kafka.broker(3).kill()])
  await kafka.untilAlive([1, 4])
  for (const topic of OFFLINE) await kafka.produce(topic, 0, ['only on 1'])
  expect(await kafka.reorder('moving', 0, [2, 1])).toBe(0)
  await kafka.broker(1).kill()
  await kafka.untilFenced(1)
  await kafka.start(3)
  await kafka.untilAlive([3, 4])
  cluster = await connectTo(`127.0.0.1:${kafka.broker(4).port}`)
}

async function pending(topic: string): Promise<PendingMove | undefined> {
  return (await cluster.pendingMoves([zero(topic)])).get(`${topic}-0`)
}

async function shows(topic: string, wanted: Partial<PartitionView>): Promise<void> {
  await expect.poll(async () => (await kafka.describe(topic, kafka.broker(4)))[0]).toMatchObject(wanted)
}

async function reassign(topic: string, to: readonly number[], replicas: readonly number[]): Promise<void> {
  expect(await kafka.reorder(topic, 0, to)).toBe(0)
  await shows(topic, { replicas })
}

async function run(step: typeof recreateEmpty, topic: string, from: number[], to: number[]): Promise<void> {
  const options = { clusterId: kafka.clusterId ?? '', timeoutMs: 20_000, stop: null }
  const results = await step(cluster, [{ ...zero(topic), topicId: null, from, to }], options)
  expect(results).toEqual([{ ...zero(topic), problem: null }])
}

async function values(topic: string): Promise<unknown[]> {
  return (await kafka.consume(topic, 0)).map(({ value }) => value)
}

describe.each([true, false])('ELR %s', (elr) => {
  beforeAll(() => outage(elr))
  afterAll(async () => {
    await cluster?.close()
    await kafka?.dispose()
  })

  test('the override of a topic without a leader is set and deleted', async () => {
    expect(await readUncleanOverrides(cluster, ['lost'])).toEqual(new Map([['lost', null]]))
    for (const value of [false, true, null]) {
      const wanted = new Map([['lost', value]])
      expect(await setUncleanOverrides(cluster, wanted, 20_000)).toEqual([{ topic: 'lost', problem: null }])
      expect(await readUncleanOverrides(cluster, ['lost'])).toEqual(wanted)
    }
    await expect(readUncleanOverrides(cluster, ['none'])).rejects.toThrow('the cluster has no topic none')
  })

  test('a move that only removes dead brokers completes at once, and acks=all works below min ISR', async () => {
    const topicData = [{ name: 'shrunk', partitionData: [{ index: 0, records: await recordBatch(['refused']) }] }]
    const { responses } = await kafka.broker(4).ask(Produce, { acks: -1, timeoutMs: 20_000, topicData })
    expect(responses[0]?.partitionResponses[0]?.errorCode).toBe(19)
    await run(moveReplicas, 'shrunk', [4, 1, 2], [4])
    expect(await pending('shrunk')).toBeUndefined()
    expect(await kafka.produce('shrunk', 0, ['d'], { acks: -1 })).toBe(3)
  })

  test('a move to fewer brokers completes when they are in sync', async () => {
    await run(moveReplicas, 'narrowed', [4, 1, 2], [4, 3])
    await shows('narrowed', { replicas: [4, 3], isr: [3, 4] })
    expect(await kafka.produce('narrowed', 0, ['d'], { acks: -1 })).toBe(3)
  })

  test('a move that keeps a dead broker stays pending, and a new target replaces it', async () => {
    await reassign('replaced', [4, 2], [4, 2, 1])
    expect(await pending('replaced')).toEqual({ target: [4, 2], adding: [], removing: [1] })
    await run(moveReplicas, 'replaced', [4, 2, 1], [3, 4])
    await shows('replaced', { replicas: [3, 4] })
  })

  test('Kafka keeps waiting for a dead added broker that a new target leaves out', async () => {
    await reassign('stuck', [4], [4])
    await reassign('stuck', [4, 2], [4, 2])
    expect(await kafka.reorder('stuck', 0, [4])).toBe(0)
    expect(await pending('stuck')).toEqual({ target: [4], adding: [2], removing: [2] })
    await run(moveReplicas, 'stuck', [4, 2], [4])
    expect(await pending('stuck')).toBeUndefined()
    expect(await values('stuck')).toEqual(VALUES)
  })

  test('an election alone finds no replica, and does not complete a move to one broker', async () => {
    expect(await kafka.elect('unclean', 'lost-by-hand', 0)).toBe(83)
    await reassign('lost-by-hand', [3], [3, 1, 2])
    expect(await kafka.elect('unclean', 'lost-by-hand', 0)).toBe(0)
    await shows('lost-by-hand', { leader: 3 })
    expect(await pending('lost-by-hand')).toEqual({ target: [3], adding: [3], removing: [1, 2] })
    await run(recreateEmpty, 'lost-by-hand', [3, 1, 2], [3])
    expect(await pending('lost-by-hand')).toBeUndefined()
  })

  test.each([
    ['lost', [1, 2], [3, 4]],
    ['lost-one', [1, 2], [4]],
    ['lost-killed', [4, 3, 1, 2], [4, 3]],
  ])('%s comes back empty, and takes acks=all from offset 0', async (topic, from, to) => {
    if (from.length > 2) await reassign(topic, to, from)
    await run(recreateEmpty, topic, from, to)
    await shows(topic, { replicas: to, isr: to.toSorted() })
    expect(await kafka.produce(topic, 0, ['new'], { acks: -1 })).toBe(0)
    expect(await values(topic)).toEqual(['new'])
  })

  test('consumer groups commit again after __consumer_offsets came back empty', async () => {
    await run(recreateEmpty, OFFSETS, [1], [4, 3])
    await kafka.createTopic('consumed', [[4]])
    await kafka.produce('consumed', 0, VALUES)
    const clients = await startJavaClients(VERSION)
    onTestFinished(() => clients.stop())
    const consume = `consume 127.0.0.1:${kafka.broker(4).port} group consumed 1 read_uncommitted`
    expect([await clients.ask(consume), await clients.ask(consume)]).toEqual(['0', '1'])
  })

  test('a list of all replicas re-orders a pending move and keeps its target', async () => {
    const before = { target: [2, 1], adding: [2], removing: [3] }
    expect(await pending('moving')).toEqual(before)
    await reassign('moving', [3, 2, 1], [3, 2, 1])
    expect(await pending('moving')).toEqual(before)
    await reassign('moving', [2, 1], [2, 1, 3])
    await shows('moving', { leader: -1 })
  })

  test('a move without a leader cannot be cancelled once its ISR is empty', async () => {
    await reassign('added', [4, 2], [4, 2, 1, 3])
    expect((await cluster.cancelMoves([zero('added')], 20_000))[0]?.code).toBe(elr ? 39 : 0)
  })

  test.each([
    { topic: 'moving', to: null, all: [2, 1, 3], method: 'reorder', end: [2, 1, 3], target: [2, 1] },
    { topic: 'first', to: [3, 4], all: [3, 4, 1], method: 'unclean', end: [3, 4] },
    { topic: 'stays', to: [4, 3], all: [4, 3, 1], method: 'reorder', end: [4, 3] },
    { topic: 'leaves', to: [4], all: [4, 1, 3], method: 'reorder', end: [4] },
  ])('$topic: the best replica is elected, and the move goes on', async ({ topic, to, all, method, end, target }) => {
    if (to !== null) await reassign(topic, to, all)
    const plan = await planChosen(cluster, zero(topic), 3)
    expect(plan.partitions).toMatchObject([{ designatedLeader: 3, method }])
    const report = await applyPlan(cluster, plan)
    expect(report.outcome).toMatchObject([{ result: 'elected', leader: 3, error: null }])
    await shows(topic, { replicas: end })
    expect((await pending(topic))?.target).toEqual(target)
    await expect.poll(() => values(topic)).toEqual(VALUES)
  })
})
