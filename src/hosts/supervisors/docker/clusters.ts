import type { HostSettings } from '../../../kafka/config/host-settings.js'
import { linkedGroups } from '../../../lib/groups.js'
import { APACHE, imageLayoutOf, settingsInVariables } from '../../image-layouts.js'
import { isLoopback, quorumAddressesIn } from '../../listeners.js'
import { projectOf } from './compose-project.js'
import { type Container, hostNamesOf } from './container.js'
import { type Candidate, type DockerNode, hasId, readCandidate, runsKafka } from './node.js'
import { OWN_LABEL } from './own-containers.js'

export interface DockerCluster {
  /** The value for --docker: the Compose project if this is its only cluster, and otherwise the first container. */
  readonly name: string
  readonly nodes: readonly DockerNode[]
  /** The containers whose node id is not known. */
  readonly unnamed: readonly Container[]
}

/** Swarm and Kubernetes replace a container that is stopped, so theirs cannot be held. */
const FOREIGN_LABELS = [OWN_LABEL, 'com.docker.swarm.task.id', 'io.kubernetes.pod.name']

/**
 * The clusters that the operator may mean. Only the settings of their projects are read.
 * @param wanted the name of a Compose project or a container, or the containers whose clusters are wanted
 */
export async function findClusters(
  all: readonly Container[],
  wanted: string | readonly Container[],
  given: Partial<HostSettings>,
): Promise<DockerCluster[]> {
  const candidates = all.flatMap((container) => {
    const { command, environment, labels } = container
    const isForeign = FOREIGN_LABELS.some((label) => label in labels) || labels['com.docker.compose.oneoff'] === 'True'
    const ifNamed = container.name === wanted ? APACHE : null
    const layout = isForeign ? null : (imageLayoutOf(command, environment) ?? ifNamed)
    return layout === null ? [] : { container, layout }
  })
  const containers = candidates.map(({ container }) => container)
  const meant = containers.filter((one) =>
    typeof wanted === 'string' ? [projectOf(one) || null, one.name].includes(wanted) : wanted.includes(one),
  )
  const read = candidates
    .filter(({ container }) => meant.map(projectOf).includes(projectOf(container)))
    .map(({ container, layout }) => readCandidate(container, layout, given))
  const nodes = (await Promise.all(read)).filter(
    (one, _, others) => isNode(one, others) || one.container.name === wanted,
  )
  const clusters = [...Map.groupBy(nodes, ({ container }) => projectOf(container))].flatMap(([project, members]) =>
    byQuorum(members.filter((node) => !isJob(node, members))).map((group, _, { length }) => ({
      name: (length === 1 && project) || (group[0]?.container.name ?? ''),
      nodes: group.filter(hasId),
      unnamed: group.flatMap(({ id, container }) => (id === null ? container : [])),
    })),
  )
  const exact = clusters.filter((cluster) => cluster.name === wanted)
  return (exact.length > 0 ? exact : clusters)
    .filter((cluster) => containersOf(cluster).some((container) => meant.includes(container)))
    .sort((a, b) => a.name.localeCompare(b.name))
}

export function containersOf({ nodes, unnamed }: DockerCluster): Container[] {
  return [...nodes.map(({ container }) => container), ...unnamed]
}

/**
 * Whether a container runs a Kafka node. Its settings file does not prove that, because every Kafka image has a sample.
 * So a container without a node id needs a node's variables or Kafka's start command.
 */
function isNode(candidate: Candidate, others: readonly Candidate[]): boolean {
  const variables = settingsInVariables(candidate.layout, candidate.container.environment)
  const isSetUp =
    /^(zookeeper\.connect|process\.roles)=/m.test(variables) && /^(advertised\.|listeners=)/m.test(variables)
  // Other services can have a vendor's command too, and must not become a second cluster beside a proven one.
  const hasRival = others.some((other) => hasId(other) && projectOf(other.container) === projectOf(candidate.container))
  return hasId(candidate) || isSetUp || (runsKafka(candidate) && !hasRival)
}

/** A job that formats a disk or creates topics may share a node's variables, but has a command of its own. */
function isJob(node: Candidate, others: readonly Candidate[]): boolean {
  const isModel = (other: Candidate) => other.id === (node.id ?? other.id) && runsKafka(other) && follows(node, other)
  return !runsKafka(node) && others.some(isModel)
}

/**
 * Splits a project into clusters, each ordered by id. The cluster id cannot do that: Compose files copy it from one
 * example, and a wrong one is a fault to report.
 */
function byQuorum(nodes: readonly Candidate[]): Candidate[][] {
  const rankOf = ({ id }: Candidate): number => id ?? Number.MAX_SAFE_INTEGER
  return linkedGroups(nodes, follows).map((group) => group.sort((a, b) => rankOf(a) - rankOf(b)))
}

/** Whether a node names the other one as a controller, or shares a controller or a ZooKeeper path with it. */
function follows(node: Candidate, other: Candidate): boolean {
  const [own, theirs] = [quorumOf(node), quorumOf(other)]
  // If a whole project has lost its voters setting, only the distinct ids show that it is one cluster.
  if (own.length + theirs.length === 0) return node.id !== other.id && projectOf(node.container) !== ''
  // On the host's network, all containers have the same host name.
  const names = other.container.hostConfig.NetworkMode === 'host' ? [] : hostNamesOf(other.container)
  return own.some((address) => theirs.includes(address) || names.includes(address.replace(/:\d+$/, '')))
}

function quorumOf({ values, container }: Candidate): string[] {
  const addresses = quorumAddressesIn(values)
  const loopback = container.hostConfig.NetworkMode === 'host' ? 'host' : container.id
  return addresses.map((address) => (isLoopback(address.replace(/:\d+.*/, '')) ? `${loopback} ${address}` : address))
}
