import { expect, test } from 'vitest'
import { type Entry, FLAWLESS, judge } from '../harness/ledger.js'

const inOrder = (values: readonly number[]): Entry[] => values.map((value, offset) => ({ offset, value }))
const SENT = [0, 1, 2, 3, 4, 5, 6]

test.for([
  ['nothing', SENT, SENT, {}],
  ['nothing in a record that was never acknowledged', [...SENT, 7], SENT, {}],
  ['a truncated tail', [0, 1, 2, 3, 4], SENT, { missing: 2 }],
  ['a replay after a later record of its key', [0, 2, 3, 4, 5, 6, 1], SENT, { moved: 6, outOfOrder: 1 }],
  ['a second copy', [...SENT, 6], [...SENT, 6], { duplicated: 1, processedTwice: 1 }],
  ['records that the group skipped', SENT, [0, 1, 5, 6], { unprocessed: 3 }],
] as const)('the ledger finds %s', ([, log, processed, faults]) => {
  const ledger = { acknowledged: inOrder(SENT), processed: inOrder(processed), log: inOrder(log) }
  expect(judge([ledger])).toEqual({ ...FLAWLESS, ...faults })
})

test.for([
  ['compaction', [2, 3, 4, 5, 6], 0],
  ['compaction', [1, 2, 3, 4, 5], 1],
  ['retention', [4, 5, 6], 0],
  ['retention', [4, 6], 1],
  ['retention', [], 7],
] as const)('under %s, a log of %j misses %i records', ([cleanup, kept, missing]) => {
  const log = kept.map((value) => ({ offset: value, value }))
  const ledger = { acknowledged: inOrder(SENT), processed: inOrder(SENT), log, cleanup }
  expect(judge([ledger])).toEqual({ ...FLAWLESS, missing })
})
