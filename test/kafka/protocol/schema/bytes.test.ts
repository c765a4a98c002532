import { expect, test } from 'vitest'
import { ByteReader, MalformedMessageError } from '../../../../src/kafka/protocol/schema/bytes.js'

test('numbers are read from a part of a larger buffer, and never beyond that part', () => {
  const parts = ['fe', 'fffd', 'fffd', 'fffffffc', '8000000000000001', 'ffffffffffffffff', 'ac02']
  const reader = new ByteReader(Buffer.from(`11${parts.join('')}22`, 'hex').subarray(1, -1))
  expect([reader.int8(), reader.int16(), reader.uint16(), reader.int32()]).toEqual([-2, -3, 65_533, -4])
  expect([reader.int64(), reader.int64(), reader.unsignedVarint()]).toEqual([1n - 2n ** 63n, -1n, 300])
  expect(() => reader.int8()).toThrow(MalformedMessageError)
})
