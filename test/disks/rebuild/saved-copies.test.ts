import { expect, test } from 'vitest'
import { EPOCH_JUMP } from '../../../src/disks/rebuild/metadata-folder.js'
import { type SavedCopy, whyCopiesAreKept } from '../../../src/disks/rebuild/saved-copies.js'
import type { PartitionState } from '../../../src/kafka/cluster/snapshot.js'

const copy = (topics: string[], more: Partial<SavedCopy> = {}): SavedCopy => ({
  end: { epoch: 3, offset: 100 },
  epochs: new Map([[3, 1_000]]),
  seenEpoch: 3,
  topics: new Map(topics.map((id) => [id, 'exists'])),
  damage: null,
  ...more,
})

function cluster(topics: string[], leaderEpoch: number, highWatermark = 200, begunAt = 1_000) {
  const history = {
    since: null,
    epochs: new Map([
      [3, begunAt],
      [leaderEpoch + 1, 0],
    ]),
    brokers: new Map(),
    partitions: new Map(),
  }
  return {
    clusterId: 'cluster',
    partitions: topics.map((topicId) => ({ topicId }) as PartitionState),
    quorum: { leader: 1, leaderEpoch, highWatermark, voters: [], observers: new Map() },
    controllers: { uncleanLeaderElection: null, history },
  }
}

const REBUILT = 3 + EPOCH_JUMP
const DAMAGED = { damage: { path: '0.log', of: 'segment' } } as const

test.each([
  ['the rebuilt quorum has every topic', [copy(['a', 'b']), copy(['a'])], cluster(['a', 'b'], REBUILT)],
  [
    'a topic of every copy was deleted after the rebuild',
    [copy(['a', 'b']), copy(['a', 'b'])],
    cluster([], REBUILT + 9),
  ],
  [
    'the rebuild has replaced a damaged log and a rival',
    [copy(['a']), copy(['a'], DAMAGED), copy([])],
    cluster(['a'], REBUILT),
  ],
  ['the rebuild was undone, and the old quorum has all of them', [copy(['a'])], cluster(['a'], 4)],
])('the copies are needless if %s', (_, copies, now) => {
  expect(whyCopiesAreKept(copies, now)).toBeNull()
})

test.each([
  ['the quorum cannot be read', [copy(['a'])], { ...cluster(['a'], REBUILT), quorum: null }],
  ['another rebuild may have taken a shorter copy', [copy(['a', 'b']), copy(['a'])], cluster(['a'], REBUILT)],
  ['a quorum that was not rebuilt lacks a topic', [copy(['a', 'b'])], cluster(['a'], 4)],
  ['it is behind a copy', [copy(['a'])], cluster(['a'], 4, 99)],
  ['it has not reached their epoch', [copy(['a'])], cluster(['a'], 2)],
  ['it has used their epoch again', [copy(['a'])], cluster(['a'], 4, 200, 2_000)],
  ['it may be a new cluster with the same id', [copy([])], cluster([], 4)],
  ['it may lack what lies behind the damage of a copy', [copy(['a'], DAMAGED)], cluster(['a'], 4)],
])('the copies are kept if %s', (_, copies, now) => {
  expect(whyCopiesAreKept(copies, now)).not.toBeNull()
})
