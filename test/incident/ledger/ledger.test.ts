import { expect, test } from 'vitest'
import { ledgerOf } from '../../../src/incident/ledger/ledger.js'
import { newlyWatched } from '../../../src/incident/state/change-watched.js'
import { logTo, onePartition, RECOVER } from '../../cli/one-partition.js'

test('truncated offsets that a running replica of their branch had deleted are not lost', async () => {
  const epochs = { 0: 0, 4: 50 }
  const trimmed = logTo(120, { 4: 100 }, { logStartOffset: 100 })
  const { run, json, walk } = await onePartition({ 1: trimmed, 2: logTo(110, epochs), 3: logTo(80, epochs) })
  await run('declare', '--broker', '3', '--disks', 'intact')
  await walk()
  expect(await run(...RECOVER)).toMatchObject({ exit: 0 })
  expect((await json('incident', 'show')).partitions).toMatchObject([{ cut: 20, saved: 20, safety: 'saved' }])
})

test('a deletion that is only likely, or of another branch, explains no loss', () => {
  const cut = [{ from: 80, to: 99, epoch: 4 }]
  const deletionEvidence = { proven: [{ from: 80, to: 99, epoch: 5 }], likely: cut }
  const watched = { ...newlyWatched({ topic: 't', partition: 0 }), cut, deleted: cut, deletionEvidence }
  expect(ledgerOf(watched, new Set())).toMatchObject({ purged: [], lost: cut })
})
