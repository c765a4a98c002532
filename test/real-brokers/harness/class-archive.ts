import { existsSync } from 'node:fs'
import { mkdtemp, rename, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePorts } from './free-ports.js'
import { kafkaJars } from './jars.js'
import { KafkaProcess } from './kafka-process.js'

/** Most tests run this version. */
const VERSION = '4.4.0'

/**
 * Before the tests with real brokers: one start and stop of a node writes down its loaded classes, once on a machine. It halves the processor time of
 * each later start (from some 3.5 s to 1.7 s on 4.4.0). Without the archive, or with that of another JVM, brokers start as always.
 */
export function setup(): Promise<void> {
  return archiveClasses(VERSION)
}

export async function archiveClasses(version: string): Promise<void> {
  const jars = await kafkaJars(version)
  if (existsSync(jars.classArchive)) return
  const folder = await mkdtemp(join(tmpdir(), 'kafka-recovery-classes-'))
  const [port, controllerPort] = await freePorts(2)
  if (port === undefined || controllerPort === undefined) throw new Error('no ports for the node that archives classes')
  const properties = join(folder, 'server.properties')
  const settings = [
    'process.roles=broker,controller',
    'node.id=1',
    `listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
    `controller.quorum.voters=1@127.0.0.1:${controllerPort}`,
    'controller.listener.names=CONTROLLER',
    `log.dirs=${join(folder, 'data')}`,
  ]
  await writeFile(properties, `${settings.join('\n')}\n`)
  // Written beside it first: an archive that was cut short is none.
  const unfinished = `${jars.classArchive}.${process.pid}`
  const node = new KafkaProcess({
    name: `the node that archives classes (Kafka ${version})`,
    jars: { ...jars, classArchive: unfinished },
    properties,
    logFile: join(folder, 'server.log'),
    port,
    archivesClasses: true,
  })
  try {
    await node.launch('format-and-start', ['--cluster-id', 'classes-of-kafka-node1'])
    await node.untilAnswering()
    await node.end('SIGTERM', 300_000)
    await rename(unfinished, jars.classArchive)
  } finally {
    await node.end('SIGKILL')
    await rm(folder, { recursive: true, force: true })
    await rm(unfinished, { force: true })
  }
}
