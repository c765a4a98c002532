import { expect, test } from 'vitest'
import { NO_PROGRESS } from '../../src/incident/record.js'
import { withReplay } from '../../src/incident/replays.js'
import { watchedPartition } from './sample-progress.js'

const FIRST = [{ from: 0, to: 69, epoch: 1 }]
const SECOND = [{ from: 70, to: 169, epoch: 2 }]

function incidentWith(cut: typeof FIRST, producedRecords: number) {
  const saved = [{ folder: '/salvage', leaderEpoch: 2, ranges: cut }]
  const produced = producedRecords === 0 ? [] : cut
  return { ...NO_PROGRESS, partitions: [watchedPartition('t', { cut, saved, produced, producedRecords })] }
}

test.each([
  ['was replayed before', 70, 170, [100, 70]],
  ['was replayed before, and had 10 markers', 60, 160, [100, 60]],
  ['is replayed in the same run', 0, 170, [100, 70]],
])('a folder that serves two incidents counts once, if the first %s', (_, before, records, expected) => {
  const progress = { ...incidentWith(SECOND, 0), earlier: [incidentWith(FIRST, before)] }
  const after = withReplay(progress, [{ topic: 't', partition: 0, ranges: [...FIRST, ...SECOND], records }])
  expect([after, ...after.earlier!].map(({ partitions }) => partitions[0]!.producedRecords)).toEqual(expected)
})
