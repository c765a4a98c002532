import { expect, onTestFinished, test } from 'vitest'
import type { SessionOptions } from '../../../../src/kafka/cluster/session.js'
import { askFoundControllers } from '../../../../src/kafka/cluster/with-controllers/found-controllers.js'
import { readOnDisks } from '../../../../src/kafka/cluster/with-controllers/from-hosts.js'
import type { TransportSettings } from '../../../../src/kafka/protocol/transport/settings.js'
import { controllerListenerOf } from '../../../../src/recovery/read/compare-nodes.js'
import { checkScenario } from '../../../../src/simulator/scenario.js'
import { startSimulator } from '../../../../src/simulator/simulator.js'

const CLUSTER = 'SIMULATED-found'
const LOGIN = { sasl: { mechanism: 'PLAIN', username: 'admin', password: 'secret' } } as const

function listenerIn(settings: Record<string, string>, host = '127.0.0.1') {
  const values = new Map(Object.entries({ 'controller.listener.names': 'Ctl,OPS', ...settings }))
  return controllerListenerOf({ host, settings: { values } })
}

interface Given {
  readonly protocol?: string
  readonly transport?: Partial<TransportSettings>
  readonly endpoints?: SessionOptions['endpoints']
  readonly clusterId?: string
  readonly isConfirmed?: boolean
}

/** What comes of asking a simulated controller without a login of its own, and whether any request has reached it. */
async function asked({ protocol = 'PLAINTEXT', clusterId = CLUSTER, isConfirmed = true, ...given }: Given) {
  const requests: string[] = []
  const scenario = checkScenario({ clusterId: CLUSTER, brokers: [{ id: 1, logDirs: ['/d'] }], topics: [] }, 'test')
  const simulator = await startSimulator(scenario, { onRequest: ({ api }) => void requests.push(api) })
  onTestFinished(() => simulator.stop())
  const listener = listenerIn({
    'controller.quorum.bootstrap.servers': simulator.bootstrapControllers ?? '',
    'listener.security.protocol.map': `CTL:${protocol},OPS:PLAINTEXT`,
  })
  const onDisks = readOnDisks({ clusterId, nodes: [], image: null, uncleanLeaderElection: null, zookeeperBrokers: [] })
  if (typeof onDisks === 'string') throw new Error(onDisks)
  const options: SessionOptions = {
    bootstrapServers: [],
    endpoints: given.endpoints ?? new Map(),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: true, ...given.transport },
    requestTimeoutMs: 10_000,
    replicaLogInfoApiKey: null,
  }
  const outage = { clusterId, read: { ...onDisks, listener }, isConfirmed }
  const result = await askFoundControllers(options, outage, async () => 'asked').catch(String)
  return { result, isReached: requests.length > 0 }
}

test("a PLAINTEXT listener does not get the brokers' login", async () => {
  expect((await asked({ transport: { ...LOGIN, tls: {} } })).result).toBe('asked')
})

test("a listener with the brokers' protocol gets their login", async () => {
  const { result } = await asked({ protocol: 'SASL_PLAINTEXT', transport: LOGIN })
  expect(result).toMatch(
    /--bootstrap-controller; at the voters' addresses, no controller could be reached.*wants no login/,
  )
})

test.each<[string, Given, RegExp]>([
  ['another protocol', { protocol: 'SASL_PLAINTEXT', transport: { ...LOGIN, tls: {} } }, /--controller-config$/],
  ['published ports', { transport: { hasPublishedPorts: true } }, /--bootstrap-controller$/],
  ['an endpoint', { endpoints: new Map([[1, { host: 'tunnel.invalid', port: 1 }]]) }, /--bootstrap-controller$/],
  ['an unconfirmed cluster', { isConfirmed: false }, /--bootstrap-controller$/],
])('with %s, nothing is sent', async (_, given, advice) => {
  expect(await asked(given)).toEqual({ result: expect.stringMatching(advice), isReached: false })
})

test('controllers of another cluster are asked nothing', async () => {
  expect((await asked({ clusterId: 'other' })).result).toContain('did not confirm that they belong to cluster other')
})

test('the loopback addresses of another machine, unresolved references and ZooKeeper are left out', () => {
  const settings = {
    'controller.quorum.voters': `1@localhost:1,2@[::1]:2,3@ctl.invalid:3,\${env:MORE}`,
    'zookeeper.connect': 'zk.invalid:4',
  }
  expect(listenerIn(settings, 'kafka.invalid')).toMatchObject({
    addresses: [{ host: 'ctl.invalid', port: 3 }],
    protocol: 'PLAINTEXT',
  })
  expect(listenerIn({ 'controller.listener.names': 'SSL' }).protocol).toBe('SSL')
})
