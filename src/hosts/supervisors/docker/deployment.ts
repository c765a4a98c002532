import type { Endpoint } from '../../../kafka/config/endpoint.js'
import type { HostSettings } from '../../../kafka/config/host-settings.js'
import type { Routes } from '../../../kafka/config/routes.js'
import { InputFileError } from '../../../lib/input-file-error.js'
import {
  type ChooseCluster,
  chooseCluster,
  type Deployment,
  namingAdvice,
  refuseSharedIds,
  type ServerOwner,
  type UnnamedNode,
} from '../deployment.js'
import { allContainers, findDaemon } from './client.js'
import { containersOf, type DockerCluster, findClusters } from './clusters.js'
import { type ComposeProject, composeProjectAt, projectOf } from './compose-project.js'
import type { Container } from './container.js'
import { brokersOf, publishes } from './endpoints.js'
import { missingVolumeOf } from './node.js'
import { logCommandOf, OWN_LABEL, removeLeftovers } from './own-containers.js'
import { supervisedState } from './state.js'
import { dockerSupervisor } from './supervisor.js'
import { tunnelThroughEngine } from './tunnel.js'

const OPTION = '--docker '

/** Finds the cluster that --docker means. @throws InputFileError in one line */
export async function findDeployment(
  name: string | null,
  given: Partial<HostSettings>,
  choose: ChooseCluster,
): Promise<Deployment> {
  const [all, daemon] = await Promise.all([allContainers(), findDaemon()])
  const project = name === null ? composeProjectAt(process.cwd(), all) : null
  const [proven] = await Promise.all([
    findClusters(all, name ?? project?.own ?? [], given),
    removeLeftovers(all, Date.now() + daemon.clockOffsetMs),
  ])
  const clusters = proven.length > 0 || name !== null ? proven : await findClusters(all, project?.similar ?? all, given)
  if (clusters.length === 0) throw new InputFileError(noNodeText(name, project, await findClusters(all, all, {})))
  const cluster = await chooseCluster(clusters, { place: 'Docker', option: OPTION }, choose)
  const named = cluster.nodes.map(({ id, container }) => ({ id, name: container.name }))
  refuseSharedIds(named, 'Containers', '--docker')
  return {
    name: cluster.name,
    options: { docker: cluster.name },
    doubt: proven.length === 0 && clusters.length === 1 ? doubtOf(cluster, project, all) : null,
    ownerOf: (server) => ownerOf(server, cluster, all, daemon.host),
    containers: containersOf(cluster).map((container) => container.name),
    unnamed: cluster.unnamed.map((container) => unnamedNodeOf(container, Date.now() + daemon.clockOffsetMs)),
    warnings: cluster.nodes.flatMap((node) => missingVolumeOf(node)?.warning ?? []),
    findBrokers: ({ protocol }) => brokersOf(cluster.nodes, protocol, daemon.host, all),
    ...(cluster.nodes.length === 0 && noRoutesTo(cluster.name)),
    network: `docker/${daemon.host}`,
    tunnel: tunnelThroughEngine(cluster.nodes),
    supervisor: dockerSupervisor(cluster, daemon, given),
  }
}

/** The routes of a cluster in which no node id is known. It can be reached only at servers that the operator names. */
function noRoutesTo(cluster: string): Routes {
  return {
    findBrokers() {
      throw new InputFileError(`No node id of ${cluster} is known, so none of its nodes can be reached or read yet.`)
    },
  }
}

/** Describes a container whose node id is unknown. Holding it would not help: Docker reads stopped containers too. */
function unnamedNodeOf(container: Container, daemonNow: number): UnnamedNode {
  return {
    state: supervisedState({ container, hold: null, twin: null }, null, daemonNow),
    logCommand: logCommandOf(container),
    howToIdentify: 'If its settings are not at the usual path, give --server-properties, with the path inside it.',
  }
}

/**
 * Why the operator may mean another cluster than the only one that was found.
 *
 * Outside every Compose project, --docker means the containers that are outside every project too. If all of those are
 * nodes of the cluster, nothing else can be meant. Any other one may be a broker whose image is not recognised.
 */
function doubtOf(cluster: DockerCluster, project: ComposeProject | null, all: readonly Container[]): string | null {
  const own = containersOf(cluster)
  if (project !== null) return 'it was created from another folder or Compose file'
  if (own.some((container) => projectOf(container) !== '')) return 'this folder is not in its Compose project'
  const other = all.find((one) => projectOf(one) === '' && !(OWN_LABEL in one.labels) && !own.includes(one))
  return other === undefined ? null : `Docker has other containers, such as ${other.name}`
}

function noNodeText(name: string | null, project: ComposeProject | null, others: readonly DockerCluster[]): string {
  const subject = project?.title ?? (name === null ? 'Docker' : `The project or container "${name}"`)
  return [
    `${subject} has no container of a Kafka node, running or stopped.`,
    'After "docker compose down", run "docker compose create", which starts nothing.',
    "If its image is not recognised, give the container's name and --server-properties.",
    'Check "docker ps --all" and "docker context ls".',
    ...(others.length === 0 ? [] : [`If you mean another cluster, ${namingAdvice(OPTION, others)}.`]),
  ].join(' ')
}

/**
 * Finds whether a bootstrap server is a published port of this cluster or of another one. A cluster may span several
 * Compose projects, so a container of another project counts as another cluster's only if a node id occurs in both.
 */
async function ownerOf(
  server: Endpoint,
  { nodes }: DockerCluster,
  all: readonly Container[],
  daemonHost: string,
): Promise<ServerOwner> {
  const publishers = all.filter((container) => publishes(container, server, daemonHost))
  const running = publishers.filter(({ phase }) => phase !== 'stopped')
  if (nodes.some(({ container }) => running.includes(container))) return { kind: 'own', isRunning: true }
  const others = await findClusters(all, running, {})
  const other = others.find((cluster) => cluster.nodes.some(({ id }) => nodes.some((node) => node.id === id)))
  if (other !== undefined) return { kind: 'other', name: other.name }
  const isOwn = running.length === 0 && nodes.some(({ container }) => publishers.includes(container))
  return isOwn ? { kind: 'own', isRunning: false } : { kind: 'unknown' }
}
