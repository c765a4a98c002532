import { expect, test } from 'vitest'
import { kafkaRecovery } from '../../../../src/cli/programs/kafka-recovery.js'
import { runProgram } from '../../../../src/cli/programs/program.js'
import { whileConnectedOrHeld } from '../../../../src/cli/tasks/hold-unread-nodes.js'
import { Hosts, localDisks } from '../../../../src/hosts/hosts.js'
import { isChange } from '../../../../src/hosts/supervisors/commands.js'
import type { Broker, ClusterSnapshot } from '../../../../src/kafka/cluster/snapshot.js'
import { checkHost } from '../../../../src/recovery/read/check-hosts.js'
import { playNamespace, type Scene } from './played-namespace.js'

const PLACE = { broker: 0, host: null, logDir: null }
const COMBINED = {
  KAFKA_NODE_ID: 'ORDINAL',
  KAFKA_PROCESS_ROLES: 'broker,controller',
  KAFKA_LOG_DIRS: 'DATA',
  KAFKA_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
  KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
  KAFKA_CONTROLLER_QUORUM_VOTERS: '0@kafka-0.nodes:9093,1@kafka-1.nodes:9093',
}
const OBSTACLES: [string, Scene, string][] = [
  ['a policy that protects an image', { refusesImageOf: 'kafka-0' }, 'only images of our registry'],
  ['no permission for a shell', { denied: ['create pods/exec'] }, 'create pods/exec'],
  ['a controller that no voter would find', { publishesNotReady: false }, 'publishNotReadyAddresses'],
]

test.each(OBSTACLES)('%s is found before the first hold, and by check', async (_, obstacle, text) => {
  const running = Object.entries(COMBINED).map(
    ([name, value]) => `${name.slice(6).toLowerCase().replaceAll('_', '.')}=${value}`,
  )
  const looping = playNamespace({ replicas: 2, variables: COMBINED, ...obstacle })
  expect(await looping.run('recover', '--yes')).toMatch(new RegExp(`${text}.*nothing was sent`))
  expect(looping.writes()).toEqual([])

  const serving = playNamespace({ replicas: 2, variables: COMBINED, running: running.slice(1).join('\n'), ...obstacle })
  const hosts = new Hosts(null, true, null, (await serving.find()).supervisor)
  const broker = { id: 0, host: null, state: 'down' } as Broker
  const checks = await checkHost(hosts.disks(), {} as ClusterSnapshot, broker, null, hosts.supervisor)
  hosts.close()
  expect(checks.find(({ name }) => name === 'stop')).toMatchObject({
    works: false,
    detail: expect.stringContaining(text),
  })
  expect(serving.writes()).toEqual([])
})

test.each(OBSTACLES.slice(0, 2))('with %s, Strimzi is not paused', async (_, obstacle, text) => {
  const { find, writes } = playNamespace({ isStrimzi: true, variables: COMBINED, ...obstacle })
  const hold = (await find()).supervisor.plan('hold', PLACE)
  const context = { disks: localDisks, run: async () => {}, waitFor: async () => {} }
  await expect(isChange(hold) && hold.perform(context)).rejects.toThrow(text)
  expect(writes()).toEqual([])
})

test.each([
  ['release', false],
  ['', true],
])('a run whose holds show no cluster offers to release them, and takes "%s"', async (answer, isHeld) => {
  const { find, terminal } = playNamespace({ variables: COMBINED })
  const { context, printed } = terminal('hold', answer)
  const words = ['recover', '--kubernetes', 'shop', '--kube-context', 'played']
  await expect(runProgram(kafkaRecovery, context, words)).rejects.toThrow()
  expect(printed()).toContain('the others truncate their records')
  expect(printed().includes('set image pod/kafka-0 kafka=example/kafka:1')).toBe(isHeld)
  expect((await (await find()).supervisor.stateOf(PLACE, localDisks))?.marks).toHaveLength(Number(isHeld))
})

test.each([{ KAFKA_BROKER_ID: '7' }, {}])('the console offers the holds that recover offers, with %j', async (id) => {
  const { terminal } = playNamespace({
    variables: {
      ...id,
      KAFKA_ZOOKEEPER_CONNECT: 'zk.invalid:2181',
      KAFKA_LOG_DIRS: 'DATA',
      KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka-0:9092',
    },
    files: { 'DATA/meta.properties': 'version=0\nbroker.id=7\ncluster.id=AAAAAAAAAAAAAAAAAAAAAQ\n' },
  })
  const options = { kubernetes: 'shop', kubeContext: 'played' }
  const found = await whileConnectedOrHeld(terminal('hold').context, options, async ({ cluster }) => cluster.found.id)
  expect(found).toBe('AAAAAAAAAAAAAAAAAAAAAQ')
})
