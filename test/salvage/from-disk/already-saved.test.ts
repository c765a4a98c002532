import { expect, it } from 'vitest'
import { AlreadySavedOffsets } from '../../../src/salvage/from-disk/lost-on-disk.js'
import type { SalvagedFile } from '../../../src/salvage/manifest.js'

const LOST = { topic: 'orders', partition: 0, topicId: null }
const LOSS = {
  known: null,
  atLeast: 500,
  perReplica: [
    {
      broker: 3,
      offsets: 500,
      ranges: [
        { from: 4000, to: 4399, epoch: 0 },
        { from: 4400, to: 4499, epoch: 5 },
      ],
    },
  ],
}
const file = (change: Partial<SalvagedFile>) =>
  ({ ...LOST, broker: 1, complete: true, ranges: [{ from: 4000, to: 4299, epoch: 0 }], ...change }) as SalvagedFile

it('of a disk only what no salvage has is saved', () => {
  const left = new AlreadySavedOffsets([file({})]).withoutSaved(LOST, LOSS)
  expect(left).toMatchObject({ atLeast: 200, perReplica: [{ offsets: 200 }] })
  expect(left.perReplica[0]?.ranges).toEqual([
    { from: 4300, to: 4399, epoch: 0 },
    { from: 4400, to: 4499, epoch: 5 },
  ])
})

it.each<[string, Partial<SalvagedFile>]>([
  ['another epoch', { ranges: [{ from: 4000, to: 4399, epoch: 3 }] }],
  ['another topic of that name', { topicId: 'AAAAAAAAAAAAAAAAAAAAAA' }],
  ['another partition', { partition: 1 }],
  ['a file that is not whole', { complete: false }],
])('%s takes nothing from it', (_, change) => {
  expect(new AlreadySavedOffsets([file(change)]).withoutSaved(LOST, LOSS)).toEqual(LOSS)
})
