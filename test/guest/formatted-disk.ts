import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import { kafkaJars } from '../real-brokers/harness/jars.js'
import { properties, type Settings } from '../real-brokers/harness/server-properties.js'
import { inGuest, KAFKA_VERSION, RUN_FOLDER } from './guest.js'
import { CLUSTER_ID } from './nodes.js'

/** Formats a node's log directory here and copies it into the guest, where formatting would take twenty times as long. */
export async function formatDisk(settings: Settings): Promise<void> {
  const folder = await mkdtemp(join(RUN_FOLDER, 'format-'))
  const [file, data] = [join(folder, 'server.properties'), join(folder, 'data')]
  await writeFile(file, properties({ ...settings, 'log.dirs': data }))
  const { classpath } = await kafkaJars(KAFKA_VERSION)
  const format = ['kafka.tools.StorageTool', 'format', '--cluster-id', CLUSTER_ID, '--config', file]
  await execa('java', ['-XX:TieredStopAtLevel=1', '-cp', classpath, ...format])
  const { stdout } = await execa('tar', ['-C', data, '-c', '.'], { encoding: 'base64' })
  await inGuest(`mkdir -p ${settings['log.dirs']}`, `echo ${stdout} | base64 -d | tar -x -C ${settings['log.dirs']}`)
  await rm(folder, { recursive: true })
}
