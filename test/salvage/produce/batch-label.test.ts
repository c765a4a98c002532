import { expect, test } from 'vitest'
import { labelledProducer, positionOf, rangesLabelledBy } from '../../../src/salvage/produce/batch-label.js'

/** The offset of epoch 3 at which the ring of positions begins again. */
const WRAP = 2 ** 28 - positionOf('t-0', { epoch: 3, offset: 0 })

test.each([100, WRAP - 15])('labels cover only their own offsets, leader epoch and partition (from %i)', (base) => {
  const span = (from: number, to: number, epoch = 3) => ({ epoch, from: base + from, to: base + to })
  const producers = [
    labelledProducer('t-0', [span(0, 19)], ''),
    labelledProducer('t-0', [span(30, 34), span(36, 59)], ''),
    labelledProducer('t-0', [span(20, 29, 4)], ''),
    labelledProducer('t-1', [span(20, 29)], ''),
    { id: 7n, epoch: 0 },
  ]
  expect(rangesLabelledBy(producers, 't-0', [span(10, 49)])).toEqual([span(10, 19), span(30, 49)])
})
