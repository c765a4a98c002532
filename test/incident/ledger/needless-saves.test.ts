import { expect, test } from 'vitest'
import { isHeldInSync, precautionsOf } from '../../../src/incident/ledger/needless-saves.js'
import type { SavedRanges, WatchedPartition } from '../../../src/incident/state/progress.js'
import type { ReplicaLog } from '../../../src/kafka/cluster/replica-log.js'
import type { PartitionState } from '../../../src/kafka/cluster/snapshot.js'
import { notRead, replicaLog } from '../../recovery/scenario-evidence.js'

const STATE: PartitionState = {
  topic: 'orders',
  topicId: 'id',
  partition: 0,
  leader: 1,
  leaderEpoch: 6,
  replicas: [1, 2, 3],
  isr: [1, 2],
  elr: [],
  lastKnownElr: [],
  offlineReplicas: [3],
}
const SAVE: SavedRanges = { folder: '/saved', leaderEpoch: 5, ranges: [{ epoch: 4, from: 10, to: 49 }] }
const NOTHING = { logs: [], held: [], cut: [], givenUp: [], produced: [], producedRecords: 0, unknownLosses: [] }
const WATCHED: WatchedPartition = { topic: 'orders', partition: 0, state: STATE, saved: [SAVE], ...NOTHING }

interface Case {
  readonly save?: Partial<SavedRanges>
  readonly state?: Partial<PartitionState>
  readonly leader?: Partial<ReplicaLog>
  readonly damaged?: WatchedPartition['damaged']
  /** Null: it is not read. */
  readonly follower?: Partial<ReplicaLog> | null
}

function isHeld({ save, state, leader, follower, damaged = [] }: Case): boolean {
  const log = (broker: number, change: Partial<ReplicaLog> = {}) => ({
    ...replicaLog(broker, { logStartOffset: 0, logEndOffset: 60, epochs: [[4, 0]] }),
    highWatermark: 60,
    ...change,
  })
  const replicas = [log(1, leader), follower === null ? notRead(2, 'down') : log(2, follower), notRead(3, 'down')]
  return isHeldInSync(
    { ...SAVE, ...save },
    { ...WATCHED, damaged },
    { state: { ...STATE, ...state }, readAt: new Date(0), replicas },
    2,
  )
}

test('the in-sync replicas prove a precaution needless, although another replica is down', () => {
  expect(precautionsOf(WATCHED)).toEqual([SAVE])
  expect(isHeld({})).toBe(true)
})

test('retention that has passed its first records does not keep a precaution', () => {
  expect(isHeld({ leader: { logStartOffset: 11, epochs: [{ epoch: 4, startOffset: 11 }] } })).toBe(true)
})

const damageAt = (broker: number, offset: number) => [{ broker, ranges: [{ epoch: 4, from: offset, to: offset }] }]

test.each<[string, Case]>([
  ['is on a replica outside the ISR', { damaged: damageAt(3, 9) }],
  ['lies after the saved records', { damaged: damageAt(1, 50) }],
  [
    'has been deleted',
    { damaged: damageAt(1, 9), leader: { logStartOffset: 10, epochs: [{ epoch: 4, startOffset: 10 }] } },
  ],
])('damage does not keep a precaution if it %s', (_, change) => {
  expect(isHeld(change)).toBe(true)
})

test.each<[string, Case]>([
  ['the only replica is damaged before them', { damaged: damageAt(1, 9), state: { replicas: [1], isr: [1] } }],
  ['too few intact copies are left beside a damaged one', { damaged: damageAt(2, 49) }],
  ['an in-sync replica is not read', { follower: null, state: { replicas: [1] } }],
  ['an in-sync replica ends earlier', { follower: { logEndOffset: 49 } }],
  ['a replica has another epoch there', { follower: { epochs: [{ epoch: 5, startOffset: 0 }] } }],
  [
    'all records are below the log start, where no epoch shows their branch',
    { leader: { logStartOffset: 50, epochs: [{ epoch: 4, startOffset: 50 }] } },
  ],
  ['the high watermark is unknown', { leader: { highWatermark: null } }],
  ['the last record is not committed', { leader: { highWatermark: 49 } }],
  ['the ISR is below its minimum', { state: { isr: [1] } }],
  ['the partition has no leader', { state: { leader: null } }],
  ['the topic was created again', { state: { topicId: 'other' } }],
  ['the saved epoch is unknown', { save: { ranges: [{ epoch: null, from: 10, to: 49 }] } }],
  ['the saved epoch may have been used twice', { save: { leaderEpoch: 3 } }],
])('nothing is proven if %s', (_, change) => {
  expect(isHeld(change)).toBe(false)
})

const LAST = [{ epoch: 4, from: 49, to: 49 }]
const LATER = [{ epoch: 4, from: 50, to: 55 }]

test.each<[string, Partial<WatchedPartition>]>([
  ['one of its records was truncated', { cut: LAST, produced: LAST }],
  ['an earlier incident has truncated one', { earlier: { cut: LAST, replayed: [], saved: [] } }],
  ['a replay of the partition is owed', { cut: LATER, saved: [SAVE, { ...SAVE, folder: '/other', ranges: LATER }] }],
  ['a replay has withheld records', { leftWrong: { withheld: 1, overwritten: 0 } }],
  ['one of its records may be of another branch', { ofUnknownBranch: LAST }],
  ['the replicas may differ', { mayDiffer: true }],
])('a salvage is no precaution if %s', (_, change) => {
  expect(precautionsOf({ ...WATCHED, ...change })).toEqual([])
})
