import { expect, test } from 'vitest'
import { OlderEpochSearch, withOlderEpochs } from '../../../src/kafka/cluster/older-epochs.js'
import { type ReplicaLog, replicaLogOf } from '../../../src/kafka/cluster/replica-log.js'

/** A log of offsets 0-199 whose broker reports one epoch. From `firstBatch` on, compaction has left every third offset. */
function completed(reported: [epoch: number, start: number], written: Record<number, number>, firstBatch: number) {
  const first = { epoch: reported[0], startOffset: reported[1] }
  const offsets = { logStartOffset: 0, logEndOffset: 200, epochs: [first], highWatermark: null, sizeBytes: null }
  const short = { log: replicaLogOf(1, null, offsets), first }
  const batches = Array.from({ length: 66 }, (_, index) => firstBatch + 3 * index).map((offset) => {
    const epoch = Number(Object.entries(written).findLast(([, start]) => start <= offset)?.[0])
    return { epoch, from: offset, to: offset }
  })
  const search = new OlderEpochSearch(short)
  let next: ReturnType<typeof search.accept> = 0
  while (typeof next === 'number') {
    const offset: number = next
    next = search.accept(batches.filter(({ to }) => to >= offset).slice(0, 2))
  }
  return withOlderEpochs(short, next!)
}

const epochsOf = ({ epochs }: ReplicaLog) => epochs.map(({ epoch }) => epoch)

test.each([0, 2])('the batches show a deletion in a later epoch, with the first one at offset %i', (firstBatch) => {
  for (const epoch of [1, 2, 7]) {
    const log = completed([epoch, 150], { 0: 0, [epoch]: 60 }, firstBatch)
    expect([epochsOf(log), log.epochCoverage, log.historyStart]).toEqual([[0, epoch], 'whole', 150])
  }
})

test.each([
  [0, null],
  [2, undefined],
  // The batch at offset 148 is followed by a gap.
  [1, undefined],
])('epoch 0 is always found; with the first batch at offset %i, the history starts at %s', (firstBatch, start) => {
  const log = completed([1, 150], { 0: 0, 1: 150 }, firstBatch)
  expect([epochsOf(log), log.epochCoverage, log.historyStart]).toEqual([[0, 1], 'whole', start])
})

test('the follower of a compacted log, which has no batch below its history, shows no deletion', () => {
  expect(completed([3, 2], { 3: 0 }, 2)).not.toHaveProperty('historyStart')
})
