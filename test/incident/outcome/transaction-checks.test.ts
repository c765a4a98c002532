import { expect, test } from 'vitest'
import { MarkerSearch, outageOffsetsOf } from '../../../src/incident/outcome/transaction-checks.js'
import { emptyLog } from '../../../src/kafka/replication/return-effect.js'

const data = (epoch: number, id = 7n) => ({
  producer: { id, epoch, baseSequence: 0 },
  isTransactional: true,
  isControl: false,
  records: 1,
})
const marker = (epoch: number, id = 7n) => ({ ...data(epoch, id), isControl: true })

test.each([
  ['has its marker after the outage', [data(0), data(0), marker(1), data(1)], [], false],
  ['goes on after the outage', [data(0), data(0), data(0)], [], true],
  ['runs into the next one', [data(0), data(0), data(1), marker(2)], [0], false],
  ["is followed by another producer's marker", [data(0), marker(1, 8n), data(1)], [0], false],
  ['was cleaned away with its marker', [{ ...data(0), records: 0 }, data(1), marker(2)], [], false],
])('a transaction that %s', (_, batches, merged, isAnyOpen) => {
  const search = new MarkerSearch(2)
  for (const [baseOffset, batch] of batches.entries()) search.accept({ ...batch, baseOffset })
  expect([search.merged, search.isAnyOpen]).toEqual([merged, isAnyOpen])
})

test.each([
  ['of the old protocol with records on both sides is in doubt', [data(0), data(0), data(0), marker(0)], [0]],
  ['of the old protocol that only ends after the outage is not', [data(0), data(0), marker(0), data(0)], []],
  ['whose marker has a new epoch is not', [data(0), data(0), data(0), marker(1)], []],
])('a transaction %s', (_, batches, maybeMerged) => {
  const search = new MarkerSearch(2)
  for (const [baseOffset, batch] of batches.entries()) search.accept({ ...batch, baseOffset })
  expect([search.maybeMerged, search.merged]).toEqual([maybeMerged, []])
})

test('an outage lies where a leader epoch has no records, also at the end of the log', () => {
  const epochs = [0, 1, 3].map((epoch) => ({ epoch, startOffset: epoch * 10 }))
  const log = { ...emptyLog(1), logEndOffset: 35, epochs }
  expect([outageOffsetsOf(log, 4), outageOffsetsOf(log, 5)]).toEqual([[30], [30, 35]])
})
