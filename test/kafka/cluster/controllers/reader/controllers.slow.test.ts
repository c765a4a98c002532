import { expect, onTestFinished, test } from 'vitest'
import { type Controllers, openControllers } from '../../../../../src/kafka/cluster/controllers/reader/controllers.js'
import type { RunningSimulator } from '../../../../../src/simulator/simulator.js'
import { log, scenarioOf, start } from '../../../../simulator/client.js'

const FULL = log(0, 10, [[0, 0]])
const TOPIC = {
  name: 't',
  partitions: [{ partition: 0, assignment: [1, 2, 3], leader: 1, isr: [1, 2, 3], logs: { 1: FULL, 2: FULL, 3: FULL } }],
}

function threeControllers(parts: Parameters<typeof scenarioOf>[0] = {}): Promise<RunningSimulator> {
  return start(scenarioOf({ topics: [TOPIC], quorum: { voters: [100, 101, 102], leader: 101 }, ...parts }))
}

/** Names the first of the addresses alone, unless `all` is set. */
function open(addresses: string | null, { all = false, readOnly = true, sent = [] as string[] } = {}): Controllers {
  const endpoints = addresses!.split(',').map((address) => ({ host: '127.0.0.1', port: Number(address.split(':')[1]) }))
  const controllers = openControllers({
    endpoints: all ? endpoints : endpoints.slice(0, 1),
    requestTimeoutMs: 20_000,
    transport: { clientId: 'test', tls: null, sasl: null, readOnly, onExchange: ({ api }) => void sent.push(api) },
  })
  onTestFinished(() => controllers.close())
  return controllers
}

test('a standby leads to the active controller, through a failover and with all brokers down', async () => {
  const running = await threeControllers()
  const sent: string[] = []
  const controllers = open(running.bootstrapControllers, { sent })
  const first = await controllers.read()
  expect(first).toMatchObject({
    clusterId: 'SIMULATED-test',
    active: 101,
    problems: [],
    facts: { uncleanLeaderElection: false },
  })
  expect(first.image?.brokers.map(({ listeners }) => listeners[0]?.port)).toEqual([...running.ports.values()])
  expect((await controllers.read()).image).toBe(first.image)

  for (const brokerDown of [3, 2, 1]) await running.apply({ brokerDown })
  await running.apply({ controllerUp: 102 })
  const { active, image, facts } = await controllers.read()
  expect(active).toBe(102)
  expect(image?.partitions).toMatchObject([{ leader: null, elr: [1], lastKnownElr: [1], offlineReplicas: [1, 2, 3] }])
  expect(facts.history?.partitions.get('t-0')?.lastLeader).toEqual({ broker: 1, leaderEpoch: 0 })
  expect(sent.filter((api) => api === 'FetchSnapshot')).toHaveLength(1)

  await running.apply({ controllerDown: true })
  expect(await controllers.read()).toMatchObject({ active: null, image: null, problems: [{ code: 'noQuorum' }] })
})

test('a replaced disk shows until the log is trimmed, and a reader that fell behind starts again', async () => {
  const running = await threeControllers()
  const behind = open(running.bootstrapControllers)
  await behind.read()
  for (const brokerDown of [3, 2, 1]) await running.apply({ brokerDown })
  await running.apply({ replaceLogDir: { broker: 1, path: '/data/a' } })
  await running.apply({ brokerUp: 1 })
  const whole = await open(running.bootstrapControllers).read()
  expect(whole.facts.history?.partitions.get('t-0')?.replicas[0]?.emptied).toMatchObject({ leaderEpoch: 1 })
  running.trimMetadataLog()
  const trimmed = await behind.read()
  expect(trimmed.image?.partitions).toEqual(whole.image?.partitions)
  expect(trimmed.facts.history?.partitions.get('t-0')).toMatchObject({
    lastLeader: { broker: 1, leaderEpoch: null },
    replicas: [{ emptied: null, leftIsrAt: null }, {}, {}],
  })
})

test('a running broker that the scenario calls emptied is emptied in the log', async () => {
  const brokers = [
    { id: 1, disks: 'emptied' },
    { id: 2, state: 'down' },
  ].map((one) => ({ ...one, logDirs: ['/data/a'] }))
  const partitions = [{ partition: 0, assignment: [1, 2], leader: -1, lastKnownElr: [1], logs: { 2: FULL } }]
  const running = await threeControllers({ brokers, topics: [{ name: 't', partitions }] })
  const { facts } = await open(running.bootstrapControllers).read()
  expect(facts.history?.partitions.get('t-0')?.replicas.map(({ emptied }) => emptied !== null)).toEqual([true, false])
})

test('a snapshot of several parts, and topics that are deleted or created again', async () => {
  const running = await threeControllers({
    topics: [TOPIC, { name: 'wide', partitionCount: 40_000, replicationFactor: 3 }],
  })
  const sent: string[] = []
  const controllers = open(running.bootstrapControllers, { sent })
  expect((await controllers.read()).image?.partitions).toHaveLength(40_001)
  expect(sent.filter((api) => api === 'FetchSnapshot').length).toBeGreaterThan(1)
  await running.apply({ deleteTopic: 'wide' })
  await running.apply({ recreateTopic: 't' })
  const { topicId } = running.inspect().partition('t', 0)!
  expect((await controllers.read()).image?.partitions).toMatchObject([{ topic: 't', topicId }])
})

test("the controllers' own unclean setting counts until a topic overrides it; read-only changes nothing", async () => {
  const running = await threeControllers({ quorum: { voters: [100, 101], leader: 101, uncleanElection: true } })
  const reader = open(running.bootstrapControllers)
  const off = new Map([['t', false]])
  await expect(reader.alterUncleanOverrides(off, 5_000)).rejects.toMatchObject({
    reason: 'refusedReadOnly',
    sent: false,
  })
  expect((await reader.read()).image?.topicConfigs.get('t')?.uncleanLeaderElection).toBe(true)
  expect(await reader.uncleanOverrides(['t'])).toEqual(new Map([['t', { value: null }]]))
  const writer = open(running.bootstrapControllers, { readOnly: false })
  expect(await writer.alterUncleanOverrides(off, 5_000)).toMatchObject([{ topic: 't', code: 0 }])
  const { image, facts } = await reader.read()
  expect([image?.topicConfigs.get('t')?.uncleanLeaderElection, facts.uncleanLeaderElection]).toEqual([false, true])
})

test.each([
  ['CLUSTER_ACTION', 'ClusterAction', { image: null, active: 101, facts: { uncleanLeaderElection: false } }],
  ['DESCRIBE', 'Describe', { quorum: null, active: 101, image: { elr: true } }],
  ['DESCRIBE_CONFIGS', 'DescribeConfigs', { image: { elr: true }, facts: { uncleanLeaderElection: null } }],
  ['ALTER', 'Alter', { clusterId: null, image: { elr: true }, facts: { uncleanLeaderElection: false } }],
])('without %s one line names it, and the rest is read', async (operation, name, rest) => {
  const running = await threeControllers({ refuse: [{ resource: 'CLUSTER', operation }] })
  const read = await open(running.bootstrapControllers, { all: true }).read()
  expect(read).toMatchObject({
    ...rest,
    problems: [{ code: 'permission', text: expect.stringContaining(`needs ${name} on`) }],
  })
})

test.each([[[]], [[{ resource: 'CLUSTER', operation: 'ALTER' }]]])(
  'controllers of another cluster give nothing and take no write (refused: %j)',
  async (refuse) => {
    const running = await threeControllers({ refuse })
    const controllers = open(running.bootstrapControllers, { all: true, readOnly: false })
    expect(await controllers.read('other')).toMatchObject({ image: null, problems: [{ code: 'mixedClusters' }] })
    await expect(controllers.alterUncleanOverrides(new Map([['t', true]]), 5_000)).rejects.toMatchObject({
      sent: false,
    })
    expect((await controllers.read('SIMULATED-test')).clusterId).toBe('SIMULATED-test')
  },
)

test('a silent standby leaves its setting unknown, and a lost connection is retried', async () => {
  const running = await threeControllers()
  running.addControllerFault({ broker: 102, silent: true })
  running.addControllerFault({ api: 'FetchSnapshot', closeConnection: true, times: 1 })
  expect(await open(running.bootstrapControllers).read()).toMatchObject({
    image: { elr: true },
    facts: { uncleanLeaderElection: null },
    problems: [{ text: 'controller 102 did not report unclean.leader.election.enable' }],
  })
})

test("a broker's address is refused in one line", async () => {
  const running = await threeControllers()
  await expect(open(running.bootstrapServers).read()).rejects.toThrow(/is a broker's listener.*--bootstrap-server$/)
})
