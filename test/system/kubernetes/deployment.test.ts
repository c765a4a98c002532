import { readFileSync, writeFileSync } from 'node:fs'
import { afterEach, expect, it, vi } from 'vitest'
import { Hosts } from '../../../src/hosts/hosts.js'
import { findDeployment } from '../../../src/hosts/supervisors/kubernetes/deployment.js'
import { PERMISSIONS } from '../../../src/hosts/supervisors/kubernetes/permissions.js'
import { ownFolder, recovery, simulators } from '../../cli/harness.js'
import { type Namespace, testNamespace } from '../../guest/kubernetes/namespace.js'
import { apache, bitnami, confluent } from '../../guest/kubernetes/stateful-sets.js'
import { reportPod } from '../../guest/kubernetes/statuses.js'
import { createStrimzi } from '../../guest/kubernetes/strimzi.js'
import { forwarded } from '../../hosts/supervisors/kubernetes/forwarded.js'

ownFolder()
const simulate = simulators()
afterEach(() => void vi.unstubAllEnvs())

const READING = PERMISSIONS.filter(({ access }) => access === 'read')
const PLAIN = { protocol: 'PLAINTEXT', mechanism: null, hasCertificate: false }

async function logIn(namespace: Namespace, permissions = READING) {
  const user = await namespace.user(
    permissions.map(({ group = '', resource, verbs }) => ({ apiGroups: [group], resources: [resource], verbs })),
  )
  for (const [name, value] of Object.entries(user.env)) vi.stubEnv(name, value)
  return user
}

it('tells the four layouts in one namespace apart while no container runs', async () => {
  const namespace = await testNamespace()
  const { name } = namespace
  await namespace.create(
    ...apache(name, { name: 'a', set: { podManagementPolicy: 'OrderedReady' } }),
    ...bitnami(name, 'controller', { name: 'b' }),
    ...bitnami(name, 'broker', { name: 'b' }),
    ...confluent(name, { name: 'c' }),
  )
  await createStrimzi(namespace, [3, 7])
  const { env } = await logIn(namespace)
  const find = (cluster: string) => findDeployment(name + cluster, null, {}, async () => null)
  await expect(find('')).rejects.toThrow(
    ['a', 'b', 'c', 'shop'].map((one) => `--kubernetes ${name}/${one}`).join(' or '),
  )
  const found = await Promise.all(['/a', '/b-broker', '/c-1', '/shop'].map(find))

  // The operator leaves the context in another terminal.
  writeFileSync(
    env.KUBECONFIG,
    readFileSync(env.KUBECONFIG, 'utf8').replace(/current-context:.*/, 'current-context: other'),
  )
  const seen = found.map(async ({ supervisor, warnings }) => {
    const ids = (await supervisor.findNodes()).map(({ broker }) => broker)
    const { logDirs } = await new Hosts(null, true, null, supervisor).disks().layoutOf(ids.at(-1)!)
    return [ids.join(), ...logDirs, ...warnings]
  })
  expect(await Promise.all(seen)).toEqual([
    ['0,1,2', 'broker-2:/var/lib/kafka/data'],
    ['0,1,2,100,101,102', 'broker-102:/bitnami/kafka/data'],
    ['1,2,3', 'broker-3:/var/lib/kafka/data'],
    ['3,7', 'broker-7:/var/lib/kafka/data-0/kafka-log7'],
  ])
  expect(found[1]!.findBrokers(PLAIN)[0]).toMatchObject({
    problem: expect.stringContaining('listener CLIENT (SASL_PLAINTEXT, PLAIN or'),
  })
  expect(found[3]!.findBrokers({ ...PLAIN, protocol: 'SSL', hasCertificate: true })[0]).toMatchObject({
    endpoint: { port: 9093 },
    isAdvertised: true,
  })
})

it('reads a cluster through its forwards, shows why a pod is down, and changes no object', async () => {
  const { simulator } = await simulate('three-lags')
  const namespace = await testNamespace()
  const settings = {
    listeners: 'PLAINTEXT://:9092',
    'advertised.listeners': 'PLAINTEXT://127.0.0.1:1',
    'ssl.key.password': 'secret-of',
  }
  await namespace.create(
    ...apache(namespace.name, { settings, set: { replicas: simulator.ports.size, ordinals: { start: 1 } } }),
  )
  await namespace.untilPods(simulator.ports.size)
  const [down] = [...simulator.ports].find(([, port]) => !simulator.bootstrapServers.includes(`:${port}`))!
  await reportPod(namespace, `kafka-${down}`, 'outOfMemory')
  const { requests } = await logIn(namespace)
  forwarded(Object.fromEntries([...simulator.ports].map(([id, port]) => [`kafka-${id}`, port])))
  const run = async (...words: string[]) => {
    const { stdout, stderr } = await recovery(...words, '--kubernetes', namespace.name)
    expect(stdout + stderr).not.toContain('secret-of')
    return stdout.replace(/[\s\\]+/g, ' ')
  }

  const status = await run('status', '--all')
  expect(status).toContain('It ran out of memory')
  expect(status).toContain(`its claim data-kafka-${down} is not bound`)
  expect(status).toContain(`recover --kubernetes ${namespace.name}/kafka --kube-context test-bed`)
  await run('recover', '--dry-run')
  await run('recover', '--yes', '--read-only')
  expect((await requests()).filter((request) => !/^(get|list) (?!secrets)/.test(request))).toEqual([])
  expect(await run('check')).toContain('The permission "patch pods" is MISSING.')
})

it('says why the only pod is down, although nothing can be read', async () => {
  const namespace = await testNamespace()
  await namespace.create(...apache(namespace.name, { set: { replicas: 1 } }))
  await namespace.untilPods(1)
  await reportPod(namespace, 'kafka-0', 'outOfMemory')
  await logIn(namespace)
  expect((await recovery('status', '--kubernetes', namespace.name)).stderr).toContain('It ran out of memory')
})

it.each(['pods', 'pods/exec'])('check names each missing permission, also without %s', async (missing) => {
  const namespace = await testNamespace()
  await namespace.create(...apache(namespace.name, { set: { replicas: 1 } }))
  await logIn(
    namespace,
    PERMISSIONS.filter(({ resource }) => ![missing, 'events'].includes(resource)),
  )
  const { exit, stderr } = await recovery('check', '--kubernetes', namespace.name)
  expect(exit).not.toBe(0)
  expect(stderr).toMatch(new RegExp(`(list|create) ${missing}[,"]`))
  expect(stderr).toContain('list events')
  expect(stderr).not.toContain('pods/log')
})

it('refuses wrong options in one line', async () => {
  const namespace = await testNamespace()
  await namespace.create(...apache(namespace.name, { set: { replicas: 0 } }))
  await logIn(namespace)
  for (const [line, message] of Object.entries({
    [`--kubernetes ${namespace.name}`]: 'StatefulSet kafka is scaled to 0',
    '--kubernetes a/b/c': 'takes NAMESPACE or NAMESPACE/NAME',
    '--kubernetes a --kube-context none': 'of context none cannot be read',
    '--kubernetes a --docker': 'cannot be used with',
    '--kube-context a': 'needs --kubernetes',
  })) {
    const { exit, stderr } = await recovery('status', ...line.split(' '))
    expect([exit, ...stderr.trim().split('\n')]).toEqual([2, expect.stringContaining(message)])
  }
})
