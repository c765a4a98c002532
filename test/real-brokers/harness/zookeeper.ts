import { mkdir, writeFile } from 'node:fs/promises'
import { connect } from 'node:net'
import { join } from 'node:path'
import { TestBroker } from './broker.js'
import { type ClusterOptions, TestCluster } from './cluster.js'
import { freePorts } from './free-ports.js'
import { kafkaJars } from './jars.js'
import { KafkaProcess } from './kafka-process.js'
import { temporaryFolder } from './leftovers.js'
import { zookeeperBrokerProperties, zookeeperProperties } from './server-properties.js'
import { until } from './until.js'

/**
 * A cluster in ZooKeeper mode (Kafka 3): a ZooKeeper server from the jars that Kafka brings along, and brokers. Anyone who died is
 * noticed only while some broker runs. Dispose it, whatever happens.
 */
export async function startZookeeperCluster(options: Omit<ClusterOptions, 'elr'>): Promise<TestCluster> {
  const { version, brokers: count = 3, logDirsPerBroker = 2, config = {} } = options
  const jars = await kafkaJars(version)
  const folder = temporaryFolder()
  const [zookeeperPort, ...ports] = await freePorts(count + 1)
  if (zookeeperPort === undefined) throw new Error('no port for ZooKeeper')

  async function nodeOf(name: string, port: number, properties: string, probe?: (port: number) => Promise<void>) {
    const home = join(folder, name)
    await mkdir(home, { recursive: true })
    const file = join(home, 'server.properties')
    await writeFile(file, properties)
    const title = `${name} (Kafka ${version}, ZooKeeper mode)`
    const logFile = join(home, 'server.log')
    return new KafkaProcess({ name: title, jars, properties: file, logFile, port, ...(probe ? { probe } : {}) })
  }

  const data = join(folder, 'zookeeper', 'data')
  const zookeeper = await nodeOf('zookeeper', zookeeperPort, zookeeperProperties(zookeeperPort, data), serves)
  const brokers: TestBroker[] = []
  for (const [index, port] of ports.entries()) {
    const id = index + 1
    const name = `broker${id}`
    const logDirs = Array.from({ length: logDirsPerBroker }, (_, dir) => join(folder, name, `disk${dir + 1}`))
    for (const dir of logDirs) await mkdir(dir, { recursive: true })
    const layout = { id, port, logDirs, config: { ...config, ...options.brokerConfig?.({ id, port }) } }
    const process = await nodeOf(name, port, zookeeperBrokerProperties(layout, zookeeperPort))
    brokers.push(new TestBroker(id, port, logDirs, process, []))
  }
  const cluster = new TestCluster(version, null, folder, zookeeper, brokers)
  try {
    await zookeeper.launch('zookeeper')
    await zookeeper.untilAnswering()
    // The first one there is the controller: the last one, which tests leave running.
    await brokers.at(-1)?.start()
    await cluster.start(...brokers.slice(0, -1).map(({ id }) => id))
    await cluster.untilAlive(brokers.map(({ id }) => id))
    return cluster
  } catch (error) {
    await cluster.dispose()
    throw error
  }
}

/** Waits until ZooKeeper has dropped the registrations of all brokers, which outlive a kill by a session timeout. */
export function untilSessionsExpired({ controller }: TestCluster): Promise<void> {
  return until('the sessions of the brokers to expire', async () => {
    await expectAnswer(controller.options.port, 'dump', 'Sessions with Ephemerals (0)')
    return { done: undefined }
  })
}

function serves(port: number): Promise<void> {
  return expectAnswer(port, 'srvr', 'Mode: standalone')
}

/** Sends one of ZooKeeper's four-letter words, and rejects unless the answer has the `expected` text. */
function expectAnswer(port: number, word: string, expected: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: '127.0.0.1', port }, () => socket.write(word))
    // While it starts it may take a connection and say nothing: then it is asked again.
    socket.setTimeout(5_000, () => socket.destroy(new Error('ZooKeeper said nothing within 5 s')))
    let said = ''
    socket.on('data', (piece) => {
      said += piece.toString()
    })
    socket.on('error', reject)
    socket.on('close', () => {
      if (said.includes(expected)) resolve()
      else reject(new Error(`ZooKeeper said: ${said}`))
    })
  })
}
