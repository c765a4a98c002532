import { describe, expect, it } from 'vitest'
import type { Watch } from '../../../src/recovery/watch/watch.js'
import { watchedUntil } from '../../console/steps-on.js'
import { inGroups, planOfAll, shownLogsOf } from './outage-of.js'
import { held, settled, WatchedNight } from './watched-night.js'

/** 9 is down; a-0 can be elected, a-1 waits for 9, which led last; Kafka would elect the empty log of b-0 on 4; c-0 has a leader. */
function night() {
  return new WatchedNight({ 1: 'up', 2: 'up', 4: 'up', 9: 'down' })
    .add('a', 0, { 1: 100, 2: 90 })
    .add('a', 1, { 1: 100, 9: 120 }, { elr: [9], lastKnownElr: [9] })
    .add('b', 0, { 2: 50, 4: 0 }, { isr: [4] })
    .add('c', 0, { 1: 10, 2: 10 }, { leader: 2, isr: [1, 2] })
}

async function watched(cluster: WatchedNight): Promise<Watch> {
  const live = cluster.watch()
  cluster.show()
  await watchedUntil(live)
  await settled()
  return live
}

describe('a watcher', () => {
  it('shows what is offline at once, and decides when the logs are there', async () => {
    const cluster = night()
    const { promise, release } = held()
    cluster.hold = promise
    const live = cluster.watch()
    expect(live.current().outage).toBeNull()
    cluster.show()
    await settled()
    expect(inGroups(live.current().outage!)).toEqual({ reading: ['a-0', 'a-1', 'b-0'] })
    expect(live.current().outage?.isReading).toBe(true)
    release()
    await settled()
    expect(inGroups(live.current().outage!)).toEqual({ ready: ['a-0'], waiting: ['a-1'], held: ['b-0'] })
    expect(live.current().outage?.isReading).toBe(false)
    expect(planOfAll(live.current().outage!).partitions.map(({ designatedLeader }) => designatedLeader)).toEqual([1, 1])
    await live.stop()
  })

  it('publishes nothing, and reads no log, when a snapshot shows nothing new', async () => {
    const cluster = night()
    const live = await watched(cluster)
    const before = live.current().outage
    let told = 0
    live.subscribe(() => (told += 1))
    for (let i = 0; i < 5; i += 1) {
      cluster.show()
      await settled()
    }
    expect(live.current().outage).toBe(before)
    expect([told, cluster.logReads.length]).toEqual([0, 1])
    await live.stop()
  })

  it.each([
    ['leader epoch', { leaderEpoch: 5 }],
    ['ISR', { isr: [2] }],
    ['ELR', { elr: [2] }],
    ['last known ELR', { lastKnownElr: [2] }],
    ['offline replicas', { offlineReplicas: [2] }],
    ['assignment', { replicas: [2, 1] }],
  ])('reads the logs again of a partition whose %s changed, and of no other', async (_, state) => {
    const cluster = night()
    const live = await watched(cluster)
    cluster.alter('a-0', state).show()
    await settled()
    expect(cluster.logReads.slice(1)).toEqual([['a-0']])
    expect(live.current().outage?.partitions[0]?.state).toMatchObject(state)
    expect(shownLogsOf(live.current().outage!)[0]?.state).toMatchObject(state)
    await live.stop()
  })

  it('reads again what is on a broker that came or went, and tells of it', async () => {
    const cluster = night()
    const live = await watched(cluster)
    cluster.brokers.set(9, 'up')
    cluster.show(true)
    await settled()
    expect(cluster.logReads[1]).toEqual(['a-1'])
    expect(live.current().notices).toContainEqual({
      at: expect.any(Date),
      kind: 'broker',
      broker: 9,
      from: 'down',
      to: 'up',
    })
    await live.stop()
  })

  it('drops a partition that got a leader at once, also while logs are being read, and says whose', async () => {
    const cluster = night()
    const live = await watched(cluster)
    const { promise, release } = held()
    cluster.hold = promise
    cluster.alter('b-0', { leaderEpoch: 9 }).show()
    await settled()
    const end = live.electing([{ topic: 'a', partition: 1 }])
    cluster.alter('a-0', { leader: 2 }).alter('a-1', { leader: 1 }).alter('b-0', { leader: 2 }).show()
    await settled()
    expect(live.current().outage?.partitions).toEqual([])
    expect(live.current().notices.filter(({ kind }) => kind === 'leadersCameBack')).toMatchObject([
      {
        leader: 2,
        byItself: true,
        partitions: [
          { topic: 'a', partition: 0 },
          { topic: 'b', partition: 0 },
        ],
      },
      { leader: 1, byItself: false, partitions: [{ topic: 'a', partition: 1 }] },
    ])
    end()
    release()
    await settled()
    expect(live.current().outage?.partitions).toEqual([])
    await live.stop()
  })

  it('raises no alarm about partitions that this program is electing, and raises it after', async () => {
    const cluster = night().alter('b-0', { isr: [], elr: [], lastKnownElr: [] })
    const live = await watched(cluster)
    expect(live.current().outage?.alarms).toEqual([])
    const end = live.electing([{ topic: 'b', partition: 0 }])
    // As it shows in the middle of an election: the emptied broker 4 has a role.
    cluster.alter('b-0', { isr: [4] }).show()
    await settled()
    expect(live.current().outage?.partitions.find(({ topic }) => topic === 'b')?.state.isr).toEqual([4])
    expect(live.current().outage?.alarms).toEqual([])
    expect(live.current().notices.filter(({ kind }) => kind === 'alarmRaised')).toEqual([])
    end()
    await settled()
    expect(live.current().outage?.alarms).toMatchObject([{ code: 'emptyLogMayLead', broker: 4 }])
    await live.stop()
  })

  it('never has two log reads under way; what changes meanwhile is read after', async () => {
    const cluster = night()
    const live = await watched(cluster)
    const { promise, release } = held()
    cluster.hold = promise
    cluster.alter('a-0', { leaderEpoch: 5 }).show()
    await settled()
    cluster.alter('a-0', { leaderEpoch: 6 }).add('a', 2, { 1: 5, 2: 5 }).show()
    await settled()
    expect(inGroups(live.current().outage!).reading).toEqual(['a-2'])
    release()
    await settled()
    expect(cluster.logReads.slice(1)).toEqual([['a-0'], ['a-0', 'a-2']])
    expect(cluster.mostReadsUnderWay).toBe(1)
    expect(inGroups(live.current().outage!).reading).toBeUndefined()
    expect(shownLogsOf(live.current().outage!)[0]?.state.leaderEpoch).toBe(6)
    await live.stop()
  })

  it('knows since when each has been offline: before the first read, or since it was seen so', async () => {
    const cluster = night()
    const live = await watched(cluster)
    const opened = cluster.clock.now()
    cluster.alter('c-0', { leader: null }).show()
    await settled()
    expect(live.current().outage?.partitions.map(({ topic, since }) => [topic, since])).toEqual([
      ['a', { kind: 'before', at: opened }],
      ['a', { kind: 'before', at: opened }],
      ['b', { kind: 'before', at: opened }],
      ['c', { kind: 'at', at: cluster.clock.now() }],
    ])
    expect(live.current().notices.at(-1)).toMatchObject({
      kind: 'wentOffline',
      partitions: [{ topic: 'c', partition: 0 }],
    })
    await live.stop()
  })

  it('reads all logs again with a full read, not too often, and is not changed by finding them as they were', async () => {
    const cluster = night()
    const live = await watched(cluster)
    const before = live.current().outage!
    cluster.show(true)
    await settled()
    expect(cluster.logReads.length).toBe(1)
    cluster.clock.pass(30_000)
    cluster.show(true)
    await settled()
    const now = live.current().outage!
    expect(cluster.logReads[1]).toEqual(['a-0', 'a-1', 'b-0'])
    expect(now.partitions).toBe(before.partitions)
    expect(now.assessment?.reading.logs.get('a-0')).toBe(before.assessment?.reading.logs.get('a-0'))
    await live.stop()
  })

  it('finds what changed in a log by itself', async () => {
    const cluster = night()
    const live = await watched(cluster)
    cluster.alter('a-0', {}, { 1: 100, 2: 140 })
    cluster.clock.pass(30_000)
    cluster.show(true)
    await settled()
    expect(planOfAll(live.current().outage!).partitions[0]?.designatedLeader).toBe(2)
    await live.stop()
  })

  it('says what could not be read, and asks again only after the next look at the cluster', async () => {
    const cluster = night()
    cluster.failLogs = 'out of order'
    const live = cluster.watch()
    cluster.show()
    await settled()
    expect(live.current().outage?.problems).toEqual(['replica logs: out of order'])
    expect(live.current().steps).toMatchObject({ isCurrent: false, problem: 'out of order' })
    // The schedule has asked once, and so has the assessment.
    expect(cluster.logReads.length).toBe(2)
    cluster.failLogs = null
    cluster.failCapabilities = 'not allowed'
    cluster.show()
    await settled()
    expect(live.current().outage?.problems).toEqual([])
    expect(shownLogsOf(live.current().outage!)).not.toContain(undefined)
    await live.stop()
  })

  it('says that it does not know how elections are made, and asks again', async () => {
    const cluster = night()
    cluster.failCapabilities = 'not allowed'
    const live = cluster.watch()
    cluster.show()
    await settled()
    expect(live.current().outage).toMatchObject({
      problems: ['what the brokers offer: not allowed'],
    })
    cluster.failCapabilities = null
    cluster.show()
    await settled()
    expect(live.current().outage?.problems).toEqual([])
    expect(cluster.logReads.length).toBe(1)
    await live.stop()
  })

  it('says that the method asked for by name is not offered', async () => {
    const cluster = night()
    const live = cluster.watch({ method: 'designated' })
    cluster.show()
    await settled()
    expect(live.current().steps).toMatchObject({ assessment: null, problem: expect.stringContaining('designated') })
    await live.stop()
  })

  it('raises an alarm for a broker that would wipe others, and ends it with its cause', async () => {
    const cluster = night()
    const live = await watched(cluster)
    // 4 is alive with an empty log of b-0 and in its ISR.
    expect(live.current().outage?.alarms).toMatchObject([{ code: 'emptyLogMayLead', broker: 4 }])
    expect(live.current().outage?.alarms[0]?.text).toContain('Stopping it takes no other partition offline')
    cluster.alter('c-0', { leader: 4, isr: [4] }).show(true)
    await settled()
    expect(live.current().outage?.alarms[0]?.text).toContain('Stopping it takes 1 more partition offline')
    cluster.alter('b-0', { isr: [] }).show()
    await settled()
    expect(live.current().outage?.alarms).toEqual([])
    expect(live.current().notices.map(({ kind }) => kind)).toEqual(['alarmRaised', 'alarmEnded'])
    await live.stop()
  })

  it('plans a partition again once its reassignment has ended', async () => {
    const cluster = night().add('d', 0, { 1: 10, 2: 100 }, { isr: [] })
    cluster.alter('d-0', {}, { 1: 10, 2: 100 })
    cluster.reassigning.add('d-0')
    const live = await watched(cluster)
    const planned = () => planOfAll(live.current().outage!).partitions.find(({ topic }) => topic === 'd')
    expect(planned()?.warnings.map(({ code }) => code)).toContain('reassigning')
    cluster.reassigning.clear()
    await live.readNow()
    expect(planned()?.warnings.map(({ code }) => code)).not.toContain('reassigning')
    await live.stop()
  })

  it('tells of log directories that fail and return, and of reads that fail and work again', async () => {
    const cluster = night()
    const dir = (state: 'online' | 'offline') => ({
      broker: 2,
      path: '/data/a',
      state,
      cordoned: false,
      error: null,
      totalBytes: null,
      usableBytes: null,
      replicas: null,
      replicaCount: null,
    })
    cluster.logDirs = [dir('online')]
    const live = await watched(cluster)
    cluster.logDirs = [dir('offline')]
    cluster.show()
    await settled()
    cluster.logDirs = []
    cluster.show()
    await settled()
    cluster.failToRead('no broker could be reached')
    await settled()
    cluster.logDirs = [dir('online')]
    cluster.show()
    await settled()
    expect(live.current().notices.map((notice) => (notice.kind === 'logDir' ? notice.now : notice.kind))).toEqual([
      'alarmRaised',
      'failed',
      'readFailed',
      'readWorksAgain',
      'returned',
    ])
    await live.stop()
  })

  it('takes a topic that was made anew for another one', async () => {
    const cluster = night()
    const live = await watched(cluster)
    const { promise, release } = held()
    cluster.hold = promise
    cluster.alter('a-0', { topicId: 'another' }).show()
    await settled()
    expect(live.current().outage?.partitions[0]?.since.kind).toBe('at')
    expect(shownLogsOf(live.current().outage!)[0]).toBeUndefined()
    release()
    await settled()
    expect(inGroups(live.current().outage!).ready).toContain('a-0')
    await live.stop()
  })

  it('reads everything when told to, also while a log read is under way that began before', async () => {
    const cluster = night()
    const live = await watched(cluster)
    const { promise, release } = held()
    cluster.hold = promise
    cluster.alter('a-0', { leaderEpoch: 5 }).show()
    await settled()
    let done = false
    const read = live.readNow().then(() => {
      done = true
    })
    await settled()
    expect(done).toBe(false)
    release()
    await read
    expect(cluster.logReads.slice(1)).toEqual([['a-0'], ['a-0', 'a-1', 'b-0']])
    await live.stop()
  })

  it('is silent after stop, also about a read that was under way', async () => {
    const cluster = night()
    const { promise, release } = held()
    cluster.hold = promise
    const live = cluster.watch()
    cluster.show()
    await settled()
    const before = live.current().outage
    let told = 0
    live.subscribe(() => (told += 1))
    await live.stop()
    release()
    cluster.alter('a-0', { leader: 1 }).show()
    await settled()
    expect([told, live.current().outage]).toEqual([0, before])
  })
})
