import { expect, test } from 'vitest'
import { ErrorCode } from '../../../src/kafka/protocol/error-codes.js'
import { logTo } from '../one-partition.js'
import { played } from '../played.js'

const partition = { partition: 0, assignment: [1], leader: 1, isr: [1], logs: { 1: logTo(10) } }
const CLUSTER = {
  clusterId: 'SIMULATED-unlisted',
  brokers: [{ id: 1, logDirs: ['/d'] }],
  topics: ['open', 'secret'].map((name) => ({ name, partitions: [partition] })),
}

test.for([
  ['one is hidden', { refuse: [{ resource: 'TOPIC', operation: 'DESCRIBE', name: 'secret' }] }],
  ['all are hidden', { refuse: [{ resource: 'TOPIC', operation: 'DESCRIBE' }] }],
  ['one has an error', { faults: [{ api: 'Metadata', topic: 'secret', error: ErrorCode.LEADER_NOT_AVAILABLE }] }],
] as const)('recover does not call a cluster whole without all its topics: %s', async ([, more]) => {
  const night = await played({ ...CLUSTER, ...more })
  const { exit, stdout } = await night.run('recover', '--yes', '--json')
  expect([exit, JSON.parse(stdout).state]).toEqual([1, 'unknown'])
  expect((await night.run('recover', '--dry-run')).exit).toBe(0)
})
