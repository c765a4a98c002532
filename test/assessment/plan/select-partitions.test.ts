import { describe, expect, test } from 'vitest'
import { selectPartitions } from '../../../src/assessment/plan/select-partitions.js'
import type { ClusterSnapshot, PartitionState } from '../../../src/kafka/cluster/snapshot.js'

function state(
  topic: string,
  partition: number,
  leader: number | null,
  offlineReplicas: number[] = [],
): PartitionState {
  return {
    topic,
    topicId: null,
    partition,
    leader,
    leaderEpoch: 1,
    replicas: [1, 2],
    isr: [],
    elr: null,
    lastKnownElr: null,
    offlineReplicas,
  }
}

function snapshot(partitions: PartitionState[], more: Partial<ClusterSnapshot> = {}): ClusterSnapshot {
  return {
    clusterId: 'c',
    simulated: false,
    controller: 1,
    readAt: new Date(0),
    brokers: [],
    partitions,
    internalTopics: new Set(),
    logDirs: null,
    topicConfigs: new Map(),
    quorum: null,
    problems: [],
    ...more,
  }
}

describe('selecting', () => {
  const cluster = snapshot([state('a', 0, 1), state('a', 1, null), state('a-1', 0, null), state('b', 0, null)])

  test('all offline ones', () => {
    const { found, missing } = selectPartitions({ kind: 'allOffline' }, cluster)
    expect(found.map(({ topic, partition }) => [topic, partition])).toEqual([
      ['a', 1],
      ['a-1', 0],
      ['b', 0],
    ])
    expect(missing).toEqual([])
  })

  test('named ones, with and without a leader, by topic and partition whatever their order', () => {
    const partitions = [
      { topic: 'b', partition: 0 },
      { topic: 'a', partition: 0 },
    ]
    const { found } = selectPartitions({ kind: 'named', partitions }, cluster)
    expect(found.map(({ topic }) => topic)).toEqual(['a', 'b'])
  })

  test('what the cluster does not have is named, topic and partition told apart', () => {
    const partitions = [
      { topic: 'z', partition: 0 },
      { topic: 'a', partition: 9 },
    ]
    const { found, missing } = selectPartitions({ kind: 'named', partitions }, cluster)
    expect(found).toEqual([])
    expect(missing.map(({ topic, code }) => [topic, code])).toEqual([
      ['a', 'unknownPartition'],
      ['z', 'unknownTopic'],
    ])
  })
})
