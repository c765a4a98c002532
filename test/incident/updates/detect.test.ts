import { describe, expect, test } from 'vitest'
import type { RememberedFacts } from '../../../src/incident/detectors/remembered.js'
import { wipedPartition } from '../../../src/incident/detectors/wiped-partition.js'
import { logsOf, sighted } from '../../../src/incident/updates/detect.js'
import type { ReadProblem } from '../../../src/kafka/cluster/snapshot.js'

const SEEN_AT = new Date(0)
const partitionOf = (partition: number) => ({ topic: 'ledger', partition, topicId: 'id', leaderEpoch: 4 })
const emptied = (partition: number) => ({
  ...partitionOf(partition),
  replicas: [1, 2],
  logDir: '/a',
  held: [{ broker: 2, logEndOffset: 10 }],
})

const FACTS: RememberedFacts = {
  servers: [],
  seenEmpty: [{ broker: 1, seenAt: SEEN_AT, partitions: [emptied(0)], elected: [emptied(1)] }],
  wiped: [wipedPartition(1, emptied(2), SEEN_AT, SEEN_AT)],
  unreadDisks: [{ broker: 2, report: '/report.json', partitions: [partitionOf(3)] }],
}

function afterReadingWithoutTopic(problems: readonly ReadProblem[]): RememberedFacts {
  const snapshot = { partitions: [], brokers: [], topicConfigs: new Map(), readAt: new Date(1), problems }
  return sighted(FACTS, { shown: { emptied: [], doubtful: [] }, snapshot, logs: logsOf([]) })
}

describe.each(['seenEmpty', 'wiped', 'unreadDisks'] as const)('the %s facts of an unlisted topic', (kind) => {
  test('are kept if this user may not see every topic', () => {
    const hidden = { code: 'hiddenTopics', broker: null, text: 'topics may be hidden' } as const
    expect(afterReadingWithoutTopic([hidden])[kind]).toEqual(FACTS[kind])
  })

  test('are forgotten otherwise, because the topic was deleted', () => {
    expect(afterReadingWithoutTopic([])[kind]).toEqual([])
  })
})
