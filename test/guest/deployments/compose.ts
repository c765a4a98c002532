import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Settings } from '../../real-brokers/harness/server-properties.js'
import { docker, RUN_FOLDER } from '../guest.js'
import { CLUSTER_ID, clientPort, KAFKA_OPTS, NODE_SETTINGS, NODES } from '../nodes.js'
import type { Deployment } from './deployment.js'

const PROJECT = 'shop'
const FOLDER = join(RUN_FOLDER, PROJECT)
const LOG_DIR = '/var/lib/kafka/data'

const lines = (text: string): string[] => text.split('\n').filter((line) => line !== '')

/** What all services have in common. The log directory is the root of a volume that has the service's name. */
export function commonTo(service: string): object {
  return {
    pull_policy: 'never',
    hostname: service,
    restart: 'always',
    // Starting nodes take all processors, which must not starve the engine and the helpers.
    cpu_shares: 256,
    volumes: [`${service}:${LOG_DIR}`],
  }
}

export function variablesOf(settings: Settings): string[] {
  const variables = Object.entries(settings).map(
    ([key, value]) => `KAFKA_${key.toUpperCase().replaceAll('.', '_')}=${value}`,
  )
  return [`KAFKA_OPTS=${KAFKA_OPTS}`, ...variables]
}

export function serviceOf(node: number, voters: readonly number[] = NODES): object {
  const variables = variablesOf({
    ...NODE_SETTINGS,
    'node.id': String(node),
    'log.dirs': LOG_DIR,
    'offsets.topic.replication.factor': String(voters.length),
    listeners: 'PLAINTEXT://:19092,CONTROLLER://:9093,PLAINTEXT_HOST://:9092',
    'advertised.listeners': `PLAINTEXT://kafka-${node}:19092,PLAINTEXT_HOST://localhost:${clientPort(node)}`,
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT',
    'inter.broker.listener.name': 'PLAINTEXT',
    'controller.quorum.voters': voters.map((voter) => `${voter}@kafka-${voter}:9093`).join(),
  })
  return {
    ...commonTo(`kafka-${node}`),
    image: 'guest/kafka',
    ports: [`${clientPort(node)}:9092`],
    environment: [`CLUSTER_ID=${CLUSTER_ID}`, ...variables],
  }
}

const volumes = async (): Promise<string[]> =>
  lines(await docker('volume', 'ls', '--quiet', `--filter=name=${PROJECT}`))

/** The services' containers, and any helper that uses their disks. */
async function containers(): Promise<string[]> {
  const filters = (await volumes()).map((volume) => `--filter=volume=${volume}`)
  return filters.length === 0 ? [] : lines(await docker('ps', '-aq', ...filters)).sort()
}

/**
 * A Compose project. Each service has what `commonTo` gives it.
 * @param nameOf gives a node's service
 * @param settingsFile is where the nodes' image writes their settings
 */
export function projectOf(
  services: object,
  nameOf: (node: number) => string,
  settingsFile = '/opt/kafka/config/server.properties',
): Deployment {
  const containerOf = (node: number): string => `${PROJECT}-${nameOf(node)}-1`
  return {
    name: 'docker',
    options: ['--docker'],
    folder: FOLDER,
    logDirOf: (node) => `/var/lib/docker/volumes/${PROJECT}_${nameOf(node)}/_data`,

    async create() {
      const named = Object.fromEntries(Object.keys(services).map((service) => [service, {}]))
      await mkdir(FOLDER, { recursive: true })
      await writeFile(join(FOLDER, 'compose.yaml'), JSON.stringify({ services, volumes: named }, null, 2))
      await docker('compose', '--project-directory', FOLDER, 'up', '--detach')
    },

    async remove() {
      const left = await containers()
      if (left.length > 0) await docker('rm', '--force', '--volumes', ...left)
      const disks = await volumes()
      if (disks.length > 0) await docker('volume', 'rm', ...disks)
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
          [...new Set(NODES.map(containerOf))].map((container) => docker('exec', container, 'sort', settingsFile)),
        ),
      }
    },
  }
}

/** Like Apache's example, the project has a bridge and publishes no controller port. */
export const compose = projectOf(
  Object.fromEntries(NODES.map((node) => [`kafka-${node}`, serviceOf(node)])),
  (node) => `kafka-${node}`,
)
