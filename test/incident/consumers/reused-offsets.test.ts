import { expect, test } from 'vitest'
import {
  CommitsAtPowerLoss,
  commitsToDate,
  datableTearsIn,
  tearAfterCommit,
} from '../../../src/incident/consumers/reused-offsets.js'
import type { ReplicaLog } from '../../../src/kafka/cluster/replica-log.js'

const EPOCHS = [
  { epoch: 0, startOffset: 0 },
  { epoch: 2, startOffset: 100 },
  { epoch: 5, startOffset: 500 },
]
const POSSIBLE = datableTearsIn({ epochs: EPOCHS, logStartOffset: 0, logEndOffset: 700 } as unknown as ReplicaLog)

test.for([
  ['the records of an epoch are newer than the commit', 520, 500, 450, 500],
  ['that epoch begins with retried records', 520, 503, 450, 500],
  ['two epochs have begun shortly before', 520, 500, 90, 100],
  ['the log has not grown since', 720, 700, 650, 700],
  ['the group has read the whole log', 700, 700, 650, null],
  ['the group had stopped at the truncation', 500, 500, 450, null],
  ['the group has read the new records', 520, 530, 450, null],
  ['a producer is a second ahead', 620, 610, 550, null],
  ['a producer is hours ahead', 620, 300, 280, null],
  ['all timestamps lie in the future', 620, 0, 0, null],
] as const)('a commit shows a truncation only with proof: %s', ([, committed, newer, maybeNewer, expected]) => {
  expect(tearAfterCommit(POSSIBLE, { committed, newer, maybeNewer })).toEqual(expected)
})

/** The dated commits of b-0 as [offset, second], if a-0 lacks the records from offset 10 on. */
function dated(...commits: readonly (readonly [topic: string, offset: number, second: number])[]) {
  const picked = new CommitsAtPowerLoss([{ topic: 'a', partition: 0, offset: 10 }])
  for (const [topic, offset, second] of commits) picked.add({ topic, partition: 0, offset, timestamp: second * 1_000 })
  return commitsToDate(POSSIBLE, picked.in({ topic: 'b', partition: 0 })).map((one) => [
    one.offset,
    one.timestamp / 1_000,
  ])
}

test('a commit keeps its first time, although the consumer runs on', () => {
  expect(dated(['b', 510, 1], ['a', 12, 2], ['b', 510, 30], ['b', 520, 40])).toEqual([[510, 1]])
})

test('only the commits around the power loss count', () => {
  expect(dated(['b', 110, 1], ['b', 490, 500], ['a', 12, 600], ['b', 505, 605])).toEqual([
    [490, 500],
    [505, 605],
  ])
  expect(dated(['b', 490, 500], ['a', 12, 600], ['b', 505, 700])).toEqual([[490, 500]])
  expect(dated(['b', 510, 1], ['a', 10, 2])).toEqual([])
})
