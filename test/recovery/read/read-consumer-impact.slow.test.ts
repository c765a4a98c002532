import { expect, it, onTestFinished } from 'vitest'
import { consumerImpact, earliestKnownOffsets } from '../../../src/assessment/consumers/impact.js'
import { impactLines } from '../../../src/assessment/consumers/impact-lines.js'
import { withResetCommands } from '../../../src/cli/json/consumers-json.js'
import type { RecoveryReport } from '../../../src/election/apply/outcome.js'
import { connectCluster } from '../../../src/kafka/cluster/connect.js'
import { MAXIMUM_GROUPS } from '../../../src/kafka/cluster/read-group-offsets.js'
import { impactAfterElection, readConsumers } from '../../../src/recovery/read/read-consumer-impact.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { startSimulator } from '../../../src/simulator/simulator.js'
import { planRecovery } from '../../read-status.js'

const log = (logEndOffset: number, epochs: readonly (readonly [number, number])[]) => ({
  logDir: '/data/a',
  logStartOffset: 0,
  logEndOffset,
  epochs,
})
const coordinator = (name: string, leaders: readonly number[]) => ({
  name,
  partitions: leaders.map((leader, partition) => ({
    partition,
    assignment: leader < 0 ? [1] : [leader],
    leader,
    isr: leader < 0 ? [] : [leader],
  })),
})

const TOOLS = { servers: 'b1:9092', commandConfig: null }

/** Broker 1 led orders-0 last and is down; broker 2 has 900 of its 1,000 records. */
async function night(more: object, coordinators = { groups: [2], transactions: [3] }, readOnly = true) {
  const requests: string[] = []
  const scenario = {
    clusterId: 'SIMULATED-consumers',
    brokers: [1, 2, 3].map((id) => ({ id, state: id === 1 ? 'down' : 'up', logDirs: ['/data/a'] })),
    topics: [
      {
        name: 'orders',
        partitions: [
          {
            partition: 0,
            assignment: [1, 2],
            leader: -1,
            leaderEpoch: 5,
            lastKnownElr: [1],
            logs: {
              1: log(1000, [
                [0, 0],
                [4, 600],
              ]),
              2: log(900, [
                [0, 0],
                [4, 600],
              ]),
            },
          },
        ],
      },
      coordinator('__consumer_offsets', coordinators.groups),
      coordinator('__transaction_state', coordinators.transactions),
    ],
    ...more,
  }
  const simulator = await startSimulator(checkScenario(scenario, 'test'), {
    onRequest: ({ api }) => requests.push(api),
  })
  onTestFinished(() => simulator.stop())
  const [host = '', port] = simulator.bootstrapServers.split(',')[0]?.split(':') ?? []
  const cluster = await connectCluster({
    bootstrapServers: [{ host, port: Number(port) }],
    endpoints: new Map(),
    requestTimeoutMs: 10_000,
    replicaLogInfoApiKey: null,
    transport: { clientId: 'test', tls: null, sasl: null, readOnly },
  })
  onTestFinished(() => cluster.close())
  const { plan } = await planRecovery(
    cluster,
    { kind: 'allOffline' },
    { durationMs: 5_000, strategy: 'rank', method: 'auto', accepted: new Set() },
  )
  const orders = plan.partitions.filter(({ topic }) => topic === 'orders')
  expect(orders.map(({ designatedLeader }) => designatedLeader)).toEqual([2])
  requests.length = 0
  return { cluster, orders, requests }
}

async function impactOf(...given: Parameters<typeof night>) {
  const { cluster, orders } = await night(...given)
  const read = await readConsumers(cluster, orders)
  return { impact: consumerImpact(orders, read.groups, read.transactions) }
}

const committed = (id: string, offset: number, leaderEpoch?: number, more: object = {}) => ({
  id,
  offsets: [{ topic: 'orders', partition: 0, offset, ...(leaderEpoch === undefined ? {} : { leaderEpoch }) }],
  ...more,
})

it('says of each group where it continues, by the epoch that it committed', async () => {
  const { impact } = await impactOf({
    groups: [
      committed('ahead', 1000, 4),
      committed('before', 900, 4),
      committed('older', 950),
      committed('elsewhere', 5, 0, { offsets: [] }),
      committed('share', 1000, 4, { type: 'share' }),
    ],
  })
  expect(impact.readers).toBe(3)
  expect(impact.groups.map(({ group, resumes }) => [group, resumes])).toEqual([
    ['ahead', { kind: 'offset', offset: 900 }],
    ['older', { kind: 'reset', logStartOffset: 0, logEndOffset: 900 }],
  ])
  expect(impact.notRead).toEqual([])
  const lines = impactLines(impact, false, TOOLS)
  expect(lines.slice(0, 3)).toEqual([
    'Consumers: 2 of 3 consumer groups will not continue at the committed offset:',
    '  ahead: orders-0 goes back from 1,000 to 900',
    '  older: orders-0 at 950 resets by auto.offset.reset (log 0 to 900)',
  ])
})

it('says nothing of consumers after an election that elected nothing', async () => {
  const { cluster, orders } = await night({ groups: [committed('ahead', 1000, 4)] })
  const before = await readConsumers(cluster, orders)
  const skipped = { outcome: [{ topic: 'orders', partition: 0, result: 'skipped' }] } as unknown as RecoveryReport
  expect(await impactAfterElection(cluster, before, orders, skipped)).toBeNull()
})

it('calls unknown what no coordinator can say, or this user may not see', async () => {
  const { impact } = await impactOf(
    {
      groups: [committed('secret', 1000, 4, { refused: true })],
      faults: [{ api: 'DescribeProducers', error: 29, topic: 'orders' }],
    },
    { groups: [2, -1], transactions: [-1] },
  )
  expect(impact.groups).toEqual([])
  expect(impactLines(impact, false, TOOLS).slice(1)).toEqual([
    expect.stringMatching(/^unknown: 1 of 2 partitions of __consumer_offsets has no leader \(1\)/),
    'unknown: broker 2: group secret: needs Describe on the group',
    expect.stringMatching(/^unknown: 1 of 1 partition of __transaction_state has no leader/),
    'unknown: producers of orders on broker 2: TOPIC_AUTHORIZATION_FAILED',
  ])
})

it('tells a transaction that its coordinator will end from one whose end the election cuts', async () => {
  const on = (start: number, endMarker?: number) => [
    { topic: 'orders', partition: 0, start, ...(endMarker === undefined ? {} : { endMarker }) },
  ]
  const { impact } = await impactOf({
    transactions: [
      { transactionalId: 'open', producerId: 7, state: 'Ongoing', partitions: on(700) },
      { transactionalId: 'ended', producerId: 8, state: 'CompleteCommit', partitions: on(100, 200) },
      { transactionalId: 'cut', producerId: 9, state: 'CompleteCommit', partitions: on(800, 950) },
    ],
  })
  expect(impact.transactions.map(({ producerId, ends, startOffset }) => [producerId, ends, startOffset])).toEqual([
    [7, 'yes', 700],
    [9, 'no', 800],
  ])
  expect(impactLines(impact, false, { servers: 'b1:9092,b2:9092', commandConfig: '/etc/my login' }).slice(-3)).toEqual([
    expect.stringMatching(/^ {2}open transaction of producer 9: orders-0 at 800; .* until it is aborted/),
    "    kafka-transactions.sh --bootstrap-server b1:9092,b2:9092 --command-config '/etc/my login' abort --topic orders --partition 0 --start-offset 800",
    expect.stringMatching(/may have been committed.* Aborting it hides its records from read_committed consumers\.$/),
  ])
})

it('does not call a transaction endless whose coordinator may hide it', async () => {
  const cut = { topic: 'orders', partition: 0, start: 800, endMarker: 950 }
  const { impact } = await impactOf({
    transactions: [{ transactionalId: 'cut', producerId: 9, state: 'CompleteCommit', partitions: [cut] }],
    faults: [{ api: 'DescribeTransactions', error: 53 }],
  })
  expect(impact.transactions.map(({ ends }) => ends)).toEqual(['unknown'])
  expect(impact.notRead).toEqual([expect.stringContaining('transactions may be hidden')])
})

it('reads 10,000 groups with few requests, and says how many more there are', async () => {
  const groups = Array.from({ length: MAXIMUM_GROUPS + 50 }, (_, index) => committed(`group-${index}`, index % 1000, 4))
  const { cluster, orders, requests } = await night({ groups })
  // So long only where the machine is busy: what is counted here are requests.
  const read = await cluster.groupOffsets(orders, 120_000)
  expect(read.groups).toBe(MAXIMUM_GROUPS)
  // One more request asks whether the coordinator has loaded its groups.
  expect(requests.filter((api) => api === 'OffsetFetch')).toHaveLength(101)
  expect(requests.length).toBeLessThan(120)
  expect(read.notRead).toEqual([expect.stringMatching(/offsets of 50 of 10,050 consumer groups were not read$/)])
})

const shareGroup = (id: string, offset: number, more: object = {}) =>
  committed(id, offset, undefined, { type: 'share', ...more })
const RESET =
  'kafka-share-groups.sh --bootstrap-server b1:9092 --group ahead --reset-offsets --topic orders:0 --to-offset 900 --execute'

it('names every share group of an offline partition, then those that the election leaves past its end', async () => {
  const { cluster, orders } = await night(
    {
      groups: [
        shareGroup('ahead', 905),
        shareGroup('one-past', 901),
        shareGroup('trailing', 0, { offsets: [{ topic: 'orders', partition: 0, offset: 910, startOffset: 880 }] }),
        shareGroup('at-end', 900),
        shareGroup('elsewhere', 0, { offsets: [] }),
      ],
    },
    undefined,
    false,
  )
  const before = await readConsumers(cluster, orders)
  const planned = consumerImpact(orders, before.groups, before.transactions)
  expect(withResetCommands(planned, TOOLS).shareGroups).toMatchObject(
    ['ahead', 'at-end', 'one-past', 'trailing'].map((group) => ({ group, offset: null, resetCommand: null })),
  )
  expect(impactLines(planned, false, TOOLS).join('\n')).toContain(
    `the smaller of START-OFFSET and 900 as OFFSET:\n    ${RESET.replace('900', 'OFFSET')}`,
  )

  await cluster.elect({ kind: 'unclean', partitions: orders }, 10_000)
  const report = {
    outcome: [{ topic: 'orders', partition: 0, result: 'elected', leader: 2 }],
  } as unknown as RecoveryReport
  const after = (await impactAfterElection(cluster, before, orders, report))!
  expect(withResetCommands(after, TOOLS).shareGroups).toMatchObject([
    { group: 'ahead', offset: 905, skips: 5, resetCommand: RESET },
    // A lag of -1 also means unknown.
    { group: 'one-past', offset: null, resetTo: 900 },
    { group: 'trailing', offset: 910, skips: 10, resetTo: 880 },
  ])
  expect(impactLines(after, false, TOOLS).slice(1, 4)).toEqual([
    expect.stringMatching(/^Share groups: 3 of 4 may SKIP new records/),
    expect.stringMatching(/^ {2}ahead: orders-0 is truncated to 900; the group is at 905 and skips 5 new offsets\./),
    `    ${RESET}`,
  ])
})

it('keeps a share offset from before the election, and a group that cannot be read again', () => {
  const at = (group: string, offset: number | null) => ({
    topic: 't',
    partition: 0,
    group,
    offset,
    startOffset: offset,
    offsetReason: null,
  })
  expect(earliestKnownOffsets([at('a', 0), at('b', null), at('c', null)], [at('a', 9), at('b', 7)])).toEqual([
    at('a', 0),
    at('b', 7),
    at('c', null),
  ])
})

it.each([
  ['share group jobs: needs Describe on the group', { refused: true }, {}],
  ['share group jobs: this broker does not support', {}, { personality: 'zookeeper' }],
  ['answered COORDINATOR_NOT_AVAILABLE', {}, { faults: [{ api: 'DescribeShareGroupOffsets', error: 15 }] }],
  [
    'offsets of 1 of 1 share group were not read',
    {},
    { faults: [{ api: 'DescribeShareGroupOffsets', closeConnection: true }] },
  ],
])('still reads consumer groups, and reports as unknown: %s', async (reason, group, scenario) => {
  const { impact } = await impactOf({
    groups: [shareGroup('jobs', 1000, group), committed('ahead', 1000, 4)],
    ...scenario,
  })
  expect(impact.groups).toHaveLength(1)
  expect(impact.notRead).toContainEqual(expect.stringContaining(reason))
})

it('neither asks for nor mentions share groups where there are none', async () => {
  const { cluster, orders, requests } = await night({ groups: [committed('ahead', 1000, 4)] })
  const { groups, transactions } = await readConsumers(cluster, orders)
  expect(requests).not.toContain('DescribeShareGroupOffsets')
  expect(impactLines(consumerImpact(orders, groups, transactions), true, TOOLS).join()).not.toMatch(/share/i)
})
