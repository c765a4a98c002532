import { inspect } from 'node:util'
import { describe, expect, test } from 'vitest'
import { isUnelectableUntilCaughtUp } from '../../../../../src/incident/detectors/replaced-disks.js'
import type { ReplicaHistory } from '../../../../../src/kafka/cluster/controllers/facts.js'
import type { MetadataImage } from '../../../../../src/kafka/cluster/controllers/replay/image.js'
import {
  decodeMetadataRecord,
  encodeMetadataRecord,
  metadataRecord,
  UnknownRecordError,
} from '../../../../../src/kafka/protocol/metadata-log/record-frame.js'
import type { MetadataRecord, RecordInput } from '../../../../../src/kafka/protocol/metadata-log/record-schemas.js'
import { replayMetadata } from './replay-whole.js'

const id = (name: string): string => Buffer.alloc(16, name).toString('base64url')
const [A, B, C, D, OTHER, TOPIC] = [id('a'), id('b'), id('c'), id('d'), id('o'), id('t')]
const UNASSIGNED = 'AAAAAAAAAAAAAAAAAAAAAQ'
let incarnations = 0

function start(logDirs: string[], brokerId = 1, fenced = true): MetadataRecord {
  const incarnationId = id(`${incarnations++}.`)
  const rest = { endPoints: [], features: [], rack: null }
  return metadataRecord('RegisterBroker', { brokerId, incarnationId, brokerEpoch: 7n, fenced, logDirs, ...rest })
}
const broker = (fields: { fenced?: number; logDirs?: string[] }): MetadataRecord =>
  metadataRecord('BrokerRegistrationChange', { brokerId: 1, brokerEpoch: 7n, ...fields })
const change = (fields: Partial<RecordInput<'PartitionChange'>>): MetadataRecord =>
  metadataRecord('PartitionChange', { topicId: TOPIC, partitionId: 0, ...fields })
const reports = (directory: string): MetadataRecord => change({ directories: [directory, OTHER, OTHER] })
const config = (name: string, value: string | null, resourceType = 2, resourceName = 't'): MetadataRecord =>
  metadataRecord('Config', { resourceType, resourceName, name, value })
const FENCED = broker({ fenced: 1 })
const UNFENCED = broker({ fenced: -1 })
const OFFLINE = change({ leader: -1, isr: [], eligibleLeaderReplicas: [1], lastKnownElr: [1] })

/** Broker 1 leads t-0 alone in epoch 4, from directory A of its two. Record n of the log is written at second n. */
function imageAfter(log: MetadataRecord[], first = start([A, B], 1, false), held = A): MetadataImage {
  const assignment = {
    replicas: [1, 2, 3],
    directories: [held, OTHER, OTHER],
    removingReplicas: [],
    addingReplicas: [],
  }
  const leadership = { leader: 1, isr: [1], leaderEpoch: 4, partitionEpoch: 9 }
  const records = [
    first,
    start([OTHER], 2, false),
    metadataRecord('Topic', { name: 't', topicId: TOPIC }),
    metadataRecord('Partition', { topicId: TOPIC, partitionId: 0, ...assignment, ...leadership }),
  ]
  return replayMetadata({ snapshot: { at: 0, records }, log: log.map((record, n) => ({ at: (n + 1) * 1000, record })) })
}
const emptiedIn = ({ history }: MetadataImage): ReplicaHistory['emptied'] =>
  history.partitions.get('t-0')!.replicas[0]!.emptied
const since = (second: number, leaderEpoch = 5) => ({ at: new Date(second * 1000), leaderEpoch })
const minutePasses = Array.from({ length: 61 }, () => config('retention.ms', '1'))

describe('emptied', () => {
  test.each<[string, MetadataRecord[], ReplicaHistory['emptied']]>([
    ['a restart', [start([A, B])], null],
    ['a failed directory', [broker({ logDirs: [B] })], null],
    ['a start with the directory still failed', [broker({ logDirs: [B] }), start([B]), UNFENCED], null],
    ['a repaired directory', [broker({ logDirs: [B] }), start([B]), start([A, B])], null],
    ['a move', [reports(B)], null],
    ['a move whose source fails before the report', [broker({ logDirs: [B] }), reports(B)], null],
    ['a move to an added directory', [start([A, B, C]), reports(C)], null],
    ['a move, and then its source replaced', [reports(B), start([C, B])], null],
    ['the other disk replaced', [start([A, C])], null],
    ['one of two disks replaced, the other failed', [start([C])], null],
    ['a replaced disk, not reported', [start([C, B])], { ...since(2), unreported: true }],
    ['that, and a restart before the report', [start([C, B]), start([C, B])], { ...since(2), unreported: true }],
    ['a replaced disk, reported', [start([C, B]), UNFENCED, reports(C), ...minutePasses], since(2)],
    ['a disk replaced after a start without it', [start([B]), start([C, B]), reports(C)], since(3)],
    ['a report of the new disk before the registration', [reports(C), start([C, B])], since(3)],
    ['a report of a kept disk before the registration', [FENCED, reports(B), start([B])], since(4)],
    ['a report before the registration, of a move by hand', [FENCED, reports(B), start([A, B])], null],
    ['a move while fenced, and its source removed later', [FENCED, reports(B), UNFENCED, start([B])], null],
    ['a move by hand, and its source removed before it served', [start([A, B]), reports(B), start([B])], null],
    ['a report of the new disk, and a start with the old', [reports(C), start([A, B])], null],
    [
      'the old disk back, reported before the registration',
      [start([C, B]), reports(C), reports(A), start([A, B])],
      null,
    ],
    ['a directory taken out of log.dirs', [start([B]), reports(B)], since(2)],
    ['a failed directory beside an added one', [start([C, B]), UNFENCED, ...minutePasses], null],
    ['a long recovery before the report', [start([C, B]), ...minutePasses], { ...since(2), unreported: true }],
    ['the old disk back before the report', [start([C, B]), start([A, B])], null],
    ['the old disk back after the report', [start([C, B]), reports(C), start([A, B])], null],
    ['that, beside an added disk', [start([C, B]), reports(C), start([A, B, D])], null],
    ['that, reported too', [start([C, B]), reports(C), start([A, B]), reports(A)], null],
    [
      'the first of two new disks back',
      [start([C, B]), reports(C), start([D, B]), reports(D), start([C, B]), reports(C)],
      since(2),
    ],
    ['an emptied replica that moves', [start([C, B]), reports(C), reports(B)], since(2)],
    ['an emptied replica that leads', [start([C, B]), reports(C), change({ leader: 1, isr: [1, 2] })], since(2)],
    ['in the ISR under another leader', [start([C, B]), reports(C), change({ leader: 2, isr: [2, 1] }), OFFLINE], null],
    ['in that ISR before the report', [start([C, B]), change({ leader: 2, isr: [2, 1] }), OFFLINE, reports(C)], null],
    ['all in sync under it', [start([C, B]), reports(C), change({ leader: 1, isr: [1, 2, 3] }), OFFLINE], null],
    [
      'an unregistered id that returns with new disks',
      [metadataRecord('UnregisterBroker', { brokerId: 1, brokerEpoch: 7n }), start([C, D]), reports(D)],
      since(3),
    ],
  ])('%s', (_case, log, expected) => {
    expect(emptiedIn(imageAfter([OFFLINE, ...log]))).toEqual(expected)
  })

  test("a killed broker's report of a kept disk counts beside one of the new disk, and an older move does not", () => {
    const lists = { replicas: [1], isr: [1], removingReplicas: [], addingReplicas: [], directories: [A] }
    const other = metadataRecord('Partition', {
      topicId: TOPIC,
      partitionId: 1,
      leader: 1,
      leaderEpoch: 0,
      partitionEpoch: 0,
      ...lists,
    })
    const restart = [change({ partitionId: 1, directories: [C] }), OFFLINE, start([C, B])]
    expect(emptiedIn(imageAfter([other, reports(B), ...restart]))).toEqual(since(5, 4))
    expect(emptiedIn(imageAfter([reports(B), other, ...restart]))).toBeNull()
  })

  test('the first report of a directory is no replacement', () => {
    expect(emptiedIn(imageAfter([start([C, B]), reports(C)], undefined, UNASSIGNED))).toBeNull()
  })

  test('a snapshot alone cannot tell a replaced directory from a failed one', () => {
    expect(emptiedIn(imageAfter([], start([C, B])))).toBeNull()
    expect(emptiedIn(imageAfter([reports(C)], start([C, B])))).toEqual({ at: null, leaderEpoch: 4 })
    expect(emptiedIn(imageAfter([reports(B)], start([B], 1, false)))).toBeNull()
  })

  test('a directory that had failed before the snapshot is not new when it returns', () => {
    const image = imageAfter([start([A, B])], start([B], 1, false))
    expect(emptiedIn(image)).toBeNull()
    expect(image.history.brokers.get(1)?.replaced).toEqual([])
  })
})

test('the history names the last leader, when it left the ISR, and the replaced directory', () => {
  const { history, partitions } = imageAfter([
    OFFLINE,
    start([C, B]),
    reports(C),
    metadataRecord('ClearElr', { topicName: '' }),
  ])
  expect(partitions).toMatchObject([
    { leader: null, leaderEpoch: 5, elr: [], lastKnownElr: [], offlineReplicas: [1, 3] },
  ])
  expect(history.partitions.get('t-0')).toMatchObject({
    lastLeader: { broker: 1, leaderEpoch: 4 },
    replicas: [{ directory: C, leftIsrAt: new Date(1000) }, { directory: OTHER, leftIsrAt: null }, { broker: 3 }],
  })
  const at = new Date(2000)
  expect(history.brokers.get(1)).toEqual({
    epoch: 7,
    registeredAt: at,
    directories: [C, B],
    replaced: [{ directory: A, at }],
  })
})

test('a metadata transaction counts once it ends, and never if it is aborted', () => {
  const begun = [metadataRecord('BeginTransaction', {}), OFFLINE]
  const [end, abort] = [metadataRecord('EndTransaction', {}), metadataRecord('AbortTransaction', {})]
  const leaders = [begun, [...begun, abort, end], [...begun, end]].map((log) => imageAfter(log).partitions[0]?.leader)
  expect(leaders).toEqual([1, 1, null])
})

test("a topic's setting overrides the cluster's, and no other setting is kept", () => {
  const shared = [config('min.insync.replicas', '2', 4, ''), config('ssl.key.password', 'canary', 4, '1')]
  const own = [config('min.insync.replicas', '3'), config('unclean.leader.election.enable', 'TRUE')]
  expect(imageAfter([...shared, ...own]).topicConfigs.get('t')).toMatchObject({
    minInsyncReplicas: 3,
    uncleanLeaderElection: true,
  })
  const image = imageAfter([...shared, own[0]!, config('min.insync.replicas', null)])
  expect(image.topicConfigs.get('t')).toMatchObject({
    minInsyncReplicas: 2,
    uncleanLeaderElection: null,
    cleanupPolicy: null,
  })
  expect(inspect(image, { depth: null })).not.toContain('canary')
})

test('an unknown version or type is refused, unless the type is one that is skipped', () => {
  const value = encodeMetadataRecord(OFFLINE)
  expect(decodeMetadataRecord(value)).toEqual(OFFLINE)
  const framed =
    (...frame: number[]) =>
    () =>
      decodeMetadataRecord(Buffer.concat([Buffer.from(frame), value.subarray(3)]))
  expect(framed(1, 5, 3)).toThrow('a PartitionChangeRecord of version 3')
  expect(framed(1, 99, 0)).toThrow(UnknownRecordError)
  expect(framed(2, 5, 2)).toThrow(UnknownRecordError)
  expect(framed(1, 11, 9)()).toBeNull()
})

test.each([
  ['false', true],
  ['true', false],
  [null, false],
])('with unclean election set to %s, whether an emptied follower has to catch up first is %s', (value, expected) => {
  const log = [config('unclean.leader.election.enable', value), change({ leader: 2, isr: [2] }), start([C, B])]
  const { partitions, history, topicConfigs } = imageAfter(log)
  const controllers = { uncleanLeaderElection: null, history }
  expect(isUnelectableUntilCaughtUp(1, partitions[0]!, { controllers, topicConfigs })).toBe(expected)
})
