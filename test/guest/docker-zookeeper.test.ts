import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import { afterAll, expect, test } from 'vitest'
import { commonTo, projectOf, variablesOf } from './deployments/compose.js'
import { inGuest, librariesOf, RUN_FOLDER } from './guest.js'
import { clientPort } from './nodes.js'
import { expectOnlyBrokerRecovered } from './only-broker.js'

const IMAGE = 'guest/kafka-3'
const PORT = clientPort(1)
const GENERATED_ID = 1001

const zookeeper = {
  ...commonTo('zookeeper'),
  image: IMAGE,
  environment: ['COMPONENT=zookeeper', 'ZOOKEEPER_CLIENT_PORT=2181', ...variablesOf({})],
}
const kafka = {
  ...commonTo('kafka'),
  image: IMAGE,
  depends_on: ['zookeeper'],
  ports: [`${PORT}:9092`],
  environment: [
    'COMPONENT=kafka',
    ...variablesOf({
      'zookeeper.connect': 'zookeeper:2181',
      'zookeeper.connection.timeout.ms': '120000',
      listeners: 'PLAINTEXT://:29092,PLAINTEXT_HOST://:9092',
      'advertised.listeners': `PLAINTEXT://kafka:29092,PLAINTEXT_HOST://localhost:${PORT}`,
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT',
      'offsets.topic.replication.factor': '1',
      'log.cleaner.dedupe.buffer.size': '2097152',
    }),
  ],
}
const project = projectOf({ zookeeper, kafka }, () => 'kafka', '/etc/kafka/kafka.properties')
afterAll(project.remove)

async function buildImage(): Promise<void> {
  const files = fileURLToPath(new URL('zookeeper-image', import.meta.url))
  const jars = dirname(await librariesOf('3.9.2'))
  const context = execa({ buffer: false })`tar -c -C ${files} . -C ${jars} libs`
  await context.pipe`${join(RUN_FOLDER, 'bin/docker')} build --tag ${IMAGE} -`
}

test('an only broker with ZooKeeper and a generated id is recovered from a crash loop', async () => {
  await buildImage()
  await project.create()
  await expectOnlyBrokerRecovered(project, 'zookeeper', PORT)
  expect(await inGuest(`cat ${project.logDirOf(GENERATED_ID)}/meta.properties`)).toContain(`broker.id=${GENERATED_ID}`)
})
