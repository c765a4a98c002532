import fc from 'fast-check'
import { expect, it } from 'vitest'
import { nameMatcher } from '../../../../src/console/screens/partitions/partition-rows.js'
import { partitionName } from '../../../../src/kafka/cluster/snapshot.js'

it('finds the same names as a search through the text of each', () => {
  const part = fc.string({ unit: fc.constantFrom('a', 'B', '-', '1', '2', '.'), maxLength: 4 })
  const partitions = fc.array(fc.record({ topic: part, partition: fc.nat(25) }), { maxLength: 8 })
  fc.assert(
    fc.property(partitions, part, (rows, text) => {
      const needle = text.toLowerCase()
      const found = rows.filter(nameMatcher(needle))
      expect(found).toEqual(rows.filter((row) => partitionName(row).toLowerCase().includes(needle)))
    }),
  )
})
