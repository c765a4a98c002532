import { afterEach, describe, expect, it } from 'vitest'
import type { ConnectedCluster } from '../../../src/kafka/cluster/connect.js'
import { acceptableAsLeader } from '../../../src/kafka/replication/predicted-winner.js'
import { reachabilityOf } from '../../../src/kafka/replication/reachability.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { type RunningSimulator, startSimulator } from '../../../src/simulator/simulator.js'
import { connectTo } from '../../cli/harness.js'
import { planRecovery, readStatus } from '../../read-status.js'

// What is true of a broker that the metadata lists and that does not answer, of one that has no address on this listener, and of one that is cut off
// from the controllers: neither is called up, nor down where it is not. The same is held on real brokers by test/real-brokers/unreachable.test.ts.

const running: RunningSimulator[] = []
afterEach(async () => {
  for (const simulator of running.splice(0)) await simulator.stop()
})

const log = (logEndOffset: number) => ({ logDir: '/d', logStartOffset: 0, logEndOffset, epochs: [[0, 0]] })

/** t-0 is led by 1, t-1 by 2, t-2 by 3; t-3 has no leader, and 2 and 3 have its logs. */
function scenario(more: object = {}, broker3: object = {}) {
  const led = (partition: number, assignment: readonly number[]) => ({
    partition,
    assignment,
    leader: assignment[0],
    leaderEpoch: 2,
    isr: assignment,
    logs: Object.fromEntries(assignment.map((id) => [id, log(30)])),
  })
  return checkScenario(
    {
      clusterId: 'SIMULATED-reach',
      brokers: [
        { id: 1, state: 'up', logDirs: ['/d'] },
        { id: 2, state: 'up', logDirs: ['/d'] },
        { id: 3, state: 'up', logDirs: ['/d'], ...broker3 },
        { id: 4, state: 'down', logDirs: ['/d'] },
      ],
      topics: [
        {
          name: 't',
          partitions: [
            led(0, [1, 2, 3]),
            led(1, [2, 3, 1]),
            led(2, [3, 1, 2]),
            {
              partition: 3,
              assignment: [4, 2, 3],
              leader: -1,
              leaderEpoch: 5,
              isr: [],
              elr: [4],
              lastKnownElr: [4],
              logs: { 2: log(20), 3: log(25), 4: log(30) },
            },
          ],
        },
      ],
      ...more,
    },
    'test',
  )
}

async function simulated(more?: object, broker3?: object): Promise<RunningSimulator> {
  const simulator = await startSimulator(scenario(more, broker3))
  running.push(simulator)
  return simulator
}

const whole = { logDirs: true, elr: true, configs: true, quorum: true }
const statesOf = async (cluster: ConnectedCluster) =>
  (await cluster.snapshot(whole)).brokers.map(({ id, state }) => [id, state])

describe('a broker that is listed and does not answer', () => {
  it('is unreachable, its partitions are counted apart, the view is called old', async () => {
    const simulator = await simulated()
    const cluster = await connectTo([simulator])
    await simulator.apply({ brokerDown: { broker: 1, kill: true, fencedAfterMs: 600_000 } })
    const status = await readStatus(cluster, 5_000)
    expect(status.snapshot.brokers.map(({ id, state }) => [id, state])).toEqual([
      [1, 'unreachable'],
      [2, 'up'],
      [3, 'up'],
      [4, 'down'],
    ])
    expect(status.reachability.ledByUnreachable).toEqual([{ topic: 't', partition: 0, leader: 1 }])
    expect(status.reachability.viewIsOld).toBe('the metadata may be old: broker 1 is in it, and does not answer')
    expect(status.offline.map(({ partition }) => partition)).toEqual([3])
    expect(status.healthy).toBe(false)
  })

  it('is found by a refresh without the log directories, and is up again once it answers', async () => {
    const simulator = await simulated()
    const cluster = await connectTo([simulator])
    const before = await cluster.snapshot(whole)
    await simulator.apply({ brokerDown: { broker: 1, kill: true, fencedAfterMs: 600_000 } })
    await expect.poll(async () => (await cluster.refresh(before)).fullReadNeeded).toBe(true)
    const dead = await cluster.snapshot({ ...whole, logDirs: false })
    expect(dead.brokers[0]).toMatchObject({ id: 1, state: 'unreachable' })
    const watched = await cluster.snapshot(whole)
    expect((await cluster.refresh(watched)).fullReadNeeded).toBe(false)
    await simulator.apply({ brokerUp: 1 })
    expect((await cluster.refresh(watched)).fullReadNeeded).toBe(true)
    expect(await statesOf(cluster)).toContainEqual([1, 'up'])
  })

  it('may still be elected: predictions count on it as the controller does', async () => {
    const simulator = await simulated()
    const cluster = await connectTo([simulator])
    await simulator.apply({ brokerDown: { broker: 3, kill: true, fencedAfterMs: 600_000 } })
    const { plan, context } = await planRecovery(
      cluster,
      { kind: 'allOffline' },
      {
        durationMs: 5_000,
        strategy: 'rank',
        method: 'reorder',
        accepted: new Set(['unread'] as const),
      },
    )
    expect(context.brokers.get(3)).toBe('unreachable')
    const [decided] = [...plan.partitions, ...plan.skipped]
    expect(decided?.evidence?.replicas.find(({ broker }) => broker === 3)).toMatchObject({
      kind: 'notRead',
      cause: 'connection',
    })
    const { state } = decided?.evidence ?? { state: null }
    expect(state !== null && acceptableAsLeader(state, context.brokers)(3)).toBe(true)
    expect(plan.partitions).toMatchObject([{ partition: 3, designatedLeader: 2 }])
  })
})

describe('a leader that has no address on this listener', () => {
  it('is neither offline nor down, and is never elected over', async () => {
    const simulator = await simulated({}, { notOnListener: true })
    const cluster = await connectTo([simulator])
    const status = await readStatus(cluster, 5_000)
    expect(status.snapshot.brokers.find(({ id }) => id === 3)).toMatchObject({ state: 'unreachable', host: null })
    expect(status.offline.map(({ partition }) => partition)).toEqual([3])
    expect(status.reachability).toEqual({
      unserved: [],
      ledByUnreachable: [],
      notOnListener: [{ topic: 't', partition: 2 }],
      viewIsOld: null,
    })
    expect(status.snapshot.problems.map(({ code, broker }) => [code, broker])).toContainEqual(['notOnListener', 3])
    // Re-checks ask DescribeTopicPartitions, which answers it as without a leader (measured on 4.4.0).
    const { found, brokersUp } = await cluster.readPartitions([
      { topic: 't', partition: 2 },
      { topic: 't', partition: 3 },
    ])
    expect(found.map(({ leader }) => leader)).toEqual(['notOnListener', null])
    expect([...brokersUp].sort()).toEqual([1, 2, 3])
    const { plan } = await planRecovery(
      cluster,
      { kind: 'named', partitions: [{ topic: 't', partition: 2 }] },
      { durationMs: 5_000, strategy: 'rank', method: 'reorder', accepted: new Set() },
    )
    expect(plan.partitions).toEqual([])
    expect(plan.skipped).toMatchObject([{ code: 'hasLeader', leader: null }])
    expect(plan.skipped[0]?.reason).toContain('no address on this listener')
  })

  it('is down, and its partition offline, once the controller has fenced it', async () => {
    const simulator = await simulated({}, { notOnListener: true })
    await simulator.apply({ brokerDown: { broker: 3, kill: true } })
    const cluster = await connectTo([simulator])
    const status = await readStatus(cluster, 5_000)
    expect(status.reachability.notOnListener).toEqual([])
    // Its session is over, but the controllers' log shows it as a follower for some seconds more.
    await expect.poll(() => statesOf(cluster)).toContainEqual([3, 'down'])
  })
})

describe('a broker that is cut off from the controllers', () => {
  const quorum = { voters: [100], requestTimeoutMs: 60_000 }

  it('is fenced and answers, whichever broker is asked first, and does not lose the quorum for others', async () => {
    const simulator = await simulated({ quorum })
    await simulator.apply({ brokerCutOff: 1 })
    const port = simulator.ports.get(1) ?? 0
    const alone = { ...simulator, bootstrapServers: `127.0.0.1:${port}` }
    for (const of of [simulator, alone]) {
      const cluster = await connectTo([of])
      // Its view counts as fresh for the seconds in which a broker may lag behind (read-quorum.ts).
      await expect.poll(() => statesOf(cluster)).toContainEqual([1, 'fenced'])
      const snapshot = await cluster.snapshot(whole)
      expect(snapshot.problems.map(({ code }) => code)).not.toContain('noQuorum')
      expect(snapshot.quorum?.leader).toBe(100)
      expect(snapshot.brokers.find(({ id }) => id === 1)).toMatchObject({ state: 'fenced', error: null })
      // The truth, not its view: it led t-0 when it was cut off.
      expect(snapshot.partitions.map(({ leader }) => leader)).toEqual([2, 2, 3, null])
      expect(reachabilityOf(snapshot)).toEqual({
        unserved: [],
        ledByUnreachable: [],
        notOnListener: [],
        viewIsOld: null,
      })
      await cluster.close()
    }
  })

  it('shows an old view when no other broker can be asked, and that is said', async () => {
    const simulator = await simulated({ quorum })
    for (const broker of [1, 2, 3]) await simulator.apply({ brokerCutOff: broker })
    const cluster = await connectTo([simulator])
    const snapshot = await cluster.snapshot(whole)
    expect(snapshot.problems.map(({ code }) => code)).toContain('noQuorum')
    expect(reachabilityOf(snapshot).viewIsOld).toMatch(/^the metadata may be old: no controller answers/)
  })

  it('is passed over also where brokers are controllers themselves', async () => {
    const simulator = await simulated({ quorum: { ...quorum, voters: [1, 2, 3] } })
    await simulator.apply({ brokerCutOff: { broker: 2, fencedAfterMs: 0 } })
    const cluster = await connectTo([{ ...simulator, bootstrapServers: `127.0.0.1:${simulator.ports.get(2) ?? 0}` }])
    await expect.poll(async () => (await cluster.snapshot(whole)).partitions[1]?.leader).toBe(3)
  })
})

it('a lost quorum is old since the controller was last heard', async () => {
  const simulator = await simulated()
  const cluster = await connectTo([simulator])
  const first = await cluster.snapshot(whole)
  expect(first.controllerHeardAt).toBeInstanceOf(Date)
  await simulator.apply({ controllerDown: true })
  await expect
    .poll(async () => reachabilityOf(await cluster.snapshot(whole)).viewIsOld)
    .toMatch(/^the metadata may be old: no controller was heard since 2/)
})
