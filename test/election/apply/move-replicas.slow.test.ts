import { expect, test } from 'vitest'
import { moveReplicas } from '../../../src/election/apply/move-replicas.js'
import { logsOf, moveOf, OPTIONS, simulated, T0 } from './simulated.js'

const ALONE = { assignment: [1, 2, 3], leader: 1, isr: [1], elr: [2], logs: logsOf({ 1: 50, 2: 40, 3: 30 }) }
const DOWN = { down: [2, 3] }
const MOVED = [{ ...T0, problem: null }]

test.each([[[1, 4, 5]], [[1, 4]], [[1]]])('replicas on dead brokers are replaced by %j', async (to) => {
  const { cluster, state } = await simulated([ALONE], DOWN)
  expect(await moveReplicas(cluster, [moveOf([1, 2, 3], to)], OPTIONS)).toEqual(MOVED)
  await expect.poll(state).toMatchObject({ replicas: to, isr: to })
})

test('it returns while the copy runs, and the target can be read', async () => {
  const { cluster } = await simulated([{ ...ALONE, logs: logsOf({ 1: 1e6 }) }], {
    ...DOWN,
    scenario: { catchUpOffsetsPerSecond: 1 },
  })
  expect(await moveReplicas(cluster, [moveOf([1, 2, 3], [4, 1])], OPTIONS)).toEqual(MOVED)
  expect((await cluster.pendingMoves([T0])).get('t-0')?.target).toEqual([4, 1])
})

test.each([[[1, 4]], [[1]]])('a pending move to a dead broker is replaced by %j', async (to) => {
  const { cluster, state } = await simulated([ALONE], { down: [2, 3, 6] })
  await cluster.reorder([{ ...T0, replicas: [1, 2, 6] }], 5_000)
  expect(await moveReplicas(cluster, [moveOf([1, 2, 6, 3], to)], OPTIONS)).toEqual(MOVED)
  await expect.poll(state).toMatchObject({ replicas: to, leader: 1 })
})

test('a pending move is not cancelled when only added replicas are in sync', async () => {
  const { cluster, simulator, state } = await simulated([ALONE], { down: [2, 3, 6] })
  await cluster.reorder([{ ...T0, replicas: [4, 6, 1] }], 5_000)
  await expect.poll(state).toMatchObject({ isr: [1, 4] })
  await simulator.apply({ brokerDown: 1 })
  const [result] = await moveReplicas(cluster, [moveOf([4, 6, 1, 2, 3], [4])], OPTIONS)
  expect(result?.problem).toContain('still waits for broker 6')
  expect(await moveReplicas(cluster, [moveOf([4, 6, 1, 2, 3], [4, 5])], OPTIONS)).toEqual(MOVED)
  await expect.poll(state).toMatchObject({ replicas: [4, 5], leader: 4 })
})

test.each([
  ['other replicas', moveOf([1, 2], [1, 4]), OPTIONS, 'its replicas were [1, 2], and are [1, 2, 3] now'],
  ['a dead target', moveOf([1, 2, 3], [1, 2]), OPTIONS, 'broker 2, down'],
  ['an empty target', moveOf([1, 2, 3], []), OPTIONS, 'not a valid assignment'],
  ['another topic', { ...moveOf([1, 2, 3], [1]), topicId: 'other' }, OPTIONS, 'deleted and created again'],
  ['an unknown partition', { ...moveOf([1], [1]), partition: 9 }, OPTIONS, 'has no partition 9'],
  ['another cluster', moveOf([1, 2, 3], [1]), { ...OPTIONS, clusterId: 'other' }, 'instead of other'],
  ['a stopped run', moveOf([1, 2, 3], [1]), { ...OPTIONS, stop: AbortSignal.abort() }, 'not attempted'],
])('nothing is sent for %s', async (_, move, options, problem) => {
  const { cluster, writes } = await simulated([ALONE], DOWN)
  expect((await moveReplicas(cluster, [move], options))[0]?.problem).toContain(problem)
  expect(writes).toEqual([])
})

test('nothing is sent for a partition without a leader, or over a read-only connection', async () => {
  const { cluster, writes } = await simulated([{ ...ALONE, leader: -1, isr: [] }, ALONE], { ...DOWN, readOnly: true })
  const move = moveOf([1, 2, 3], [1])
  expect(await moveReplicas(cluster, [move, { ...move, partition: 1 }], OPTIONS)).toMatchObject([
    { problem: expect.stringContaining('no leader') },
    { problem: expect.stringContaining('read-only') },
  ])
  expect(writes).toEqual([])
})

test('a lost request is sent again', async () => {
  const { cluster, simulator, state } = await simulated([ALONE], DOWN)
  simulator.addFault({ api: 'AlterPartitionReassignments', closeConnection: true, times: 1 })
  expect(await moveReplicas(cluster, [moveOf([1, 2, 3], [1])], OPTIONS)).toEqual(MOVED)
  expect((await state()).replicas).toEqual([1])
})

test('1,001 partitions take two requests', async () => {
  const { cluster, writes } = await simulated(Array(1_001).fill(ALONE), DOWN)
  const moves = Array.from({ length: 1_001 }, (_, partition) => ({ ...moveOf([1, 2, 3], [1]), partition }))
  const progress: number[] = []
  const results = await moveReplicas(cluster, moves, { ...OPTIONS, onProgress: (done) => progress.push(done) })
  expect(results.filter(({ problem }) => problem === null)).toHaveLength(1_001)
  expect(writes).toHaveLength(2)
  expect(progress).toEqual([1_000, 1_001])
})
