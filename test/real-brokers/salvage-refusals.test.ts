import * as fc from 'fast-check'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { ownFolder, recovery } from '../cli/harness.js'
import { batch, madeSalvage, record } from '../salvage/made-salvage.js'
import type { TestCluster } from './harness/cluster.js'
import { askAsAdmin } from './harness/kafka-admin.js'
import { startZookeeperCluster } from './harness/zookeeper.js'

// What an old broker refuses of a replay, and what it accepts.

ownFolder()
let kafka: TestCluster

beforeAll(async () => {
  const config = {
    'authorizer.class.name': 'kafka.security.authorizer.AclAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
    'log.retention.ms': '-1',
  }
  kafka = await startZookeeperCluster({ version: '2.8.2', brokers: 1, config })
  await kafka.createTopics([
    { name: 'strict', assignment: [[1]], config: { 'min.insync.replicas': '2' } },
    { name: 'guarded', assignment: [[1]] },
    { name: 'open', assignment: [[1]] },
  ])
  const acl = { kind: 'acl', permission: 'ALLOW', user: 'ANONYMOUS', resource: 'TOPIC', name: 'guarded' } as const
  expect(await askAsAdmin('4.4.0', kafka.bootstrapServers, [{ ...acl, operation: 'READ' }])).toEqual(['ok'])
})
afterAll(() => kafka?.dispose())

async function replay(topic: string, batches: readonly Buffer[], ...more: string[]) {
  const { folder } = await madeSalvage([{ batches }])
  const options = ['--to', topic, '--include-deleted', '--yes', '--bootstrap-server', kafka.bootstrapServers]
  return recovery('salvage', 'produce', folder, ...options, ...more)
}

test.each([
  ['strict', 'the partition has 1 replica and min.insync.replicas is 2'],
  ['guarded', 'lacks the permission Write on topic guarded'],
])('a refused replay to %s names its cause', async (topic, cause) => {
  const ran = await replay(topic, [batch([0])])
  expect(ran).toMatchObject({ exit: 1, stderr: expect.stringContaining(cause) })
  expect(ran.stderr).not.toContain('same command')
})

test('LZ4 blocks are accepted however they end, no faster than --replay-rate', async () => {
  const pattern = fc.uint8Array({ minLength: 1, maxLength: 9, max: 2 })
  const length = fc.oneof(fc.nat(300), fc.integer({ min: 65_500, max: 65_560 }))
  // A change of the codec ends a batch, so each value ends a block.
  const batches = (await fc.sample(fc.tuple(pattern, length), { seed: 1, numRuns: 100 })).flatMap(
    ([fill, size], index) => [
      batch([], { compression: 'lz4', records: [record(2 * index, { value: Buffer.alloc(size, fill) })] }),
      batch([2 * index + 1]),
    ],
  )
  const startedMs = performance.now()
  const ran = await replay('open', batches, '--replay-rate', '8KiB')
  expect(ran, ran.stderr).toMatchObject({ exit: 0, stdout: expect.stringContaining('200 records replayed') })
  expect(performance.now() - startedMs).toBeGreaterThan((Buffer.concat(batches).length / 8192) * 1000)
})
