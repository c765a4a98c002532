import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { docker, RUN_FOLDER } from '../guest.js'
import { CLUSTER_ID, clientPort, KAFKA_OPTS, NODE_SETTINGS, NODES } from '../nodes.js'
import type { Deployment } from './deployment.js'

const PROJECT = 'shop'
const FOLDER = join(RUN_FOLDER, PROJECT)
const LOG_DIR = '/var/lib/kafka/data'

const containerOf = (node: number): string => `${PROJECT}-kafka-${node}-1`
const volumeOf = (node: number): string => `${PROJECT}_data-${node}`
const lines = (text: string): string[] => text.split('\n').filter((line) => line !== '')

export function serviceOf(node: number, voters: readonly number[] = NODES): object {
  const settings = Object.entries({
    ...NODE_SETTINGS,
    'node.id': String(node),
    'log.dirs': LOG_DIR,
    listeners: 'PLAINTEXT://:19092,CONTROLLER://:9093,PLAINTEXT_HOST://:9092',
    'advertised.listeners': `PLAINTEXT://kafka-${node}:19092,PLAINTEXT_HOST://localhost:${clientPort(node)}`,
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT',
    'inter.broker.listener.name': 'PLAINTEXT',
    'controller.quorum.voters': voters.map((voter) => `${voter}@kafka-${voter}:9093`).join(),
  }).map(([key, value]) => `KAFKA_${key.toUpperCase().replaceAll('.', '_')}=${value}`)
  return {
    image: 'guest/kafka',
    pull_policy: 'never',
    hostname: `kafka-${node}`,
    restart: 'always',
    // Starting nodes take all processors, which must not starve the engine and the helpers.
    cpu_shares: 256,
    ports: [`${clientPort(node)}:9092`],
    volumes: [`data-${node}:${LOG_DIR}`],
    environment: [`CLUSTER_ID=${CLUSTER_ID}`, `KAFKA_OPTS=${KAFKA_OPTS}`, ...settings],
  }
}

/** The nodes' containers, and any helper that uses their disks. */
async function containers(): Promise<string[]> {
  return lines(await docker('ps', '-aq', ...NODES.map((node) => `--filter=volume=${volumeOf(node)}`))).sort()
}

export async function createProject(services: object): Promise<void> {
  const volumes = Object.fromEntries(NODES.map((node) => [`data-${node}`, {}]))
  await mkdir(FOLDER, { recursive: true })
  await writeFile(join(FOLDER, 'compose.yaml'), JSON.stringify({ services, volumes }, null, 2))
  await docker('compose', '--project-directory', FOLDER, 'up', '--detach')
}

/** Like Apache's example, the project has a bridge and publishes no controller port. A log directory is a volume's root. */
export const compose: Deployment = {
  name: 'docker',
  options: ['--docker'],
  folder: FOLDER,
  logDirOf: (node) => `/var/lib/docker/volumes/${volumeOf(node)}/_data`,

  create: () => createProject(Object.fromEntries(NODES.map((node) => [`kafka-${node}`, serviceOf(node)]))),

  async remove() {
    const left = await containers()
    if (left.length > 0) await docker('rm', '--force', '--volumes', ...left)
    const volumes = lines(await docker('volume', 'ls', '--quiet', `--filter=name=${PROJECT}`))
    if (volumes.length > 0) await docker('volume', 'rm', ...volumes)
  },

  async processOf(node) {
    const format = '{"pid": {{.State.Pid}}, "restarts": {{.RestartCount}}}'
    return JSON.parse(await docker('inspect', '--format', format, containerOf(node)))
  },

  outputOf: (node) => docker('logs', '--tail', '5000', containerOf(node)),

  async describe() {
    const format = '{{.Name}} {{.Id}} {{.State.Status}} {{json .HostConfig.RestartPolicy}} {{json .Config}}'
    const mounts = '{{range .Mounts}}{{println $.Name .Name .Destination}}{{end}}'
    const all = await containers()
    return {
      containers: lines(await docker('inspect', '--format', format, ...all)),
      mounts: lines(await docker('inspect', '--format', mounts, ...all)).sort(),
      named: lines(await docker('ps', '--all', '--format={{.Names}}', `--filter=name=${PROJECT}`)).sort(),
      settings: await Promise.all(
        NODES.map((node) => docker('exec', containerOf(node), 'sort', '/opt/kafka/config/server.properties')),
      ),
    }
  },
}
