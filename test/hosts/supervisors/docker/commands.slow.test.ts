import { mkdirSync, writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { findDeployment } from '../../../../src/hosts/supervisors/docker/deployment.js'
import { loadNamedScenario } from '../../../../src/simulator/scenarios/named.js'
import { ownFolder, recovery } from '../../../cli/harness.js'
import { played, unwrapped } from '../../../cli/played.js'
import { copyOf, recorded, replay } from './replay.js'

const { path } = ownFolder()

/** A stopped container that publishes no port, and has a volume at `data`. */
function container(name: string, command: string, ...Env: string[]) {
  const copy = copyOf(recorded().b, name, 'shop')
  const Mounts = [{ Type: 'volume', Destination: path('data') }]
  return {
    ...copy,
    Path: command,
    Mounts,
    Config: { ...copy.Config, User: '', Env },
    HostConfig: { ...copy.HostConfig, PortBindings: {} },
  }
}

/** Unpacks a Kafka whose settings name this log directory. Returns its variable. */
function home(name: string, logDir: string): string {
  mkdirSync(path(`${name}/config`), { recursive: true })
  writeFileSync(
    path(`${name}/config/server.properties`),
    `broker.id=0\nzookeeper.connect=zk.invalid:2181\nlog.dirs=${logDir}`,
  )
  return `KAFKA_HOME=${path(name)}`
}

test('brokers without published ports are reached through the engine, also by a profile', async () => {
  const { server } = await played(loadNamedScenario('save-first'))
  const direct = JSON.parse((await recovery('status', '--json', ...server)).stdout)
  const up = direct.cluster.brokers.filter(({ state }: { state: string }) => state === 'up')
  const nodes = up.map(({ id, port }: { id: number; port: number }) =>
    container(`kafka-${id}`, '/etc/kafka/docker/run', `KAFKA_NODE_ID=${id}`, `KAFKA_LISTENERS=PLAINTEXT://:${port}`),
  )
  const calls = replay(nodes, { shells: '' })
  expect(await recovery('profiles', 'add', 'shop', '--docker', 'shop')).toMatchObject({ exit: 0 })
  expect(await recovery('profiles', 'set', 'shop', '--systemd')).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining('only one of'),
  })
  const relayed = JSON.parse((await recovery('status', '--json', '--profile', 'shop')).stdout)
  expect(relayed.cluster.brokers).toEqual(expect.arrayContaining(up))
  for (const { id } of up) expect(calls().join()).toContain(`exec --interactive kafka-${id}`)
})

test('an unknown image is a node if its disk says so, under the id on that disk', async () => {
  mkdirSync(path('data'))
  writeFileSync(path('data/meta.properties'), 'version=0\nbroker.id=1001\n')
  const connect = container('connect', '/entrypoint.sh', home('connect', path('unused')))
  replay([container('broker', '/entrypoint.sh', home('broker', path('data'))), connect], { shells: '' })
  const { containers, supervisor } = await findDeployment('shop', {}, async () => null)
  expect([containers, await supervisor.findNodes()]).toMatchObject([['broker'], [{ broker: 1001 }]])
})

test('the id is found in any log directory', async () => {
  mkdirSync(path('second'))
  writeFileSync(path('second/meta.properties'), 'version=0\nbroker.id=1002\n')
  replay([container('broker', '/entrypoint.sh', home('two', `${path('emptied')},${path('second')}`))], { shells: '' })
  expect(await (await findDeployment('shop', {}, async () => null)).supervisor.findNodes()).toMatchObject([
    { broker: 1002 },
  ])
})

test.each(['KAFKA_NODE_ID=1', 'KAFKA_CFG_NODE_ID=1'])(
  'a layout that is guessed from %s raises no alarm',
  async (id) => {
    replay([container('kafka', '/own.sh', id)])
    expect((await findDeployment('shop', {}, async () => null)).warnings).toEqual([
      expect.stringContaining('are not known'),
    ])
  },
)

test("a service with a vendor's command and no id is no second cluster", async () => {
  replay([
    container('kafka', '/etc/confluent/docker/run', 'KAFKA_NODE_ID=1'),
    container('tool', '/etc/confluent/docker/run'),
  ])
  expect(await findDeployment('shop', {}, async () => null)).toMatchObject({ name: 'shop', containers: ['kafka'] })
})

const logs = [
  '[2020-01-01 00:00:00,000] INFO [BrokerServer id=1] Transition from SHUTDOWN to STARTING (kafka.server.BrokerServer)',
  '[2020-01-01 00:00:00,000] ERROR Exiting Kafka due to fatal exception (kafka.Kafka$)',
  'java.lang.IllegalStateException: a cause of our own',
].join('\n')

test('the cause of an exit is also shown while other brokers answer', async () => {
  const { simulator, server } = await played(loadNamedScenario('failed-directory'))
  const id = 2
  await simulator.apply({ brokerDown: id })
  const node = container('kafka', '/etc/kafka/docker/run', `KAFKA_NODE_ID=${id}`)
  replay([{ ...node, State: { ...node.State, Running: false, Status: 'exited' } }], { logs })
  const status = async (...words: string[]) =>
    (await recovery('status', '--docker', 'shop', ...server, ...words)).stdout
  expect(unwrapped(await status())).toMatch(new RegExp(`Node ${id} has exited\\. .*a cause of our own`))
  expect(JSON.parse(await status('--json')).supervised).toMatchObject([
    { id, cause: expect.stringContaining('a cause of our own') },
  ])
})

const SET_UP = [
  'KAFKA_HOME=/nonexistent',
  'KAFKA_ZOOKEEPER_CONNECT=zk.invalid:2181',
  'KAFKA_ADVERTISED_HOST_NAME=kafka',
]

test.each([
  ['the logs are on no volume', 'shop', '/etc/kafka/docker/run', ['KAFKA_NODE_ID=1']],
  ['a known image has no id', 'shop', '/etc/confluent/docker/run', []],
  ['an unknown image has no id', 'shop', '/own.sh', SET_UP],
  ['only its name makes the container a node', 'kafka', '/own.sh', []],
])(
  'the cause of a crash is shown, with and without a restart policy, although %s',
  async (_, name, command, variables) => {
    const node = container('kafka', command, ...variables)
    for (const Status of ['restarting', 'exited']) {
      replay([{ ...node, State: { ...node.State, Running: Status === 'restarting', Status } }], { logs })
      expect(unwrapped((await recovery('status', '--docker', name)).stderr), Status).toContain('a cause of our own')
    }
  },
)
