import { expect, it } from 'vitest'
import { anonymized } from '../../../src/recovery/capture/anonymize.js'
import { checkScenario } from '../../../src/simulator/scenario.js'

const log = (logDir: string) => ({ logDir, logStartOffset: 3, logEndOffset: 9, epochs: [[4, 3]], sizeBytes: 77 })

const SCENARIO = checkScenario(
  {
    clusterId: 'SIMULATED-acme-bank',
    brokers: [
      { id: 1, rack: 'cellar', logDirs: ['/mnt/acme', '/mnt/zeta'], failedLogDirs: ['/mnt/zeta'] },
      { id: 2, rack: 'cellar', state: 'down', logDirs: ['/mnt/acme'], metadataLogDir: '/mnt/secret-meta' },
    ],
    topics: ['__consumer_offsets', 'salaries', 'mergers'].map((name) => ({
      name,
      id: 'abcdefghijklmnopqrstuv',
      partitions: [
        {
          partition: 0,
          assignment: [1, 2],
          leader: -1,
          leaderEpoch: 5,
          logs: { 1: log('/mnt/acme') },
          notRead: { 2: '/mnt/acme' },
        },
      ],
    })),
    faults: [{ broker: 1, api: 'ListOffsets', error: -1, topic: 'salaries', partition: 0 }],
    refuse: [{ resource: 'TOPIC', operation: 'READ', name: 'mergers' }],
  },
  'test',
)

it('replaces every name, keeps internal topics, sizes, offsets and epochs, and stays a scenario', () => {
  const other = checkScenario(anonymized(SCENARIO), 'anonymized')
  expect(JSON.stringify(other)).not.toMatch(/acme|cellar|zeta|secret|salaries|mergers|abcdefghij/)
  expect(other.topics.map(({ name }) => name)).toEqual(['__consumer_offsets', 'topic-2', 'topic-1'])
  expect(other.topics[1]?.partitions?.[0]).toEqual({
    ...SCENARIO.topics[1]?.partitions?.[0],
    logs: { 1: log('/dir-1') },
    notRead: { 2: '/dir-1' },
  })
  expect(other.faults?.[0]?.topic).toBe('topic-2')
  expect(other.refuse).toEqual([{ resource: 'TOPIC', operation: 'READ', name: 'topic-1' }])
  expect(other.brokers.map(({ rack }) => rack)).toEqual(['rack-1', 'rack-1'])
})

it('keeps the topics of other services internal without showing what they are named after', () => {
  const names = ['_schemas', '_confluent-ksql-mergers_command_topic', 'salaries-changelog']
  const topics = SCENARIO.topics.map((topic, index) => ({ ...topic, name: names[index] ?? '' }))
  const renamed = anonymized({ ...SCENARIO, topics }).topics.map(({ name }) => name)
  expect(renamed).toEqual(['_schemas', '_confluent-topic-1', 'topic-2'])
})
