import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { type AddressInfo, connect } from 'node:net'
import { pipeline } from 'node:stream'
import { createServer } from 'node:tls'
import { execa } from 'execa'
import { expect, it, onTestFinished } from 'vitest'
import { routesTo } from '../../../../src/hosts/supervisors/kubernetes/routes.js'
import { Relays } from '../../../../src/hosts/supervisors/relays.js'
import { connectCluster } from '../../../../src/kafka/cluster/connect.js'
import { sessionOptions } from '../../../../src/kafka/cluster/session-options.js'
import { resolveConnection } from '../../../../src/kafka/config/resolve-connection.js'
import { ownFolder, simulators } from '../../../cli/harness.js'
import { apache, podHost } from '../../../guest/kubernetes/stateful-sets.js'
import { certified, keyPem } from '../../../real-brokers/logins/certificates.js'
import { described } from './described.js'
import { forwarded } from './forwarded.js'

const { path } = ownFolder()
const simulate = simulators()
const HOST = podHost('shop', 'kafka', 'kafka-0')

async function settingsFor(settings: Record<string, string> = {}, login = '') {
  const relays = new Relays()
  onTestFinished(() => relays.stop())
  const node = { ...described(apache('shop', { settings }))[0]!, id: 0 }
  const routes = routesTo([node], { context: 'prod', namespace: 'shop' }, relays, () => node)
  writeFileSync(path('login'), login)
  return (await resolveConnection({ ...routes, commandConfigFile: path('login'), brokerEndpoints: [], readOnly: true }))
    .settings
}

it.each([
  [HOST, HOST, 'connected'],
  ['outside.test', 'outside.test', 'connected'],
  [HOST, 'localhost', 'its certificate is for another host name'],
])('a broker that advertises %s with a certificate for %s: %s', async (advertised, dns, expected) => {
  const { simulator } = await simulate('three-lags')
  const own = certified({ name: 'broker', issuer: null, hosts: [{ dns }, { ip: '127.0.0.1' }] })
  const server = createServer({ cert: own.certificate, key: keyPem(own) }, (socket) =>
    pipeline(socket, connect(Number(simulator.bootstrapServers.split(/[:,]/)[1]), '127.0.0.1'), socket, () => {}),
  ).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  forwarded({ 'kafka-0': (server.address() as AddressInfo).port })
  writeFileSync(path('ca'), own.certificate)
  const settings = await settingsFor(
    { listeners: 'SSL://:9092', 'advertised.listeners': `SSL://${advertised}:9092` },
    `security.protocol=SSL\nssl.truststore.type=PEM\nssl.truststore.location=${path('ca')}`,
  )
  const closed = connectCluster(sessionOptions(settings)).then((cluster) => cluster.close())
  expect(await closed.then(() => 'connected', String)).toContain(expected)
})

it.each([
  ['unable to upgrade connection: container not found ("kafka")', true],
  ['admission webhook "no-exec" denied the request', false],
  ['OCI runtime exec failed: exec: "sh": executable file not found in $PATH', false],
  ['error upgrading connection: pods "kafka-0" is forbidden: User "a" cannot create resource', false],
])('after "%s", the broker counts as down: %s', async (message, isDown) => {
  forwarded({ 'kafka-0': `error: ${message}` })
  await expect(connectCluster(sessionOptions(await settingsFor()))).rejects.toMatchObject({
    attempts: [{ isDown, reason: `${HOST}:9092: kubectl exec failed: ${message}` }],
  })
})

it('does not take a listener that no forward reaches for a broker that is down', async () => {
  await expect(settingsFor({ listeners: `PLAINTEXT://${HOST}:9092` })).rejects.toThrow('no port can be forwarded')
})

it.each([
  { name: 'KAFKA_CLIENT_PASSWORDS', valueFrom: { secretKeyRef: { name: 'users', key: 'client-passwords' } } },
  { name: 'KAFKA_CLIENT_PASSWORDS_FILE', value: '/secrets/client-passwords' },
])('prints a command that writes the login of a chart with $name', async (passwords) => {
  const settings = { listeners: 'SASL_PLAINTEXT://:9092', 'sasl.enabled.mechanisms': 'PLAIN' }
  const env = [{ name: 'KAFKA_CLIENT_USERS', value: 'user1,user2' }, passwords]
  const container = { env, volumeMounts: [{ name: 'sasl', mountPath: '/secrets' }] }
  const pod = { volumes: [{ name: 'sasl', projected: { sources: [{ secret: { name: 'users' } }] } }] }
  const node = { ...described(apache('shop', { settings, container, pod }))[0]!, id: 0 }
  const routes = routesTo([node], { context: 'prod', namespace: 'shop' }, new Relays(), () => node)
  const options = { ...routes, brokerEndpoints: [], readOnly: true }
  const [, command = ''] =
    /of user1 is in Secret users.*file: (.*)/.exec(await resolveConnection(options).then(String, String)) ?? []
  const kubectl =
    'kubectl() { case "$*" in *"prod -n shop get secret users"*client-passwords*) echo first,second ;; esac; }'
  await execa('sh', ['-c', `${kubectl}; ${command}`], { cwd: path('') })
  const { security } = (await resolveConnection({ ...options, commandConfigFile: path('admin.properties') })).settings
  expect(security).toMatchObject({ protocol: 'SASL_PLAINTEXT', sasl: { mechanism: 'PLAIN' } })
  expect(readFileSync(path('admin.properties'), 'utf8')).toContain("username='user1' password='first';")
})

it('does not use the listener of the control plane', async () => {
  const { bootstrapServers } = await settingsFor({
    listeners: 'INTERNAL://:29092,PLANE://:29093',
    'listener.security.protocol.map': 'INTERNAL:PLAINTEXT,PLANE:PLAINTEXT',
    'inter.broker.listener.name': 'INTERNAL',
    'control.plane.listener.name': 'plane',
  })
  expect(bootstrapServers).toMatchObject([{ port: 29092 }])
})

it('asks only controllers that need no login, and forwards to no namesake in another namespace', async () => {
  const { controllers, tunnel } = await settingsFor()
  expect(controllers?.bootstrapServers).toEqual([{ host: HOST, port: 9093 }])
  expect(tunnel?.({ host: podHost('other', 'kafka', 'kafka-0'), port: 9092 })).toBeNull()
  expect((await settingsFor({ 'listener.security.protocol.map': 'CONTROLLER:SSL' })).controllers).toBeUndefined()
})

it("runs the relay in Kafka's container, in the context that was found", async () => {
  const calls = forwarded({ 'kafka-0': 1 })
  await (await settingsFor()).tunnel!({ host: HOST, port: 9092 })!.prepare()
  expect(calls().map(({ line }) => line)).toEqual(['--context prod -n shop exec -i kafka-0 -c kafka'])
})
