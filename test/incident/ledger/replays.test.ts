import { expect, test } from 'vitest'
import { withReplay } from '../../../src/incident/ledger/replays.js'
import { totalsOf } from '../../../src/incident/outcome/totals.js'
import { NO_PROGRESS } from '../../../src/incident/state/progress.js'
import { finding, leftWrong } from '../../../src/salvage/produce/findings.js'
import { ReplayedRecords } from '../../../src/salvage/produce/replayed-records.js'
import { toPlaces } from '../../../src/salvage/reading/places.js'
import { costFacts } from '../../../src/views/cost-facts.js'
import { watchedPartition } from '../sample-progress.js'

const FIRST = [{ from: 0, to: 69, epoch: 1 }]
const SECOND = [{ from: 70, to: 169, epoch: 2 }]

function incidentWith(cut: typeof FIRST, producedRecords: number) {
  const saved = [{ folder: '/salvage', leaderEpoch: 2, ranges: cut }]
  const produced = producedRecords === 0 ? [] : cut
  return { ...NO_PROGRESS, partitions: [watchedPartition('t', { cut, saved, produced, producedRecords })] }
}

test.each([
  ['was replayed before', 70, 0, [100, 70]],
  ['was replayed before, and had 10 markers', 60, 10, [100, 60]],
  ['is replayed in the same run', 0, 0, [100, 70]],
  ['is replayed in the same run, and had 10 markers', 0, 10, [100, 60]],
])('a folder that serves two incidents counts once, if the first %s', (_, before, markers, expected) => {
  expect(countsAfter(before, [{ epoch: 1, from: markers, to: 69 }, ...SECOND])).toEqual(expected)
})

test('records that no incident has seen truncated count for the newest one', () => {
  expect(countsAfter(0, [...FIRST, ...SECOND, { epoch: 2, from: 9_000, to: 9_004 }])).toEqual([105, 70])
})

test.each([
  ['no replica has deleted them', [], ['unknownOutcome', 'belowLogStart']],
  ['a deletion explains those below the log start', [{ from: 0, to: 9, epoch: 1 }], ['unknownOutcome']],
])('the summary says why a replay has withheld records, if %s', (_, deleted, causes) => {
  const belowLogStart = [{ from: 0, to: 9, epoch: 1 }]
  const found = [
    ...finding('belowLogStart', belowLogStart),
    ...finding('unknownOutcome', [{ from: 66, to: 69, epoch: 1 }]),
  ]
  const replay = { topic: 't', partition: 0, ranges: FIRST, records: new ReplayedRecords(), belowLogStart }
  const before = { ...NO_PROGRESS, partitions: [{ ...incidentWith(FIRST, 0).partitions[0]!, deleted }] }
  const totals = totalsOf(withReplay(before, [{ ...replay, leftWrong: leftWrong(found) }]), new Set())
  expect(totals.partitions[0]?.withheldFor).toEqual(causes)
  expect(costFacts(totals).find(([label]) => label === 'Not replayed')?.[1]).toContain('--include-uncommitted')
})

/** The replayed records of the second incident and of the first, once these are in the topic. */
function countsAfter(before: number, sent: typeof FIRST) {
  const records = new ReplayedRecords()
  for (const place of toPlaces(sent)) records.requested.add(place)
  const progress = { ...incidentWith(SECOND, 0), earlier: [incidentWith(FIRST, before)] }
  const after = withReplay(progress, [{ topic: 't', partition: 0, ranges: [...FIRST, ...SECOND], records }])
  return [after, ...after.earlier!].map(({ partitions }) => partitions[0]!.producedRecords)
}
