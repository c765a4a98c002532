import { describe, expect, test } from 'vitest'
import { previewRequests, requestLines } from '../../../src/election/apply/requests-preview.js'
import { findUnfinished } from '../../../src/election/journal/found.js'
import { restoreReplicaOrder } from '../../../src/election/restore/restore.js'
import { RequestFailedError } from '../../../src/kafka/cluster/cluster.js'
import { systemClock } from '../../../src/lib/clock.js'
import { planFromFile } from '../../read-status.js'
import { FakeProcesses, MemoryStorage } from '../journal/memory-storage.js'
import { applyPlan, planChosen } from './elect-chosen.js'
import { RESTORE_OPTIONS } from './recovery-bench.js'
import { logsOf, OPTIONS, type Simulated, simulated, T0 } from './simulated.js'

const OFFLINE = { assignment: [1, 2, 3], leader: -1, isr: [1], logs: logsOf({ 1: 50, 2: 30, 3: 40 }) }

/** Brokers 1 and 6 are down, and t-0 has no leader and is moving to `to`. Broker 3 has the best log that is left. */
async function moving(to: readonly number[], elr = true): Promise<Simulated> {
  const partition = elr ? { ...OFFLINE, isr: [], elr: [1], lastKnownElr: [1] } : OFFLINE
  const it = await simulated([partition], { down: [1, 6], scenario: { elr } })
  await it.cluster.reorder([{ ...T0, replicas: to, resizes: true }], 5_000)
  it.writes.length = 0
  return it
}

async function targetOf({ cluster }: Simulated): Promise<readonly number[] | undefined> {
  return (await cluster.pendingMoves([T0])).get('t-0')?.target
}

describe.each([true, false])('ELR %s', (elr) => {
  test.each([
    { to: [3, 2, 4], end: [3, 2, 4] },
    { to: [4, 2, 3], end: [4, 2, 3] },
    { to: [4, 5], end: [4, 5] },
    { to: [2], end: [2] },
    { to: [3], end: [3] },
    { to: [3, 6], end: [3, 6, 1, 2], target: [3, 6] },
    { to: [4, 6], end: [4, 6, 1, 2, 3], target: [4, 6] },
    { to: [6, 1, 2, 3], end: [6, 1, 2, 3], target: [6, 1, 2, 3] },
  ])('the chosen replica is elected, and the move to $to goes on', async ({ to, end, target }) => {
    const it = await moving(to, elr)
    const storage = new MemoryStorage()
    const report = await applyPlan(it.cluster, await planChosen(it.cluster, T0, 3), { storage })
    expect(report.outcome).toMatchObject([{ result: 'elected', error: null }])
    await expect.poll(it.state).toMatchObject({ replicas: end })
    expect(await targetOf(it)).toEqual(target)
    const [evidence] = await it.cluster.readReplicaLogs([await it.state()], { durationMs: 5_000, history: false })
    expect(evidence?.replicas.find(({ broker }) => broker === evidence.state.leader)).toMatchObject({
      logEndOffset: 40,
    })
    expect(await findUnfinished(storage, new FakeProcesses())).toEqual([])
  })
})

test('a successor that lacks records of the chosen replica is not reported as its election', async () => {
  const { cluster, simulator, state } = await moving([2])
  const elect: typeof cluster.elect = async (election, timeoutMs) => {
    await simulator.apply({ brokerDown: 3 })
    const answers = await cluster.elect(election, timeoutMs)
    await expect.poll(state).toMatchObject({ leader: 2 })
    await cluster.reorder([{ ...T0, replicas: [2], resizes: true }], timeoutMs)
    return answers
  }
  const report = await applyPlan({ ...cluster, elect }, await planChosen(cluster, T0, 3))
  expect((await state()).replicas).toEqual([2])
  expect(report.outcome).toMatchObject([{ result: 'failed', code: 'otherLeader', leader: 2 }])
})

test('a saved plan is applied, and its preview says what is restored', async () => {
  const { cluster } = await moving([4, 6])
  const { plan } = await planFromFile(cluster, await planChosen(cluster, T0, 3), 'auto')
  const requests = previewRequests(plan, { to: 'broker 2', alterVersion: 1, electVersion: 2 }, { timeoutMs: 1 })
  expect(requests.flatMap(requestLines).at(-1)).toBe('  t: 0 to [4, 6, 1, 2, 3] without the replicas being removed')
  expect((await applyPlan(cluster, plan)).summary).toEqual({ elected: 1 })
})

test.each([
  { to: [6, 4], end: [6, 4, 1, 2, 3] },
  { to: [4, 3], end: [4, 3] },
])('restore sets the target $to again after a run that lost the cluster', async ({ to, end }) => {
  const it = await moving(to)
  const { cluster } = it
  const storage = new MemoryStorage()
  const pendingMoves: typeof cluster.pendingMoves = async (partitions) => {
    if (it.writes.includes('ElectLeaders')) throw new RequestFailedError('lost', true, 'malformed', false)
    return cluster.pendingMoves(partitions)
  }
  await applyPlan({ ...cluster, pendingMoves }, await planChosen(cluster, T0, 3), { storage })
  await expect.poll(async () => (await it.state()).replicas.length).toBe(end.length)
  expect((await it.state()).replicas).not.toEqual(end)
  const processes = new FakeProcesses()
  const ports = { journals: { storage, processes }, clock: systemClock }
  const options = { ...RESTORE_OPTIONS, clusterId: OPTIONS.clusterId }
  const report = await restoreReplicaOrder(cluster, await findUnfinished(storage, processes), ports, options)
  expect(report).toMatchObject({ restored: [T0], complete: true })
  expect((await it.state()).replicas).toEqual(end)
})

test('no election follows when another client changes the target after the re-ordering', async () => {
  const it = await moving([4, 6])
  const { cluster } = it
  const reorder: typeof cluster.reorder = async (orders, timeoutMs) => {
    const answers = await cluster.reorder(orders, timeoutMs)
    // The same order of all replicas, with another target.
    await cluster.reorder([{ ...T0, replicas: orders[0]?.replicas.slice(0, -1) ?? [], resizes: true }], timeoutMs)
    return answers
  }
  const plan = await planChosen(cluster, T0, 3)
  const report = await applyPlan({ ...cluster, reorder }, plan)
  expect(report.outcome).toMatchObject([{ result: 'stale', code: 'reassigning' }])
  expect(it.writes).not.toContain('ElectLeaders')
  expect(await targetOf(it)).toEqual(plan.partitions[0]?.electionOrder.slice(0, -1))
})

test('nothing is sent where the election would complete the move and delete the chosen replica', async () => {
  const { cluster, writes } = await simulated([OFFLINE], { down: [1], scenario: { elr: false } })
  // Without ELR: broker 1 was added, elected unclean and died, and Kafka has not looked at the partition since.
  const pendingMoves = async () => new Map([['t-0', { target: [1], adding: [1], removing: [2, 3] }]])
  const moved = { ...cluster, pendingMoves }
  const report = await applyPlan(moved, await planChosen(moved, T0, 3))
  expect(report.outcome).toMatchObject([{ code: 'reassigning', error: expect.stringContaining('start broker 1') }])
  expect(writes).toEqual([])
})
