import * as fc from 'fast-check'
import { decompressBlock as decompressIndependently } from 'lz4js'
import { expect, it } from 'vitest'
import { compressBlock, compressBound, decompressBlock } from '../../../src/kafka/records/lz4-block.js'

const noise = fc.uint8Array({ minLength: 1, maxLength: 600, size: 'max' }).map((bytes) => Buffer.from(bytes))
const run = fc
  .tuple(fc.uint8Array({ minLength: 1, maxLength: 9 }), fc.oneof(fc.nat(30), fc.nat(600), fc.constant(65_000)))
  .map(([pattern, length]) => Buffer.alloc(length, pattern))
const block = fc.array(fc.oneof(noise, run), { maxLength: 5 }).map((parts) => Buffer.concat(parts).subarray(0, 65_536))

function packed(bytes: Buffer): Buffer {
  const room = Buffer.alloc(compressBound(bytes.length))
  return room.subarray(0, compressBlock(bytes, room))
}

it('a block decompresses to its input, here and in another implementation, and ends in literals', async () => {
  await fc.assert(
    fc.property(block, (bytes) => {
      const [compressed, ours, theirs] = [packed(bytes), Buffer.alloc(bytes.length), Buffer.alloc(bytes.length)]
      expect(decompressBlock(compressed, ours)).toBe(bytes.length)
      expect(decompressIndependently(compressed, theirs, 0, compressed.length, 0)).toBe(bytes.length)
      expect([ours.equals(bytes), theirs.equals(bytes)]).toEqual([true, true])
      expect(compressed.toString('hex').endsWith(bytes.subarray(-5).toString('hex'))).toBe(true)
    }),
  )
})

it('no match begins in the last 12 bytes', () => {
  expect(packed(Buffer.from('abcdefghabcdefghxyz')).length).toBe(2 + 19)
  expect(packed(Buffer.from('abcdefghabcdefghvwxyz')).length).toBe(1 + 8 + 2 + 1 + 5)
})

it.each(['5061', 'f0ff', '106100', '10610000', '10610200', '1f610100ff00'])('the broken block %s is refused', (hex) => {
  expect(() => decompressBlock(Buffer.from(hex, 'hex'), Buffer.alloc(64))).toThrow(RangeError)
})
