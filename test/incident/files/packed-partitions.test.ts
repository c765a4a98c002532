import { expect, it } from 'vitest'
import { packed, unpacked } from '../../../src/incident/files/packed-partitions.js'

const [a, b, c, other] = [{ partition: 0 }, { partition: 1 }, { partition: 2 }, { partition: 2, cut: [1] }]

it.each([
  ['is the same', [a, b, c]],
  ['has a changed partition', [a, b, other]],
  ['is shorter', [a, b]],
  ['is longer', [a, b, c, other]],
  ['has another order', [a, c, b]],
])('a list that begins like the one packed before and %s is packed as it is now', (_, list) => {
  packed([a, b, c])
  expect(unpacked([packed(list)])).toEqual(list)
})
