import { expect, test } from 'vitest'
import { truncationAfterCommit } from '../../../src/incident/consumers/reused-offsets.js'
import type { ReplicaLog } from '../../../src/kafka/cluster/replica-log.js'

const EPOCHS = [
  { epoch: 0, startOffset: 0 },
  { epoch: 2, startOffset: 100 },
  { epoch: 5, startOffset: 500 },
]

test.for([
  ['the records of an epoch are newer than the commit', 520, 500, 450, { offset: 500, leaderEpoch: 4 }],
  ['that epoch begins with retried records', 520, 503, 450, { offset: 500, leaderEpoch: 4 }],
  ['two epochs have begun shortly before', 520, 500, 90, { offset: 100, leaderEpoch: 1 }],
  ['the group had stopped at the truncation', 500, 500, 450, null],
  ['the group has read the new records', 520, 530, 450, null],
  ['a producer is a second ahead', 620, 610, 550, null],
  ['a producer is hours ahead', 620, 300, 280, null],
  ['all timestamps lie in the future', 620, 0, 0, null],
] as const)('a commit shows a truncation only with proof: %s', ([, committed, newer, maybeNewer, expected]) => {
  const log = { epochs: EPOCHS, logStartOffset: 0 } as unknown as ReplicaLog
  expect(truncationAfterCommit(log, { committed, newer, maybeNewer })).toEqual(expected)
})
