import { expect, test } from 'vitest'
import { labelledProducer, positionOf, rangesLabelledBy } from '../../../src/salvage/produce/batch-label.js'

/** The offset of epoch 3 at which the ring of positions begins again. */
const WRAP = 2 ** 28 - positionOf('t-0', { epoch: 3, offset: 0 })

test.each([100, WRAP - 15])('labels without gaps cover their own offsets, epoch and partition (from %i)', (base) => {
  const span = (from: number, to: number, epoch = 3) => ({ epoch, from: base + from, to: base + to })
  const producers = [
    labelledProducer('t-0', [span(0, 19)], 9, 0),
    labelledProducer('t-0', [span(30, 34), span(36, 39)], 9, 0),
    labelledProducer('t-0', [span(40, 59)], 8, 0),
    labelledProducer('t-0', [span(20, 29, 4)], 9, 0),
    labelledProducer('t-1', [span(20, 29)], 9, 0),
    { id: 7n, epoch: 0 },
  ]
  expect(rangesLabelledBy(producers, { name: 't-0', leaderEpoch: 9 }, [span(10, 49)], [])).toEqual([
    span(10, 19),
    span(40, 49),
  ])
})
