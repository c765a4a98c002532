import { describe, expect, test } from 'vitest'
import { recreateEmpty } from '../../../src/election/apply/recreate-empty.js'
import { logsOf, moveOf, OPTIONS, simulated, T0 } from './simulated.js'

const LOST = { assignment: [1, 2, 3], leader: -1, isr: [1], logs: logsOf({ 1: 50, 2: 40, 3: 30 }) }
const DOWN = { down: [1, 2, 3] }
const RECREATED = [{ ...T0, problem: null }]

describe.each([true, false])('ELR %s', (elr) => {
  const lost = elr ? { ...LOST, isr: [], elr: [1, 2], lastKnownElr: [1] } : LOST
  const cases = [[4], [5, 4], [4, 5, 6]].flatMap((to) => [0, 1, 2].map((writes) => ({ to, writes })))

  test.each(cases)('it comes back on $to after a run that was killed after $writes writes', async ({ to, writes }) => {
    const { cluster, state } = await simulated([lost], { ...DOWN, scenario: { elr } })
    if (writes > 0) await cluster.reorder([{ ...T0, replicas: to, resizes: true }], 5_000)
    if (writes > 1) await cluster.elect({ kind: 'unclean', partitions: [T0] }, 5_000)
    expect(await recreateEmpty(cluster, [moveOf((await state()).replicas, to)], OPTIONS)).toEqual(RECREATED)
    await expect.poll(state).toMatchObject({ replicas: to, isr: to, leader: to[0] })
    expect(await cluster.pendingMoves([T0])).toEqual(new Map())
    expect(await recreateEmpty(cluster, [moveOf([1, 2, 3], to)], OPTIONS)).toEqual(RECREATED)
  })
})

test('a second run may choose other brokers', async () => {
  const { cluster, state } = await simulated([LOST], DOWN)
  await cluster.reorder([{ ...T0, replicas: [4, 5], resizes: true }], 5_000)
  expect(await recreateEmpty(cluster, [moveOf([4, 5, 1, 2, 3], [6, 4])], OPTIONS)).toEqual(RECREATED)
  await expect.poll(state).toMatchObject({ replicas: [6, 4], leader: 6 })
})

test.each([
  ['an old replica is alive', LOST, [4]],
  ['the target is an old replica', LOST, [3]],
  ['a replica that was being added holds records', { ...LOST, reassigning: true }, [3]],
])('nothing is sent when %s', async (_, partition, to) => {
  const { cluster, writes } = await simulated([partition], { down: [1, 2] })
  const [result] = await recreateEmpty(cluster, [moveOf([1, 2, 3], to)], OPTIONS)
  expect(result?.problem).toContain('may hold records, on broker 3')
  expect(writes).toEqual([])
})

test('nothing is sent when it has a leader', async () => {
  const { cluster, writes } = await simulated([{ ...LOST, leader: 1 }], { down: [2, 3] })
  expect((await recreateEmpty(cluster, [moveOf([1, 2, 3], [4])], OPTIONS))[0]?.problem).toContain('broker 1 leads it')
  expect(writes).toEqual([])
})

test('an old broker that returns after the reassignment prevents the election', async () => {
  const { cluster, simulator, writes, state } = await simulated([LOST], DOWN)
  const reorder: typeof cluster.reorder = async (orders, timeoutMs) => {
    const answers = await cluster.reorder(orders, timeoutMs)
    await simulator.apply({ brokerUp: 3 })
    return answers
  }
  const [result] = await recreateEmpty({ ...cluster, reorder }, [moveOf([1, 2, 3], [4])], OPTIONS)
  expect(result?.problem).toContain('may hold records, on broker 3')
  expect(writes).toEqual(['AlterPartitionReassignments'])
  expect(await state()).toMatchObject({ leader: null, replicas: [4, 1, 2, 3] })
})
