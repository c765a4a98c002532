import { expect, test } from 'vitest'
import type { ClusterRecords } from '../../../src/kafka/cluster/records.js'
import { TransportError } from '../../../src/kafka/protocol/transport/transport-error.js'
import { systemClock } from '../../../src/lib/clock.js'
import { GrowingLogs } from '../../../src/salvage/take/growing-logs.js'
import { batch } from '../made-salvage.js'

const PLACE = { topic: 't', partition: 0 }

test.each([
  { answers: ['records', 'closed', 'records', 'closed', 'records'], copied: 3 },
  { answers: ['closed', 'records'], copied: 1 },
  { answers: ['records', 'closed', 'closed', 'records'], copied: 1 },
])('a copy ends only when a new connection fails too: $answers', async ({ answers, copied }) => {
  const left = [...answers]
  const fetch: ClusterRecords['fetch'] = async (_broker, wanted) => {
    if (left.shift() !== 'records') throw new TransportError('connection', 'closed', true)
    const bytes = batch([wanted[0]!.offset], { leaderEpoch: 6 })
    return [{ ...PLACE, kind: 'records', bytes }]
  }
  const logs = new GrowingLogs({ fetch }, 1, [{ ...PLACE, offset: 0 }], 1_000)
  await logs.follow(systemClock, new AbortController().signal)
  expect(logs.rangesOf(PLACE)).toEqual([{ from: 0, to: copied - 1, epoch: 6 }])
})
