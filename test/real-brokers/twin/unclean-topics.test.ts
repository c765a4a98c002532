import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { startCluster, type TestCluster } from '../harness/cluster.js'
import { until } from '../harness/until.js'
import type { TwinTopic } from './twin.js'
import { Twins } from './twins.js'

// Twin tests (see twins.ts): topics with unclean.leader.election.enable, whose last leader is down while another replica is up.

const UNCLEAN = 'unclean.leader.election.enable'
const ORDER = [[3, 1, 2]]

let kafka: TestCluster
let twins: Twins | null = null
beforeAll(async () => {
  kafka = await startCluster({ version: '4.4.0' })
})
afterEach(async () => {
  await twins?.dispose()
  twins = null
})
afterAll(async () => {
  await kafka?.dispose()
})

/** Broker 1 alone has everything (15), and is killed or stopped; 2 (13) is up, 3 (10) is down. No topic has a leader. */
async function lastLeaderDown(how: 'kill' | 'stop', topics: readonly TwinTopic[]): Promise<Twins> {
  const both = await Twins.open(kafka, topics)
  twins = both
  await both.write(10)
  await both.kill(3)
  await both.write(3)
  await both.kill(2)
  await both.write(2)
  if (how === 'kill') await both.kill(1)
  else await both.stop(1)
  await both.start(2)
  return both
}

const log = (end: number) => expect.stringMatching(new RegExp(`^0 to ${end}, `))

describe('unclean elections allowed while the last leader is down', () => {
  it('after a kill its start makes the other one leader: its records are cut; switched off before, nothing is lost', async () => {
    const both = await lastLeaderDown('kill', [
      { name: 'on', assignment: ORDER },
      { name: 'on-min-2', assignment: ORDER, config: { 'min.insync.replicas': '2' } },
      { name: 'off-again', assignment: ORDER },
      { name: 'never-on', assignment: ORDER },
    ])
    for (const topic of ['on', 'on-min-2', 'off-again']) await both.configure(topic, UNCLEAN, 'true')
    const waiting = await both.same()
    for (const topic of ['on', 'on-min-2', 'off-again', 'never-on']) {
      expect(waiting.partitions[`${topic}-0`]).toMatchObject({ leader: null, lastKnownElr: [1], logs: { 2: log(13) } })
    }
    await both.configure('off-again', UNCLEAN, 'false')
    await both.start(1)
    const { partitions } = await both.same()
    expect(partitions['on-0']).toMatchObject({ leader: 2, logs: { 1: log(13), 2: log(13) } })
    expect(partitions['on-min-2-0']).toMatchObject({ leader: 2, logs: { 1: log(13), 2: log(13) } })
    expect(partitions['off-again-0']).toMatchObject({ leader: 1, logs: { 1: log(15), 2: log(15) } })
    expect(partitions['never-on-0']).toMatchObject({ leader: 1, logs: { 1: log(15), 2: log(15) } })
  })

  it('after a SIGTERM its start makes it leader again, and nothing is lost', async () => {
    const both = await lastLeaderDown('stop', [{ name: 'stopped', assignment: ORDER }])
    await both.configure('stopped', UNCLEAN, 'true')
    await both.same()
    await both.start(1)
    expect(await both.sameOf('stopped')).toMatchObject({ leader: 1, logs: { 1: log(15), 2: log(15) } })
  })

  it('the start of any other broker elects, too, also where the default of all brokers allows it', async () => {
    const both = await lastLeaderDown('kill', [
      { name: 'has-3', assignment: ORDER },
      { name: 'without-3', assignment: [[1, 2]] },
    ])
    await both.configure(null, UNCLEAN, 'true')
    await both.same()
    await both.start(3)
    const { partitions } = await both.same()
    expect(partitions['has-3-0']).toMatchObject({ leader: 3, logs: { 2: log(10), 3: log(10) } })
    expect(partitions['without-3-0']).toMatchObject({ leader: 2, logs: { 2: log(13) } })
    await both.configure(null, UNCLEAN, null)
  })
})

describe('unclean.leader.election.interval.ms', () => {
  const INTERVAL_MS = 5_000
  let timed: TestCluster
  beforeAll(async () => {
    await kafka.dispose()
    timed = await startCluster({
      version: '4.4.0',
      config: { 'unclean.leader.election.interval.ms': `${INTERVAL_MS}` },
    })
  })
  afterAll(async () => {
    await timed?.dispose()
  })

  it('the timer alone elects the other one; a topic that does not allow it waits for its last leader', async () => {
    const both = await Twins.open(
      timed,
      [
        { name: 'timed', assignment: [[1, 2]] },
        { name: 'waits', assignment: [[1, 2]] },
      ],
      { uncleanElectionIntervalMs: INTERVAL_MS },
    )
    twins = both
    await both.write(10)
    await both.kill(2)
    await both.write(3)
    await both.kill(1)
    await both.start(2)
    await both.same()
    await both.configure('timed', UNCLEAN, 'true')
    for (const twin of [both.real, both.simulated]) {
      await until(`${twin.name}: timed-0 to get a leader`, async () => {
        const { partitions } = await both.observed(twin)
        const seen = partitions['timed-0']?.leader
        return seen == null ? { seen } : { done: undefined }
      })
    }
    const { partitions } = await both.same()
    expect(partitions['timed-0']).toMatchObject({ leader: 2, logs: { 2: log(10) } })
    expect(partitions['waits-0']).toMatchObject({ leader: null, lastKnownElr: [1] })
    await both.start(1)
    expect(await both.sameOf('waits')).toMatchObject({ leader: 1, logs: { 1: log(13), 2: log(13) } })
    expect(await both.sameOf('timed')).toMatchObject({ leader: 2, logs: { 1: log(10), 2: log(10) } })
  })
})
