import { readFileSync, writeFileSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { InterruptedError } from '../../../../src/cli/process/exit.js'
import { kafkaRecovery } from '../../../../src/cli/programs/kafka-recovery.js'
import { runProgram } from '../../../../src/cli/programs/program.js'
import { whileConnected } from '../../../../src/cli/tasks/connected.js'
import { holdUnreadNodes } from '../../../../src/cli/tasks/hold-unread-nodes.js'
import { withOperator } from '../../../../src/cli/tasks/operator.js'
import { Hosts, localDisks } from '../../../../src/hosts/hosts.js'
import type { ChangeContext, ChangeKind, NodeChange } from '../../../../src/hosts/supervisor.js'
import { isChange } from '../../../../src/hosts/supervisors/commands.js'
import type { Evidence } from '../../../../src/incident/nodes/node-state.js'
import { NO_PROGRESS } from '../../../../src/incident/state/progress.js'
import { checkHost, nodesToCheck } from '../../../../src/recovery/read/check-hosts.js'
import { blackoutOf } from '../../../assessment/steps/blackout-world.js'
import { bin, recovery } from '../../../cli/harness.js'
import { startProgram } from '../../../terminal/harness/screen-program.js'
import { playNamespace, type Scene } from './played-namespace.js'

const RECOVER = ['recover', '--kubernetes', 'shop', '--kube-context', 'played']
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
  const checks = await checkHost(hosts.disks(), blackoutOf({}), { id: 0, state: 'down' }, null, hosts.supervisor)
  hosts.close()
  expect(checks.find(({ name }) => name === 'stop')).toMatchObject({
    works: false,
    detail: expect.stringContaining(text),
  })
  expect(serving.writes()).toEqual([])
})

test('check also tests the dedicated controllers that Kubernetes lists or the quorum names', async () => {
  const { supervisor } = await playNamespace({ replicas: 2, variables: COMBINED }).find()
  const voters = [0, 1, 9].map((id) => ({ id, caughtUp: true }))
  const snapshot = { brokers: [{ id: 0, state: 'down' }], quorum: { voters }, problems: [] }
  const evidence = { reading: { snapshot, isLive: true }, incident: { progress: NO_PROGRESS } } as unknown as Evidence
  expect(await nodesToCheck(evidence, supervisor)).toEqual([
    { id: 0, state: 'down' },
    { id: 1, state: 'up' },
    { id: 9, state: 'up', optional: true },
  ])
})

test.each(OBSTACLES.slice(0, 2))('with %s, Strimzi is not paused', async (_, obstacle, text) => {
  const { find, writes } = playNamespace({ isStrimzi: true, variables: COMBINED, ...obstacle })
  const hold = (await find()).supervisor.plan('hold', PLACE)
  const context = { disks: localDisks, run: async () => {}, waitFor: async () => {} }
  await expect(isChange(hold) && hold.perform(context)).rejects.toThrow(text)
  expect(writes()).toEqual([])
})

const { KAFKA_NODE_ID: _id, KAFKA_CONTROLLER_QUORUM_VOTERS: _voters, ...UNNAMED } = COMBINED

test.each([
  ['release', false, COMBINED],
  ['', true, COMBINED],
  ['release', false, UNNAMED],
  ['', true, UNNAMED],
])(
  'a run whose holds show no cluster offers to release them, and takes "%s" (%#)',
  async (answer, isHeld, variables) => {
    const { run, terminal } = playNamespace({ variables })
    const { context, printed } = terminal('hold', answer)
    await expect(runProgram(kafkaRecovery, context, RECOVER)).rejects.toThrow()
    expect(printed()).toMatch(/set image pod\/kafka-0 kafka=example\/kafka:1.*cannot go on.*truncate their records/)
    expect((await run('status')).includes('has a hold by this program')).toBe(isHeld)
  },
)

test('a run that a signal ends after its holds prints the commands that undo them', async () => {
  const { context, printed } = playNamespace({ variables: COMBINED }).terminal('hold')
  const stop = new AbortController()
  const interruption = {
    ...context.interruption,
    signal: stop.signal,
    get exit() {
      return stop.signal.aborted ? 143 : null
    },
  }
  const interrupted = { ...context, interruption }
  const options = { kubernetes: 'shop', kubeContext: 'played' }
  const run = withOperator(interrupted, {}, (operator) => {
    const progress: typeof operator.progress = (event) => {
      if (event.type !== 'result') return
      stop.abort(new InterruptedError('SIGTERM'))
      stop.signal.throwIfAborted()
    }
    return holdUnreadNodes(interrupted, { ...operator, progress }, options)
  })
  await expect(run).rejects.toThrow(InterruptedError)
  expect(printed()).toContain('set image pod/kafka-0 kafka=example/kafka:1')
})

const zookeeperBroker = (id: Scene['variables']): Scene => ({
  variables: {
    ...id,
    KAFKA_ZOOKEEPER_CONNECT: 'zk.invalid:2181',
    KAFKA_LOG_DIRS: 'DATA',
    KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka-0:9092',
  },
  files: { 'DATA/meta.properties': 'version=0\nbroker.id=7\ncluster.id=AAAAAAAAAAAAAAAAAAAAAQ\n' },
})

test('recover goes on in the session that has recorded its holds, and so warns of its settings once after them', async () => {
  const { run, folder } = playNamespace(zookeeperBroker({ KAFKA_BROKER_ID: '7' }))
  writeFileSync(`${folder}/client`, 'acks=all')
  const printed = await run(
    'recover',
    '--yes',
    '--time-limit-ms=1000',
    '--verbose',
    `--command-config=${folder}/client`,
  )
  expect(printed.match(/settings without effect here/g), printed).toHaveLength(2)
})

test.each([{ KAFKA_BROKER_ID: '7' }, {}])('the console offers the holds that recover offers, with %j', async (id) => {
  const { terminal, run } = playNamespace(zookeeperBroker(id))
  const options = { kubernetes: 'shop', kubeContext: 'played' }
  const { context } = terminal('hold')
  await withOperator(context, {}, (operator) => holdUnreadNodes(context, operator, options))
  expect(await whileConnected(context, options, async ({ cluster }) => cluster.found.id)).toBe('AAAAAAAAAAAAAAAAAAAAAQ')
  expect(await run('status', '--json')).toContain('"stopRestarts-7"')
})

/** Starts the console on a terminal, and picks the profile of the played namespace from its list. */
async function pickProfile() {
  await recovery('profiles', 'add', 'shop', '--kubernetes', 'shop', '--kube-context', 'played')
  const { PATH = '', PLAYED = '', KAFKA_RECOVERY_HOME = '' } = process.env
  const screen = startProgram(process.execPath, [bin('kafka-recovery')], { env: { PATH, PLAYED, KAFKA_RECOVERY_HOME } })
  onTestFinished(() => screen.dispose())
  await screen.waitFor('Saved clusters')
  screen.send('\r')
  return screen
}

test('a profile from the list is offered the holds, and the console opens after them', async () => {
  const { run } = playNamespace(zookeeperBroker({ KAFKA_BROKER_ID: '7' }))
  const screen = await pickProfile()
  await screen.waitFor('Type "hold"')
  screen.send('hold\r')
  await screen.waitFor(() => screen.state.alternateScreen)
  expect(await run('status', '--json')).toContain('"stopRestarts-7"')
})

test('Ctrl-C at the holds of a profile from the list exits, and holds nothing', async () => {
  const { writes } = playNamespace(zookeeperBroker({ KAFKA_BROKER_ID: '7' }))
  const screen = await pickProfile()
  await screen.waitFor('Type "hold"')
  screen.send('\x03')
  expect(await screen.exited).toMatchObject({ code: 130 })
  expect(writes()).toEqual([])
})

const SASL = {
  KAFKA_ZOOKEEPER_CONNECT: 'zk.invalid:2181',
  KAFKA_LOG_DIRS: 'DATA',
  KAFKA_LISTENERS: 'SASL_PLAINTEXT://:9092',
}

test.each([{ KAFKA_BROKER_ID: '7' }, {}])(
  'a missing login is named before a hold and by check, with %j',
  async (id) => {
    const { run, writes } = playNamespace({ variables: { ...id, ...SASL } })
    for (const command of [['recover', '--yes'], ['check']])
      expect(await run(...command)).toContain('pod kafka-0 needs a login as --command-config')
    expect(writes()).toEqual([])
  },
)

const GENERATED: Scene = {
  container: { command: ['kafka-server-start.sh', 'CONFIG/own', '--override', 'broker.id=0'] },
  files: {
    'CONFIG/own': 'zookeeper.connect=zk.invalid:2181\nlog.dirs=DATA\nlisteners=SASL_PLAINTEXT://:9092',
    'DATA/meta.properties': 'version=0\nbroker.id=0\ncluster.id=AAAAAAAAAAAAAAAAAAAAAQ\n',
  },
}

test('a login that only the generated settings demand is named right after the hold, with the offer', async () => {
  const { context, printed } = playNamespace(GENERATED).terminal('hold', 'release')
  await expect(runProgram(kafkaRecovery, context, RECOVER)).rejects.toThrow('needs a login')
  expect(printed()).toMatch(/cannot go on: .*needs a login.*Released node 0/)
})

test('a login is not refused for listeners that are only guessed', async () => {
  const { run, folder } = playNamespace(GENERATED)
  const jaas = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="b";'
  writeFileSync(`${folder}/login`, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${jaas}`)
  const printed = await run('recover', '--yes', '--time-limit-ms', '1000', '--command-config', `${folder}/login`)
  expect([printed.includes('The holds are in effect'), printed.includes('needs a login')], printed).toEqual([
    true,
    false,
  ])
})

test.each([
  ['registry:5000/kafka', 'registry:5000/kafka:held-by-kafka-recovery'],
  ['registry:5000/kafka:1', 'registry:5000/kafka:1-held-by-kafka-recovery'],
  ['example/kafka:1@sha256:07af', 'example/kafka:1-held-by-kafka-recovery@sha256:f850'],
  ['registry:5000/kafka@sha512:07af', 'registry:5000/kafka:held-by-kafka-recovery@sha512:f850'],
])('under a policy that refuses invalid names, a pod of %s is held as %s', async (image, held) => {
  const { find, folder } = playNamespace({ variables: COMBINED, container: { image }, parsesImages: true })
  const { supervisor } = await find()
  const imageNow = () => JSON.parse(readFileSync(`${folder}/kafka-0`, 'utf8')).spec.containers[0].image
  const waitFor: ChangeContext['waitFor'] = (check) => expect.poll(check).toBeNull()
  const perform = (kind: ChangeKind) =>
    (supervisor.plan(kind, PLACE) as NodeChange).perform({ disks: localDisks, run: async () => {}, waitFor })
  await perform('hold')
  const { phase, obstacle } = (await supervisor.stateOf(PLACE, localDisks))!
  expect([imageNow(), phase, obstacle]).toEqual([held, 'stopped', undefined])
  await perform('release')
  expect(imageNow()).toBe(image)
})
