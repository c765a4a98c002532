import { expect, test } from 'vitest'
import { readQuorum } from '../../../src/kafka/cluster/read-quorum.js'
import { voterStateOf } from '../../../src/kafka/cluster/voters.js'

const [NOW, LONG_AGO] = [100_000n, 1_000n]

function replica(replicaId: number, replicaDirectoryId: string, caughtUpAt: bigint, fetchedAt = caughtUpAt) {
  const logEndOffset = caughtUpAt === NOW ? 50n : 10n
  return {
    replicaId,
    replicaDirectoryId,
    logEndOffset,
    lastFetchTimestamp: fetchedAt,
    lastCaughtUpTimestamp: caughtUpAt,
  }
}

function answered(partition: object) {
  const body = { errorCode: 0, topics: [{ partitions: [partition] }], nodes: [] }
  return readQuorum({ versionFor: async () => 2, request: async () => ({ body }) } as never, 1_000)
}

test('a leader without a high watermark is no quorum, and its silent voters are not caught up', async () => {
  const silent = [2, 3].map((id) => ({ ...replica(id, 'b', -1n), logEndOffset: -1n }))
  const currentVoters = [replica(1, 'a', NOW), ...silent]
  const read = await answered({ errorCode: 0, leaderId: 1, highWatermark: -1n, currentVoters, observers: [] })
  expect(read.kind).toBe('noQuorum')
})

test('each voter is judged by its own entry, and not by an observer with its id', async () => {
  const currentVoters = [
    replica(1, 'a', NOW),
    replica(2, 'b', NOW),
    replica(3, 'c', LONG_AGO),
    replica(4, 'd', LONG_AGO, NOW),
    replica(5, 'old', LONG_AGO),
    { ...replica(6, 'f', LONG_AGO), logEndOffset: 50n },
  ]
  const partition = {
    errorCode: 0,
    leaderId: 1,
    highWatermark: 50n,
    currentVoters,
    observers: [replica(5, 'new', NOW)],
  }
  const read = await answered(partition)
  if (read.kind !== 'read') throw new Error(read.kind)
  const states = read.quorum.voters.map((voter) => voterStateOf(voter, read.quorum))
  expect(states).toEqual(['leader', 'follower', 'down', 'behind', 'replaced', 'down'])
  // The broker of node 5 has a fresh view, although its vote does not count.
  expect([...read.behind]).toEqual([3, 4, 6])
})
