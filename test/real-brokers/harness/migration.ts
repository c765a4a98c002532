import { appendFile, mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { Metadata } from '../../../src/kafka/protocol/rpc/metadata.js'
import type { TestCluster } from './cluster.js'
import { freePorts } from './free-ports.js'
import { kafkaJars } from './jars.js'
import { KafkaProcess } from './kafka-process.js'
import { controllerProperties, properties } from './server-properties.js'
import { until } from './until.js'

/**
 * Migrates a cluster of Kafka 3.9 up to the dual-write phase: a KRaft controller leads brokers in ZooKeeper mode.
 * @returns that controller
 */
export async function beginMigration(kafka: TestCluster): Promise<KafkaProcess> {
  const { clusterId } = await kafka.anyBroker().ask(Metadata, { topics: [], allowAutoTopicCreation: false })
  const [port = 0] = await freePorts(1)
  const at = { id: 100, host: '127.0.0.1', port }
  const fileOf = (node: string) => join(kafka.folder, node, 'server.properties')
  const [, zookeeper = ''] = /^zookeeper\.connect=(.*)$/m.exec(await readFile(fileOf('broker1'), 'utf8')) ?? []
  const config = {
    'zookeeper.metadata.migration.enable': 'true',
    'zookeeper.connect': zookeeper,
    'controller.quorum.voters': `${at.id}@${at.host}:${port}`,
    'controller.listener.names': 'CONTROLLER',
    'inter.broker.listener.name': 'PLAINTEXT',
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
  }
  const home = join(kafka.folder, 'controller')
  await mkdir(home)
  await writeFile(
    fileOf('controller'),
    controllerProperties({ ...at, logDirs: [join(home, 'metadata')], controller: at, config }),
  )
  const controller = new KafkaProcess({
    name: 'the controller of the migration',
    jars: await kafkaJars(kafka.version),
    properties: fileOf('controller'),
    logFile: join(home, 'server.log'),
    port,
  })
  onTestFinished(() => controller.end('SIGKILL'))
  await controller.launch('format-and-start', ['--cluster-id', `${clusterId}`])
  for (const broker of kafka.brokers) {
    await broker.stop()
    await appendFile(fileOf(`broker${broker.id}`), properties({ ...config, 'inter.broker.protocol.version': '3.9' }))
  }
  await kafka.start(...kafka.brokers.map(({ id }) => id))
  await until('the dual-write phase', async () => {
    const log = await controller.log()
    return log.includes('to DUAL_WRITE') ? { done: undefined } : { seen: log.slice(-1_000) }
  })
  return controller
}
