import { Readable } from 'node:stream'
import * as fc from 'fast-check'
import { crc32 } from 'hash-wasm'
import { expect, test } from 'vitest'
import { crc32c, crc32cOfPieces } from '../../../src/kafka/records/crc32c.js'

test('the check value of CRC-32C', () => {
  expect(crc32c(Buffer.from('123456789'))).toBe(0xe3069283)
})

test('it agrees with another implementation, at any alignment and in any pieces', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 300, size: 'max' }), fc.nat(9), fc.nat(300), async (all, from, cut) => {
      const bytes = Buffer.from(all).subarray(from)
      const expected = Number.parseInt(await crc32(bytes, 0x82f63b78), 16)
      expect(crc32c(bytes)).toBe(expected)
      expect(await crc32cOfPieces(Readable.from([bytes.subarray(0, cut), bytes.subarray(cut)]))).toBe(expected)
    }),
  )
})
