import { expect, it } from 'vitest'
import { isInternal, systemTopic } from '../../../src/kafka/cluster/system-topics.js'

it.each([
  ['__share_group_state', 'kafka', true],
  ['_schemas', 'schemaRegistry', true],
  ['_confluent-tier-state', 'confluent', true],
  ['_confluent_balancer_api_state', 'confluent', true],
  ['_confluent-ksql-default_query_1-store-changelog', 'confluent', true],
  ['connect-configs', 'connectConfigs', false],
  ['docker-connect-offsets', 'connectOffsets', false],
  ['connect-cluster-status', 'connectStatus', false],
  ['my_connect_statuses', 'connectStatus', false],
  ['mm2-offsets.east.internal', 'connectOffsets', false],
  ['billing-totals-changelog', 'streamsChangelog', false],
])('classifies %s as %s', (topic, kind, internal) => {
  const naming = expect.stringMatching(`^${topic} `)
  expect(systemTopic(topic)).toMatchObject({ kind, lossWarning: naming, produceWarning: naming })
  expect(isInternal(topic, new Set())).toBe(internal)
})

it.each([
  'schemas',
  '_schemas-copy',
  'confluent-news',
  'disconnect-status',
  'connection-status',
  'connect-status-emails',
  'mm2-offset-syncs.east.internal',
  'changelog',
])('takes %s for an ordinary topic, unless the cluster marks it as internal', (topic) => {
  expect(systemTopic(topic)).toBeNull()
  expect(isInternal(topic, new Set([topic]))).toBe(true)
})
