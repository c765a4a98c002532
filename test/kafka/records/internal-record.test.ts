import { expect, it } from 'vitest'
import { internalRecord } from '../../../src/kafka/records/internal-record.js'
import { compact, int16, int32, int64, string } from './internal-bytes.js'

const commitKey = Buffer.concat([int16(1), string('billing'), string('ledger'), int32(7)])
const commit = { kind: 'offsetCommit', group: 'billing', topic: 'ledger', partition: 7 }

it.each([
  [0, [int64(1234), string('meta'), int64(1)]],
  [1, [int64(1234), string('meta'), int64(1), int64(2)]],
  [3, [int64(1234), int32(9), string('meta'), int64(1)]],
  [4, [int64(1234), int32(9), compact('meta'), int64(1), Buffer.from([0])]],
])('reads an offset commit of version %i', (version, fields) => {
  expect(internalRecord('__consumer_offsets', commitKey, Buffer.concat([int16(version), ...fields]))).toEqual({
    ...commit,
    committed: { offset: 1234, metadata: 'meta' },
  })
})

it('reads a deleted offset commit, groups and transactions', () => {
  expect(internalRecord('__consumer_offsets', commitKey, null)).toEqual({ ...commit, committed: null })
  const group = Buffer.concat([int16(2), string('billing')])
  expect(internalRecord('__consumer_offsets', group, Buffer.from('any'))).toEqual({
    kind: 'group',
    type: 'GroupMetadata',
    group: 'billing',
  })
  const value = Buffer.concat([int16(1), int64(4000), int16(3), int32(60_000), Buffer.from([1, 0])])
  expect(internalRecord('__transaction_state', Buffer.concat([int16(0), string('payer')]), value)).toEqual({
    kind: 'transaction',
    transactionalId: 'payer',
    state: 'Ongoing',
  })
})

it('knows nothing of other topics, newer versions and bytes that end early', () => {
  expect(internalRecord('ledger', commitKey, null)).toBeNull()
  expect(internalRecord('__consumer_offsets', Buffer.concat([int16(99), string('x')]), null)).toBeNull()
  expect(internalRecord('__consumer_offsets', commitKey, int16(99))).toBeNull()
  for (let length = 0; length < commitKey.length; length += 1) {
    expect(internalRecord('__consumer_offsets', commitKey.subarray(0, length), null)).toBeNull()
  }
})
