import { expect, test } from 'vitest'
import { MAX_PLAIN_PARTITIONS } from '../../../src/incident/files/packed-partitions.js'
import { progressOf, progressText } from '../../../src/incident/files/progress-file.js'
import { ledgerOf, rangesToReplay, savedRangesOf } from '../../../src/incident/ledger/ledger.js'
import { knowledgeLeftBy } from '../../../src/incident/outcome/earlier-incidents.js'
import { stillReported } from '../../../src/incident/outcome/lifecycle.js'
import { earlierOutcomesOf } from '../../../src/incident/outcome/outcome.js'
import { totalsOf } from '../../../src/incident/outcome/totals.js'
import { NO_PROGRESS } from '../../../src/incident/state/progress.js'
import { GROUP_OUTCOMES } from '../../../src/incident/state/truncation.js'
import { mergeRanges, offsetsIn } from '../../../src/kafka/replication/ranges.js'
import { minutesIn, SAMPLE_PROGRESS, watchedPartition } from '../sample-progress.js'

// Of the sample's 10 truncated offsets, 4 are replayed, 2 are saved, and 4 are on an offline replica.
const FINISHED = { ...SAMPLE_PROGRESS, finishedAt: minutesIn(20), partitions: [watchedPartition('orders')] }
const NO_FOLDER = new Set<string>()
const ITS_FOLDER = new Set(['/salvages/first'])

test.each([
  [NO_FOLDER, { replayed: 4, saved: 2, salvageMissing: 0, givenUp: 0, onDisk: 4, lost: 0 }],
  [ITS_FOLDER, { replayed: 4, saved: 0, salvageMissing: 2, givenUp: 0, onDisk: 4, lost: 0 }],
])('each truncated offset has one fate, with the missing folders %o', (missing, expected) => {
  const fates = Object.entries(ledgerOf(watchedPartition('orders'), missing))
  expect(Object.fromEntries(fates.map(([fate, ranges]) => [fate, offsetsIn(ranges)]))).toEqual({
    deleted: 0,
    expired: 0,
    replayedElsewhere: 0,
    purged: 0,
    ...expected,
  })
})

test('each truncated offset counts in one of two incidents, and is not saved twice', () => {
  const next = knowledgeLeftBy(FINISHED, NO_FOLDER)
  const [earlier] = stillReported([FINISHED], NO_FOLDER, minutesIn(30))
  expect(totalsOf(next, NO_FOLDER)).toMatchObject({ cut: 4, saved: 0, produced: 0 })
  expect(totalsOf(earlier!, NO_FOLDER)).toMatchObject({ cut: 6, saved: 6, produced: 4 })
  expect(offsetsIn(mergeRanges(savedRangesOf(next.partitions[0]!, NO_FOLDER)))).toBe(6)
  expect(offsetsIn(savedRangesOf(next.partitions[0]!, ITS_FOLDER))).toBe(4)
})

test('records that were saved as a precaution are replayed if the next incident truncates them', () => {
  const sample = watchedPartition('orders')
  const finished = { ...FINISHED, partitions: [{ ...sample, cut: [], produced: [] }] }
  const [next] = knowledgeLeftBy(finished, NO_FOLDER).partitions
  expect(offsetsIn(rangesToReplay({ ...next!, cut: sample.cut }, NO_FOLDER))).toBe(6)
})

test('an old incident is reported only for the replay that it owes, while the folder is there', () => {
  const later = minutesIn(30 * 24 * 60)
  const reported = stillReported([FINISHED], NO_FOLDER, later).map((one) => totalsOf(one, NO_FOLDER).partitions)
  expect(reported).toMatchObject([[{ cut: 2, unreplayed: 2, folders: ['/salvages/first'] }]])
  expect(stillReported([FINISHED], ITS_FOLDER, later)).toEqual([])
})

test('a new incident follows only the groups that are still beyond a truncation', () => {
  const truncations = GROUP_OUTCOMES.map((outcome, leaderEpoch) => ({
    leaderEpoch,
    offset: 10,
    isUnclean: true,
    isChecked: true,
    groups: [{ group: outcome, offset: 15, leaderEpoch: null, isActive: false, committed: 15, outcome }],
  }))
  const next = knowledgeLeftBy({ ...FINISHED, partitions: [watchedPartition('orders', { truncations })] }, NO_FOLDER)
  expect(totalsOf(next, NO_FOLDER).consumers?.groups.map(({ group }) => group)).toEqual([
    'skips',
    'maySkip',
    'goesBack',
  ])
})

test.each([1, MAX_PLAIN_PARTITIONS + 1])('an earlier incident of %d partitions is stored whole', (length) => {
  const sample = watchedPartition('orders', {
    logs: [],
    state: null,
    earlier: { cut: [], replayed: [], saved: [] },
    mayDiffer: true,
  })
  const partitions = Array.from({ length }, (_, partition) => ({ ...sample, partition }))
  const value = { ...NO_PROGRESS, earlier: [{ ...FINISHED, hasUnreportedLoss: true as const, partitions }] }
  expect(progressOf(Buffer.from(progressText('c', value)))?.value).toEqual(value)
})

test('a loss for which no run has failed is reported however old it is', () => {
  const partitions = [watchedPartition('orders', { logs: [] })]
  const later = minutesIn(30 * 24 * 60)
  const earlier = [{ ...FINISHED, partitions, hasUnreportedLoss: true as const }]
  expect(earlierOutcomesOf({ ...NO_PROGRESS, earlier }, NO_FOLDER, later)).toMatchObject([{ failsRecover: true }])
})
