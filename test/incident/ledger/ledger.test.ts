import { expect, test } from 'vitest'
import { ledgerOf, seenRangesOutside } from '../../../src/incident/ledger/ledger.js'
import { newlyWatched } from '../../../src/incident/state/change-watched.js'
import { logTo, onePartition, RECOVER } from '../../cli/one-partition.js'
import { replicaLog } from '../../recovery/scenario-evidence.js'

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

test.each([
  ['has them', 3, []],
  ['has lost the last', 2, [{ epoch: 0, from: 2, to: 2 }]],
])('records whose epoch their leader had dropped are compared with a disk that %s', (_, logEndOffset, lacked) => {
  const watched = {
    ...newlyWatched({ topic: 't', partition: 0 }),
    held: [{ epoch: 0, from: 0, to: 2 }],
    ofDroppedEpochs: [{ epoch: 4, from: 1, to: 2 }],
  }
  const epochs: [number, number][] = [
    [0, 0],
    [4, 1],
  ]
  const onDisk = replicaLog(1, { logStartOffset: 0, logEndOffset, epochs, highWatermark: 1 })
  expect(seenRangesOutside([onDisk], watched, new Set())).toEqual(lacked)
})
