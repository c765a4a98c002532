import { randomBytes } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it, vi } from 'vitest'
import { withHold } from '../../src/disks/copy/held-dirs.js'
import { TWIN_SETTINGS } from '../../src/hosts/node-process.js'
import { findDeployment } from '../../src/hosts/supervisors/kubernetes/deployment.js'
import { hostPath } from '../../src/lib/files/host-path.js'
import { GUEST_PATH } from './guest.js'
import { newRun } from './kubernetes/changes.js'
import { GUEST_CONTROL_PLANE } from './kubernetes/control-plane.js'
import { testNamespace } from './kubernetes/namespace.js'
import { apache } from './kubernetes/stateful-sets.js'

const DATA = '/var/lib/kafka/data'
const SOON = { timeout: 400_000, interval: 3_000 }
/** While the disk has the file "unclean", a start fails its liveness probe, as a long recovery of the logs would. */
const COMMAND = `trap 'exit 143' TERM
while [ -e ${DATA}/unclean ]; do : >/tmp/loading; sleep 1; done
rm -f /tmp/loading
echo 'Kafka Server started'
exec /etc/kafka/docker/run`

it('holds, reaches and starts a pod under a real kubelet, and leaves it as it was', async () => {
  vi.stubEnv('PATH', GUEST_PATH)
  const ns = await testNamespace(GUEST_CONTROL_PLANE)
  const container = {
    image: 'guest/stand-in:1',
    command: ['sh', '-c', COMMAND],
    env: [{ name: 'KAFKA_SSL_KEY_PASSWORD', valueFrom: { secretKeyRef: { name: 'key', key: 'password' } } }],
    resources: { limits: { memory: '128Mi' } },
    livenessProbe: {
      exec: { command: ['test', '!', '-e', '/tmp/loading'] },
      timeoutSeconds: 60,
      periodSeconds: 40,
      failureThreshold: 1,
    },
  }
  await ns.create(
    { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'key' }, stringData: { password: 'from-$ecret' } },
    ...apache(ns.name, { set: { replicas: 1 }, pod: { terminationGracePeriodSeconds: 300 }, container }),
  )
  await ns.untilPods(1)
  await ns.kubectl('wait', 'pod/kafka-0', '--for=condition=Ready', '--timeout=10m')
  const before = await ns.describe()
  const { hosts, change, stateOf } = await newRun(ns.name, async (text) => {
    if (text.includes('recovers its logs')) await inPod(`rm ${DATA}/unclean`).catch(() => {})
    await sleep(SOON.interval)
  })
  const inPod = async (script: string): Promise<string> => String((await hosts.disks().shellOf(0).run(script)).output)
  const write = (script: string) =>
    withHold(hosts.disks(), { broker: 0, dirs: [hostPath(0, DATA)] }, () => inPod(script))

  await change('hold', 0)
  expect(await stateOf(0)).toMatchObject({ phase: 'stopped', kinds: ['held'], lastExit: { status: 143 } })
  expect(await hosts.disks().processOf(0)).toBe('stopped')

  await change('startController', 0)
  await vi.waitFor(async () => expect(await hosts.disks().processOf(0)).toBe('controller'), SOON)
  expect(await stateOf(0)).toMatchObject({ phase: 'running', kinds: ['controllerOnly', 'held'] })
  const settings = await inPod(`cat ${TWIN_SETTINGS}`)
  expect(settings).toMatch(
    /ssl.key.password=from-\$ecret\n.*process.roles=controller\nlisteners=CONTROLLER:\/\/:9093\n/s,
  )
  expect(settings).not.toContain('advertised.listeners=')
  expect(await inPod('echo "$JDK_JAVA_OPTIONS"')).toBe(`-XX:MaxRAM=${128 * 2 ** 20}\n`)

  // A template that differs keeps the pod from being replaced.
  const patchSet = (spec: object) => ns.kubectl('patch', 'statefulset/kafka', '-p', JSON.stringify({ spec }))
  const rollout = (partition: number, label: string | null) => ({
    updateStrategy: { rollingUpdate: { partition } },
    template: { metadata: { labels: { rollout: label } } },
  })
  await patchSet(rollout(1, 'pending'))
  await write(`touch ${DATA}/unclean`)
  await change('start', 0)
  expect((await stateOf(0)).kinds).toEqual([])
  await expect(hosts.disks().verifyHold(0)).rejects.toThrow('is not held')
  await vi.waitFor(async () => expect((await stateOf(0)).restarts).toBeGreaterThan(1), SOON)

  await patchSet(rollout(0, null))
  await change('hold', 0)
  await change('start', 0)
  await ns.kubectl('wait', 'pod/kafka-0', '--for=condition=Ready', '--timeout=5m')
  expect(await stateOf(0)).toMatchObject({ phase: 'running', restarts: 0, kinds: [] })
  expect(await ns.describe()).toEqual(before)
})

it('stops a Kafka whose start script has ignored the signal of the hold', async () => {
  vi.stubEnv('PATH', GUEST_PATH)
  const ns = await testNamespace(GUEST_CONTROL_PLANE)
  const container = {
    image: 'guest/kafka:1',
    command: ['sh', '-c', 'sleep 30; exec /etc/kafka/docker/run'],
    livenessProbe: undefined,
  }
  await ns.create(...apache(ns.name, { set: { replicas: 1 }, pod: { terminationGracePeriodSeconds: 300 }, container }))
  await ns.untilPods(1)
  await ns.kubectl('wait', 'pod/kafka-0', '--for=jsonpath={.status.phase}=Running', '--timeout=10m')
  const { change, stateOf } = await newRun(ns.name)
  await change('hold', 0)
  const printed = await ns.kubectl('logs', 'kafka-0', '--container=kafka', '--tail=40')
  // A JVM that gets SIGTERM while it initializes prints this error, and exits with status 1.
  const status = printed.includes('java.lang.InternalError: Bad level') ? 1 : 143
  expect(await stateOf(0), printed).toMatchObject({ phase: 'stopped', lastExit: { status, event: null } })
})

it('relays connections to a port in a pod byte for byte, and closes them there', async () => {
  vi.stubEnv('PATH', GUEST_PATH)
  const ns = await testNamespace(GUEST_CONTROL_PLANE)
  const container = {
    image: 'guest/stand-in:1',
    command: ['sh', '-c', 'nc -ll -p 7000 -e cat & exec /etc/kafka/docker/run'],
    livenessProbe: undefined,
  }
  await ns.create(...apache(ns.name, { set: { replicas: 1 }, container }))
  await ns.untilPods(1)
  await ns.kubectl('wait', 'pod/kafka-0', '--for=condition=Ready', '--timeout=10m')
  const { tunnel } = await findDeployment(ns.name, null, {}, () => Promise.reject(new Error('several clusters')))
  const route = tunnel!({ host: 'kafka-0', port: 7000 })!
  const echoed = async () => {
    const [socket, sent] = [await route.connect(AbortSignal.timeout(60_000)), randomBytes(2 ** 20)]
    const chunks: Buffer[] = []
    socket.on('data', (chunk: Buffer) => chunks.push(chunk)).write(sent)
    await vi.waitFor(() => expect(Buffer.concat(chunks).equals(sent)).toBe(true), SOON)
    return socket
  }
  const sockets = await Promise.all([echoed(), echoed()])
  const connections = () => ns.kubectl('exec', 'kafka-0', '--', 'netstat', '-tn')
  expect(await connections()).toMatch(/:7000 .*ESTABLISHED/)
  for (const socket of sockets) socket.destroy()
  await vi.waitFor(async () => expect(await connections()).not.toMatch(/:7000 .*ESTABLISHED/), SOON)
})
