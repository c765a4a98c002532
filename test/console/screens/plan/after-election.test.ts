import { expect, it } from 'vitest'
import { afterElection } from '../../../../src/console/screens/plan/report-screen.js'
import type { PartitionState } from '../../../../src/kafka/cluster/snapshot.js'

const state = (topic: string, partition: number, leader: number | null, isr: readonly number[]): PartitionState => ({
  topic,
  topicId: null,
  partition,
  leader,
  leaderEpoch: 5,
  replicas: [1, 2, 3],
  isr,
  elr: [],
  lastKnownElr: [],
  offlineReplicas: [],
})

it('counts followers in sync and preferred leaders of the elected partitions alone', () => {
  const partitions = [
    state('a', 0, 1, [1, 2, 3]),
    state('a', 1, 2, [2, 3]),
    state('a', 2, 3, [3]),
    state('b', 0, 3, [3]),
    state('b', 1, null, [2]),
  ]
  const elected = [
    { topic: 'a', partition: 0 },
    { topic: 'a', partition: 1 },
    { topic: 'b', partition: 0 },
    { topic: 'deleted', partition: 0 },
  ]
  expect(afterElection(elected, { partitions })).toEqual([
    {
      facts: [
        ['Followers in sync again', '3 of 6, not yet on brokers 1 and 2', 'warning'],
        ['Led by preferred leader', '1 of 3'],
      ],
    },
  ])
})
