import { describe, expect, it } from 'vitest'
import type { Declaration } from '../../../src/incident/detectors/declarations.js'
import {
  type DirectoryWithRecords,
  directoriesWithRecords,
  needsAllLogsRead,
  partitionsToCheckForEmptiedLeader,
} from '../../../src/incident/detectors/led-to-read.js'
import type { BrokerSeenEmpty } from '../../../src/incident/detectors/seen-empty.js'
import { findEmptiedLeaders } from '../../../src/incident/origin/judge-leaders.js'
import type { PartitionEvidence, ReplicaLog, ReplicaRead } from '../../../src/kafka/cluster/replica-log.js'
import type { BrokerState, PartitionState } from '../../../src/kafka/cluster/snapshot.js'

const brokers = new Map<number, BrokerState>([
  [1, 'up'],
  [2, 'up'],
  [3, 'down'],
])

interface Led {
  readonly leaderEpoch?: number
  readonly isr?: readonly number[]
  /** [epoch, start] of the leader's log; none: it is empty. */
  readonly epochs?: readonly (readonly [number, number])[]
  readonly logDir?: string | null
  readonly leader?: PartitionState['leader']
  readonly unread?: true
  readonly logStartOffset?: number
}

/** Led by 1 while 3 is down. */
function led(
  partition: number,
  { leaderEpoch = 4, isr = [1], epochs = [], logDir = '/d', leader = 1, unread, logStartOffset = 0 }: Led,
): PartitionEvidence {
  const last = epochs.at(-1)
  const log = (broker: number): ReplicaLog => ({
    kind: 'read',
    broker,
    logStartOffset,
    logEndOffset: last === undefined ? 0 : last[1] + 5,
    lastWrittenEpoch: last === undefined ? { kind: 'none' } : { kind: 'epoch', epoch: last[0] },
    epochs: epochs.map(([epoch, startOffset]) => ({ epoch, startOffset })),
    epochCoverage: 'whole',
    highWatermark: 0,
    sizeBytes: null,
    logDir,
  })
  const away = (broker: number): ReplicaRead => ({ kind: 'notRead', broker, cause: 'down', reason: `broker ${broker}` })
  return {
    state: {
      topic: 'p',
      topicId: null,
      partition,
      leader,
      leaderEpoch,
      replicas: [1, 2, 3],
      isr,
      elr: [],
      lastKnownElr: [],
      offlineReplicas: [3],
    },
    replicas: [1, 2, 3].map((id) => (id === 3 || unread === true ? away(id) : log(id))),
    readAt: new Date(0),
  }
}

function found(
  suspects: readonly PartitionEvidence[],
  records: readonly DirectoryWithRecords[] = [],
  seen: readonly BrokerSeenEmpty[] = [],
  nothingWritten = false,
  offline = [led(9, { leader: null, unread: true })],
) {
  const { emptied, unsure } = findEmptiedLeaders({ suspects, records, nothingWritten }, offline, brokers, seen)
  return {
    emptied: emptied.flatMap(({ partitions, cut }) => partitions.map(({ partition }) => [partition, ...cut])),
    unsure: unsure.flatMap(({ partitions, why }) => partitions.map(({ partition }) => `${partition} ${why}`)),
  }
}
const EMPTIED = { emptied: [[0]], unsure: [] }
const CUT = { emptied: [[0, 2]], unsure: [] }
const DOUBT = { emptied: [], unsure: ['0 maybeEmptied'] }
const WELL = { emptied: [], unsure: [] }
const at = (logDir: string | null): DirectoryWithRecords => ({ broker: 1, logDir })

describe('a leader whose log has nothing from before, while a replica is away', () => {
  it('is taken for emptied if another partition is offline and its broker has no record', () => {
    expect(found([led(0, {})])).toEqual(EMPTIED)
    expect(found([led(0, {})], [at('/other')])).toEqual(DOUBT)
    expect(found([led(0, {})], [{ broker: 2, logDir: '/d' }])).toEqual(EMPTIED)
  })

  it('is only in doubt if the cluster looks as in a rolling restart', () => {
    for (const isr of [[1], [1, 2]]) expect(found([led(0, { isr })], [], [], false, [])).toEqual(DOUBT)
  })

  it('is taken for emptied in a blank directory if all others are down, unless their disks were read empty', () => {
    const judged = (readEmpty: readonly number[]) => {
      const holdsNothing = (id: number) => readEmpty.includes(id)
      const reading = { suspects: [led(0, {})], records: [at('/other')], nothingWritten: false, holdsNothing }
      return findEmptiedLeaders(reading, [], new Map(brokers).set(2, 'down'), [])
    }
    expect(judged([]).emptied).toMatchObject([{ whole: [2, 3] }])
    expect(judged([2]).emptied).toMatchObject([{ whole: [3] }])
    expect(judged([2, 3])).toEqual(WELL)
  })

  it('is so with others in sync, too: they have truncated their logs to its own', () => {
    expect(found([led(0, { isr: [1, 2] })])).toEqual(CUT)
    // Stopping all that are in sync costs more than stopping one: records anywhere on its disks are a doubt.
    expect(found([led(0, { isr: [1, 2] })], [at('/other')])).toEqual(DOUBT)
    expect(found([led(0, { isr: [1, 2] })], [{ broker: 2, logDir: '/d' }])).toEqual(CUT)
  })

  it('is no alarm where nothing was ever written that can be seen: a new cluster looks like that', () => {
    expect(found([led(0, { isr: [1, 2] })], [], [], true)).toEqual(DOUBT)
    // Alone it is one: the others are away, and may hold all that there ever was.
    expect(found([led(0, {})], [], [], true)).toEqual(DOUBT)
  })

  it('may be so when it was written to since: a wrong alarm would have those records lost', () => {
    expect(found([led(0, { epochs: [[4, 0]] })])).toEqual(DOUBT)
    expect(found([led(0, { epochs: [[4, 0]] })], [at('/d')])).toEqual(DOUBT)
    const withOlder = (epoch: number) =>
      found([
        led(0, {
          epochs: [
            [epoch, 0],
            [4, 7],
          ],
        }),
      ])
    // By an emptied leader of the same outage, which is gone, or since long ago.
    expect(withOlder(3)).toEqual(DOUBT)
    expect(withOlder(2)).toEqual(DOUBT)
    expect(withOlder(1)).toEqual(WELL)
  })

  it('may never have been written where its directory has records, of its own or copied since', () => {
    expect(found([led(0, {})], [at('/d')])).toEqual(DOUBT)
    // Unknown in which directory those are, or it is itself.
    expect(found([led(0, {})], [at(null)])).toEqual(DOUBT)
    expect(found([led(0, { logDir: null })], [at('/d')])).toEqual(DOUBT)
  })

  it('has lost nothing where retention has deleted from it: it had older records', () => {
    expect(found([led(0, { epochs: [[4, 1]], logStartOffset: 1 })])).toEqual(WELL)
  })

  it('was never written where its partition never lost its leader', () => {
    expect(found([led(0, { leaderEpoch: 1 })])).toEqual(WELL)
  })

  it('is unknown where its log was not read, whether or not its address is known', () => {
    expect(found([led(0, { unread: true })])).toEqual({ emptied: [], unsure: ['0 unread'] })
    expect(found([led(0, { unread: true, leader: 'notOnListener' })])).toEqual({ emptied: [], unsure: ['0 unread'] })
    expect(found([led(0, { unread: true, isr: [1, 2] })])).toEqual(WELL)
  })
})

describe('a sole leader whose first record came late, beside a broker with an emptied directory', () => {
  it.each([
    ['a follower that is still down', 3, 'down', 'was read', false],
    ['a follower that is still down', 3, 'down', 'is unread', true],
    ['a follower that has run since', 3, 'past', 'was read', true],
    ['the leader itself', 1, 'returned', 'was read', true],
  ] as const)('%s (broker %i, %s), while the disk of broker 2 %s, is emptied: %s', (_, broker, phase, disk, is) => {
    const declared: Declaration = {
      broker,
      disks: 'emptied',
      logDir: '/other',
      mounts: [],
      at: new Date(0),
      by: 'operator',
      phase,
      lastLed: null,
    }
    const holdsNothing = (id: number) => id === 2 && disk === 'was read'
    const suspects = [led(0, { leaderEpoch: 5, epochs: [[4, 0]] })]
    const evidence = { suspects, records: [], nothingWritten: false, holdsNothing }
    const { emptied, unsure } = findEmptiedLeaders(evidence, [], new Map(brokers).set(2, 'down'), [], [declared])
    expect([emptied.length, unsure.length]).toEqual(is ? [1, 0] : [0, 1])
  })
})

describe('what is remembered', () => {
  const remembered = (broker: number, more: object = {}): BrokerSeenEmpty => ({
    broker,
    seenAt: new Date(0),
    partitions: [],
    elected: [
      { topic: 'p', topicId: null, partition: 0, leaderEpoch: 3, logDir: '/d', replicas: [1, 2, 3], held: [], ...more },
    ],
  })
  it('of the leader, or of a replica that follows it, stands until the log has older records', () => {
    for (const broker of [1, 2]) {
      const seen = [remembered(broker)]
      expect(found([led(0, { isr: [1, 2], epochs: [[3, 0]] })], [at('/d')], seen)).toEqual(CUT)
      expect(found([led(0, { isr: [1, 2], epochs: [[2, 0]] })], [], seen)).toEqual(WELL)
    }
  })

  it('of the leader decides while its log cannot be read; of a follower it does not', () => {
    const unread = led(0, { isr: [1, 2], unread: true })
    expect(found([unread], [], [remembered(1)])).toEqual(CUT)
    expect(found([unread], [], [remembered(2)])).toEqual({ emptied: [], unsure: ['0 unread'] })
  })

  it('of one of several that are away, as unsure, has the others named for the rescue', () => {
    const evidence = led(0, {})
    const state = { ...evidence.state, replicas: [1, 2, 3], offlineReplicas: [2, 3] }
    const reading = { suspects: [{ ...evidence, state }], records: [], nothingWritten: false }
    const states = new Map(brokers).set(2, 'down')
    const whole = (seen: readonly BrokerSeenEmpty[]) =>
      findEmptiedLeaders(reading, [], states, seen).emptied.map((one) => one.whole)
    expect(whole([])).toEqual([[2, 3]])
    expect(whole([remembered(2, { unsure: true })])).toEqual([[3]])
    expect(whole([remembered(2, { unsure: true }), remembered(3, { unsure: true })])).toEqual([[2, 3]])
  })

  it('of the only replica that is away leaves no one to be rescued', () => {
    expect(found([led(0, {})], [], [remembered(3)])).toEqual(WELL)
  })

  it('of a follower is no proof against a leader that had nothing before it led', () => {
    const seen = [remembered(2, { held: [{ broker: 1, logEndOffset: 0 }] })]
    expect(found([led(0, { isr: [1, 2] })], [], seen)).toEqual(DOUBT)
  })

  it('as unsure stands however many leaderships later, and only records of the first epochs clear a log', () => {
    const seen = [remembered(2, { unsure: true, leaderEpoch: 3 })]
    const later = (epoch: number) => led(0, { isr: [1, 2], leaderEpoch: 9, epochs: [[epoch, 0]] })
    expect(found([later(3)], [], seen)).toEqual(DOUBT)
    expect(found([later(1)], [], seen)).toEqual(WELL)
    expect(found([later(3)])).toEqual(DOUBT)
  })

  it('as unsure is looked at again like any other', () => {
    expect(found([led(0, {})], [at('/d')], [remembered(1, { unsure: true })])).toEqual(DOUBT)
  })
})

describe('which logs are read', () => {
  const { state } = led(0, { isr: [1, 2] })
  it('asks for the log starts of leaders of whatever has a replica away', () => {
    const whole = { ...state, isr: [1, 2, 3], offlineReplicas: [] }
    const young = { ...state, leaderEpoch: 1 }
    expect(
      partitionsToCheckForEmptiedLeader({ partitions: [state, whole, young, { ...state, leader: null }] }, brokers),
    ).toEqual([state])
  })

  it('reads on where a log begins in a late epoch, and where a leader that is alone was not read', () => {
    const isRead = (start: Parameters<typeof needsAllLogsRead>[1], of: PartitionState = state) =>
      needsAllLogsRead(of, start)
    expect(isRead({ offset: 0, epoch: 4 })).toBe(true)
    expect(isRead({ offset: 0, epoch: null })).toBe(true)
    expect(isRead({ offset: 0, epoch: 3 })).toBe(true)
    expect(isRead({ offset: 0, epoch: 3 }, { ...state, leaderEpoch: 600 })).toBe(true)
    expect(isRead({ offset: 0, epoch: 1 })).toBe(false)
    expect(isRead({ offset: 9, epoch: 4 })).toBe(false)
    expect(isRead(undefined)).toBe(false)
    expect(isRead(undefined, { ...state, isr: [1] })).toBe(true)
  })

  it('notes directories with records of partitions that are in no doubt', () => {
    const found = (sizes: readonly number[], inDoubt: readonly string[], reported = true) => {
      const replicas = sizes.map((sizeBytes, partition) => ({ topic: 'p', partition, sizeBytes, isFuture: false }))
      const logDirs = [{ path: '/d', replicas }]
      const doubts = new Map(inDoubt.map((name) => [name, state]))
      return directoriesWithRecords(
        [{ broker: 1, logDirs: reported ? logDirs : null }],
        { partitions: [state] },
        doubts,
      )
    }
    expect(found([0, 9], [])).toEqual([at('/d')])
    expect(found([9, 0], ['p-0'])).toEqual([])
    // Not reported: in sync with a leader, it has what that one has.
    expect(found([], [], false)).toEqual([at(null)])
    expect(found([], ['p-0'], false)).toEqual([])
  })
})
