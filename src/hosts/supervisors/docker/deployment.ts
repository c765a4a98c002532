import type { HostSettings } from '../../../kafka/config/host-settings.js'
import type { FindBrokers } from '../../../kafka/config/resolve-connection.js'
import { InputFileError } from '../../../lib/input-file-error.js'
import type { Supervisor } from '../../supervisor.js'
import { allContainers, findDaemon } from './client.js'
import { type DockerCluster, findClusters } from './clusters.js'
import { brokersOf } from './endpoints.js'
import { noVolumeText } from './node.js'
import { removeLeftovers } from './own-containers.js'
import { dockerSupervisor } from './supervisor.js'

/** A cluster in Docker, with all that a command needs to work on it. */
export interface Deployment {
  readonly name: string
  readonly containers: readonly string[]
  readonly warnings: readonly string[]
  readonly findBrokers: FindBrokers
  readonly supervisor: Supervisor
}

/**
 * Finds the cluster that --docker means.
 * @param choose asks the operator which of several clusters is meant. Null if there is no answer.
 * @throws InputFileError in one line
 */
export async function findDeployment(
  name: string | null,
  given: Partial<HostSettings>,
  choose: (names: readonly string[]) => Promise<string | null>,
): Promise<Deployment> {
  const [all, daemon] = await Promise.all([allContainers(), findDaemon()])
  const [clusters] = await Promise.all([
    findClusters(all, name, process.cwd(), given),
    removeLeftovers(all, Date.now() + daemon.clockOffsetMs),
  ])
  if (clusters.length === 0) {
    const others = name === null ? [] : await findClusters(all, null, '', {})
    throw new InputFileError(
      others.length === 0
        ? 'Docker has no container of a Kafka node, running or stopped. Check "docker ps --all" and "docker context ls".'
        : `Docker has no Kafka cluster named ${name}: ${choicesText(others)}`,
    )
  }
  const chosen = clusters.length === 1 ? clusters[0]?.name : await choose(clusters.map((one) => one.name))
  const cluster = clusters.find((one) => one.name === chosen)
  if (cluster === undefined) throw new InputFileError(`Docker has several Kafka clusters: ${choicesText(clusters)}`)
  refuseSharedIds(cluster)
  return {
    name: cluster.name,
    containers: cluster.nodes.map(({ container }) => container.name),
    warnings: cluster.nodes.flatMap((node) => noVolumeText(node) ?? []),
    findBrokers: (protocol) => brokersOf(cluster.nodes, protocol, daemon.host, all),
    supervisor: dockerSupervisor(cluster, daemon, given),
  }
}

function choicesText(clusters: readonly DockerCluster[]): string {
  return `give ${clusters.map(({ name }) => `--docker ${name}`).join(' or ')}`
}

function refuseSharedIds({ nodes }: DockerCluster): void {
  for (const { id } of nodes) {
    const names = nodes.flatMap((node) => (node.id === id ? node.container.name : []))
    if (names.length > 1)
      throw new InputFileError(
        `Containers ${names.join(' and ')} have the same node id ${id}, so --docker cannot choose. Correct the id, or use --host-prefix instead.`,
      )
  }
}
