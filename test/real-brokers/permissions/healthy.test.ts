import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { BROKER_RESOURCE } from '../../../src/kafka/protocol/rpc/describe-configs.js'
import { ownFolder, recovery } from '../../cli/harness.js'
import { startLoad } from '../harness/live-load.js'
import { setConfig } from '../harness/set-config.js'
import { type GuardedCluster, startGuardedCluster } from './guarded-cluster.js'

const ONE_WAY_MS = 250

ownFolder()
let guarded: GuardedCluster
beforeAll(async () => {
  guarded = await startGuardedCluster([{ name: 'viewer', allowed: { topics: { '*': ['Describe'] } } }])
})
afterAll(() => guarded?.kafka.dispose())

/** Expects no alarm, fault or step while clients work on a new topic. Returns the text of `status`. */
async function expectQuiet(topic: string, ...connection: string[]): Promise<string> {
  const topics = [{ name: topic, assignment: [[1, 2, 3]] }]
  await guarded.kafka.createTopics(topics)
  const load = await startLoad(guarded.kafka, topics)
  await load.untilFlowing(20)
  const status = JSON.parse((await recovery('status', '--json', ...connection)).stdout)
  expect(status).toMatchObject({ alarms: [], steps: [], service: { faults: [] } })
  const { exit, stdout } = await recovery('recover', '--yes', '--json', ...connection)
  expect([exit, JSON.parse(stdout).performed]).toEqual([0, []])
  expect(await load.finish()).toMatchObject({ missing: 0, moved: 0 })
  return (await recovery('status', ...connection)).stdout
}

async function slowLinkTo(port: number): Promise<string> {
  const relay = (from: Socket, to: Socket) =>
    from
      .on('data', (bytes) => setTimeout(() => to.write(bytes), ONE_WAY_MS))
      .on('error', () => to.destroy())
      .on('close', () => to.destroy())
  const server = createServer((client) => {
    const broker = connect(port, '127.0.0.1')
    relay(client, broker)
    relay(broker, client)
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}

test('a healthy cluster is quiet for a principal that may only describe topics', async () => {
  const login = ['--command-config', guarded.clientFile('viewer')]
  expect(await expectQuiet('viewed', '--bootstrap-server', guarded.bootstrapServers, ...login)).toMatch(/not checked/i)
})

test('a healthy cluster is well over a slow link', async () => {
  const links = await Promise.all(guarded.kafka.brokers.map(({ port }) => slowLinkTo(port)))
  const endpoints = links.flatMap((link, index) => ['--broker-endpoint', `${index + 1}=${link}`])
  expect(await expectQuiet('far', '--bootstrap-server', links.join(), ...endpoints)).toContain('all is well')
})

test('a follower that its throttle keeps from copying is no fault', async () => {
  const { kafka } = guarded
  const config = { 'leader.replication.throttled.replicas': '0:1' }
  await kafka.createTopics([{ name: 'moved', assignment: [[1]], config }])
  await setConfig(kafka, BROKER_RESOURCE, '1', 'leader.replication.throttled.rate', '1')
  for (let batch = 0; batch < 40; batch += 1) await kafka.produce('moved', 0, ['x'.repeat(900_000)])
  expect(await kafka.reorder('moved', 0, [1, 2])).toBe(0)
  await expectQuiet('beside', '--bootstrap-server', kafka.bootstrapServers)
  expect(await kafka.describe('moved')).toMatchObject([{ isr: [1] }])
})
