import { connect } from 'node:net'
import kafkajs from 'kafkajs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { findDeployment } from '../../src/hosts/supervisors/docker/deployment.js'
import { compose, createProject, serviceOf } from './deployments/compose.js'
import { GUEST_PATH, PATIENTLY } from './guest.js'
import { crashLoop } from './incidents.js'
import { Operator } from './operator.js'

const SLOWLY = { timeout: PATIENTLY.deadlineMs, interval: PATIENTLY.everyMs }
const RECORDS = 100

test('an only broker without a published port is recovered from a crash loop by one command', async () => {
  vi.stubEnv('PATH', GUEST_PATH)
  onTestFinished(() => compose.remove().finally(vi.unstubAllEnvs))
  await createProject({ 'kafka-2': { ...serviceOf(2, [2]), ports: [] } })
  const { tunnel, containers } = await findDeployment('shop', {}, async () => null)
  const entrance = await tunnel!({ host: containers[0]!, port: 19092 })!
  const client = new kafkajs.Kafka({
    brokers: ['kafka-2:19092'],
    socketFactory: ({ onConnect }) => connect(entrance, onConnect),
    connectionTimeout: 30_000,
    retry: { retries: 100, maxRetryTime: 5_000 },
    logLevel: kafkajs.logLevel.NOTHING,
  })
  const [admin, producer] = [client.admin(), client.producer()]
  onTestFinished(async () => void (await Promise.all([admin.disconnect(), producer.disconnect()])))
  await Promise.all([admin.connect(), producer.connect()])
  await admin.createTopics({
    topics: [{ topic: 'events', numPartitions: 1, replicationFactor: 1 }],
    waitForLeaders: false,
    timeout: 60_000,
  })
  const write = () => producer.send({ topic: 'events', messages: Array(RECORDS).fill({ value: 'x' }) })
  await vi.waitFor(write, SLOWLY)
  await producer.disconnect()

  await crashLoop(compose)
  await new Operator(compose, 'unpublished').succeed('recover', '--yes')
  await producer.connect()
  expect(await write()).toMatchObject([{ baseOffset: String(RECORDS), logStartOffset: '0' }])
})
