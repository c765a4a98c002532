import { describe, expect, test } from 'vitest'
import { failureCostsOf } from '../../../src/assessment/failure-costs.js'
import { type ClusterCheck, checkCluster } from '../../../src/recovery/read/check-cluster.js'
import type { HostCheck } from '../../../src/recovery/read/check-hosts.js'
import { checkLines, checkReport } from '../../../src/views/check.js'
import { plainText } from '../../../src/views/lines.js'
import { documentText } from '../../../src/views/render.js'
import { connectTo, documentOf, ownFolder, recovery, simulators } from '../harness.js'

const linesFor = (...granted: readonly (boolean | null)[]) =>
  documentText(
    checkReport(
      {
        snapshot: { quorum: null },
        capabilities: { mode: 'kraft', elr: true, method: 'reorder', brokers: [] },
        permissions: granted.map((one, index) => ({
          name: `right ${index}`,
          needed: 'x',
          granted: one,
          fix: `fix ${index}`,
        })),
        problems: [],
      } as unknown as ClusterCheck,
      true,
    ),
    { width: null, all: true },
  )

describe('permissions that are unknown', () => {
  test('no authorizer may be the reason only where nothing was reported', () => {
    expect(linesFor(null, null)).toContainEqual(expect.stringMatching(/^unknown: .*no authorizer/))
    for (const some of [
      [null, false],
      [null, true],
      [null, false, true, null],
    ]) {
      const lines = linesFor(...some)
      expect(lines).toContainEqual(
        expect.stringMatching(/^unknown: The cluster reported the other permissions, but not right 0/),
      )
      expect(lines.join()).not.toContain('no authorizer')
    }
    expect(linesFor(true, false).join()).not.toContain('unknown:')
  })
})

describe('what one failure would cost', () => {
  ownFolder()
  const simulate = simulators()
  const cluster = (brokers: number, more: object = {}) => ({
    clusterId: 'SIMULATED-check',
    quorum: { voters: [1, 2, 3] },
    brokers: Array.from({ length: brokers }, (_, index) => ({
      id: index + 1,
      rack: ['a', 'a', 'b'][index % 3],
      logDirs: ['/data/a', '/data/b'],
    })),
    topics: Array.from({ length: 40 }, (_, index) => ({
      name: `topic-with-a-long-name-${index}`,
      config: { 'min.insync.replicas': '2', 'unclean.leader.election.enable': String(index % 4 === 0) },
      partitionCount: 6,
      replicationFactor: (index % 3) + 1,
      seed: index,
    })),
    ...more,
  })

  test('the worst comes first, and a large cluster fits on one screen', async () => {
    const { simulator, server } = await simulate(cluster(24))
    const { exit, stdout } = await recovery('check', ...server)
    expect(exit).toBe(0)
    const checked = await checkCluster(await connectTo([simulator]))
    const costs = failureCostsOf({ ...checked, voters: new Map([1, 2, 3].map((id) => [id, 'combined'])) })
    const hosts = checked.snapshot.brokers.map(
      ({ id }): HostCheck => ({ broker: id, name: 'shell', works: false, detail: `No shell on host ${id}.` }),
    )
    const parts = { heading: 'h'.repeat(120), costs, checked, kubernetes: undefined, hosts, closing: [] }
    const [heading, ...lines] = checkLines(parts, { width: 80, all: false }).map(plainText)
    expect(lines.filter((line) => line.length > 80)).toEqual([])
    expect(Math.ceil(heading!.length / 80) + lines.length).toBe(23)
    expect(stdout).toMatch(/^IF THIS FAILS.*\nrack a +\d+ +\d+ +LOST .*\nrack b .* survives /m)
    expect(stdout).toMatch(/^One replica +topic-with-a-long-name-0, /m)
    expect(stdout).toMatch(/^Unclean elections +topic-with-a-long-name-0, /m)
    const { failures } = documentOf(await recovery('check', '--json', ...server)).failureCosts
    expect(failures).toHaveLength(2 + 24 + 48)
    expect((await recovery('check', '--all', ...server)).stdout).toMatch(/^broker 24 .*name-\d+$/m)
  })

  test.each([
    ['the log directories of brokers 1, 2, 3', { faults: [{ api: 'DescribeLogDirs', error: 31 }] }],
    ['the settings of topics topic-', { refuse: [{ resource: 'TOPIC', operation: 'DESCRIBE_CONFIGS' }] }],
    ['whether the quorum or ZooKeeper survives', { personality: 'zookeeper', quorum: undefined }],
    ['the rack of node 3000', { quorum: undefined }],
    ['the racks', { brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/data'] })) }],
  ])('unknown, and never nothing: %s', async (text, more) => {
    const topics = [
      { name: 'topic-a', partitionCount: 3, replicationFactor: 3 },
      { name: 'topic-b', partitionCount: 1, replicationFactor: 3 },
    ]
    const { server } = await simulate(cluster(3, { topics, ...more }))
    const { stdout } = await recovery('check', ...server)
    expect(/^Unknown .*/m.exec(stdout)?.[0]).toContain(text)
    expect(stdout).not.toMatch(/^No .*failure(?!.*as far as is known)/m)
  })
})
