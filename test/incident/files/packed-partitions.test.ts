import { deflateSync } from 'node:zlib'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { Packer, unpacked } from '../../../src/incident/files/packed-partitions.js'

const stored = (packer: Packer, list: readonly object[]) => JSON.parse(JSON.stringify([...packer.packs(list)]))
const textOf = (list: readonly object[]) => deflateSync(JSON.stringify(list)).toString('base64')

it('a list is packed as it is now, whatever was packed before', async () => {
  // Few values, so that successive lists share some of them.
  const value = fc.constantFrom<unknown>(null, 0, 1, [], [1])
  const partition = fc.record({ state: value, cut: value, lost: value }, { requiredKeys: ['state'] })
  await fc.assert(
    fc.property(fc.array(fc.array(partition, { maxLength: 4 })), (lists) => {
      const packer = new Packer()
      for (const list of lists) expect(unpacked(stored(packer, list))).toEqual(list)
    }),
  )
})

it('a write encodes only the fields that have changed, and only in their pack', () => {
  let encoded = 0
  const logs = { toJSON: () => ++encoded }
  const list = Array.from({ length: 450 }, (_, partition) => ({ partition, logs }))
  const packer = new Packer()
  stored(packer, list)
  const saved = list.map((one) => ({ ...one, saved: [] }))
  expect(unpacked(stored(packer, saved))).toHaveLength(450)
  expect(encoded).toBe(450)
  stored(packer, saved.with(449, { ...saved[449]!, logs: { toJSON: () => ++encoded } }))
  expect(encoded).toBe(500)
})

it('a pack of format 2 is one string with all fields', () => {
  const list = [{ partition: 0, cut: [1] }, { partition: 1 }]
  expect(unpacked([textOf(list)])).toEqual(list)
})

it.each([
  ['has no field', []],
  ['has fields of different lengths', [textOf([{ partition: 0 }, { partition: 1 }]), textOf([{ cut: [1] }])]],
  ['has a field that is no string', [textOf([{ partition: 0 }]), 7]],
  ['has a field that is no list', [textOf({ partition: 0 } as never)]],
])('a pack that %s is damaged', (_, pack) => {
  expect(unpacked([pack])).toBeNull()
})
