import type { HostSettings } from '../../../kafka/config/host-settings.js'
import { InputFileError } from '../../../lib/input-file-error.js'
import { type ChooseCluster, chooseCluster, type Deployment, refuseSharedIds } from '../deployment.js'
import { allContainers, findDaemon } from './client.js'
import { findClusters } from './clusters.js'
import { brokersOf } from './endpoints.js'
import { noVolumeText } from './node.js'
import { removeLeftovers } from './own-containers.js'
import { dockerSupervisor } from './supervisor.js'

/** Finds the cluster that --docker means. @throws InputFileError in one line */
export async function findDeployment(
  name: string | null,
  given: Partial<HostSettings>,
  choose: ChooseCluster,
): Promise<Deployment> {
  const [all, daemon] = await Promise.all([allContainers(), findDaemon()])
  const [clusters] = await Promise.all([
    findClusters(all, name, process.cwd(), given),
    removeLeftovers(all, Date.now() + daemon.clockOffsetMs),
  ])
  const offered = clusters.length === 0 && name !== null ? await findClusters(all, null, '', {}) : clusters
  if (offered.length === 0)
    throw new InputFileError(
      'Docker has no container of a Kafka node, running or stopped. Check "docker ps --all" and "docker context ls".',
    )
  const cluster = await chooseCluster(
    clusters,
    { place: 'Docker', option: '--docker ', wanted: name, all: offered },
    choose,
  )
  const named = cluster.nodes.map(({ id, container }) => ({ id, name: container.name }))
  refuseSharedIds(named, 'Containers', '--docker')
  return {
    name: cluster.name,
    options: { docker: cluster.name },
    containers: cluster.nodes.map(({ container }) => container.name),
    warnings: cluster.nodes.flatMap((node) => noVolumeText(node) ?? []),
    findBrokers: ({ protocol }) => brokersOf(cluster.nodes, protocol, daemon.host, all),
    supervisor: dockerSupervisor(cluster, daemon, given),
  }
}
