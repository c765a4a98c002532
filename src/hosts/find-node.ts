import { posix } from 'node:path'
import type { HostSettings } from '../kafka/config/host-settings.js'
import { hostPath } from '../lib/files/host-path.js'
import { InputFileError } from '../lib/input-file-error.js'
import { type Files, unusable } from './files.js'
import { type KnownNode, knownNodes, rememberNodes } from './known-nodes.js'
import { type Launch, runningLaunches, serviceLaunches } from './launches.js'
import { configIn, type FoundNode, hasBrokerRole, listOf, type NodeSettings, readSettings } from './layout.js'
import { ownUnitOf } from './own-unit.js'
import type { Shell } from './shell.js'

/** Which node is wanted on a host, where several nodes and even several clusters may run. */
export interface NodeSearch {
  readonly files: Files
  readonly shell: Shell
  /** The broker id with which paths on this host are prefixed. */
  readonly broker: number
  /** The wanted node's id. With null any node matches, and a broker is preferred. */
  readonly id: number | null
  readonly settings: HostSettings
  /** The wanted cluster. With null, it is that of the node which listens on the port of one of `servers`. */
  readonly clusterId: string | null
  readonly servers: readonly string[]
  /** The path of the file of `knownNodes`, or null if nodes are not remembered. */
  readonly memory: string | null
}

type Candidate = KnownNode & Pick<FoundNode, 'source'> & Pick<NodeSettings, 'values' | 'isControllerOnly'>

/**
 * Finds a node's settings from its running process, or else from its remembered launch or its systemd unit.
 *
 * Among the nodes with the wanted id, those of the wanted cluster are preferred, and then the brokers. The search does
 * not guess between two settings files that fit equally well, or that belong to different clusters. It then uses only
 * the paths that the operator has given, or fails.
 * @throws InputFileError in one line
 */
export async function findSettings(search: NodeSearch): Promise<NodeSettings> {
  const { files, shell, broker, id, settings, memory } = search
  const [running = [], known = [], services = []] = await Promise.all([
    candidatesOf(search, 'process', runningLaunches(shell)),
    memory === null ? [] : candidatesOf(search, 'memory', knownNodes(memory)),
    candidatesOf(search, 'service', serviceLaunches(shell)),
  ])
  const all = [...running, ...known.map((node) => mergedWithService(node, services)), ...services]
  const clusterId = search.clusterId ?? all.find((node) => listensOn(node, search.servers))?.clusterId ?? null
  const isOurs = (node: Candidate) => clusterId === null || (node.clusterId ?? clusterId) === clusterId
  // Skip a running node of another cluster. Keep a stopped one: it may be ours with a wrong disk, which is a fault.
  const named = all.filter((node) => (id ?? node.id) === node.id && (isOurs(node) || node.source !== 'process'))
  const ours = preferring(named, isOurs)
  const [node, ...others] = preferring(ours, ({ values }) => hasBrokerRole(values))
  const rival = others
    .filter(({ file }) => file !== node?.file)
    .find(
      (other) =>
        (other.id === node?.id && other.source === node.source) ||
        new Set([other.clusterId, node?.clusterId].filter(Boolean)).size > 1,
    )
  if (node === undefined || rival !== undefined) {
    if ((settings.serverProperties ?? settings.hostLogDirs) !== undefined) return readSettings(files, broker, settings)
    const subject = id === null ? 'A Kafka node' : `Node ${id}`
    throw new InputFileError(
      rival === undefined
        ? `${subject} was not found in the host's Java processes, its systemd units or what is remembered of it: give --server-properties.`
        : `${subject} was found twice on the host, in ${node?.file} and ${rival.file}: give --server-properties.`,
    )
  }
  const peers = running.filter((peer) => peer.clusterId === node.clusterId)
  // A state folder that cannot be written must not stop a recovery.
  if (memory !== null && peers.length > 0) await rememberNodes(memory, peers).catch(() => {})
  // With -daemon, Kafka's script writes the JVM's output to a file beside server.log.
  const outputs = node.logs.map((log) => log.replace(/\/server\.log$/, '/kafkaServer.out'))
  const logs =
    settings.serverLog === undefined ? [...new Set([...node.logs, ...outputs])].map((log) => hostPath(broker, log)) : []
  const kinds = await Promise.all(logs.map(async (log) => (await files.stat(log).catch(unusable))?.kind))
  const [log = null, ...otherLogs] = logs.filter((_, index) => kinds[index] === 'file')
  const { source, cwd, user, unit, values, isControllerOnly } = node
  const ownUnit = ownUnitOf(node, { running, known, services })
  const ids = [...new Set(ours.map((one) => one.id))]
  return {
    file: hostPath(broker, settings.serverProperties ?? node.file),
    values,
    isControllerOnly,
    overridden: Object.keys(node.overrides),
    found: { id: node.id, ids, source, cwd, user, unit, log, otherLogs, ...(ownUnit !== null && { ownUnit }) },
  }
}

/** Selects the launches that start a Kafka node, and that agree with the paths which the operator has given. */
async function candidatesOf(
  { files, broker, settings: { serverProperties, hostLogDirs } }: NodeSearch,
  source: Candidate['source'],
  launches: Promise<readonly (Launch & Partial<KnownNode>)[]>,
): Promise<Candidate[]> {
  const read = (path: string) => configIn(files, hostPath(broker, path)).catch(unusable)
  const real = (path: string) => files.realPath(hostPath(broker, path))
  const candidateOf = async (launch: Launch & Partial<KnownNode>): Promise<Candidate | []> => {
    if (serverProperties !== undefined && (await real(serverProperties)) !== (await real(launch.file))) return []
    const config = await read(launch.file)
    if (config === null) return []
    const values = new Map([...config.values, ...Object.entries(launch.overrides)])
    const dirs = [values.get('log.dirs') ?? values.get('log.dir'), values.get('metadata.log.dir')]
      .flatMap((list) => listOf(list))
      .map((dir) => posix.resolve(launch.cwd, dir))
    const given = serverProperties === undefined ? listOf(hostLogDirs) : []
    if (given.length > 0 && !given.some((dir) => dirs.includes(posix.resolve(dir)))) return []
    const metas = await Promise.all(dirs.map(async (dir) => (await read(`${dir}/meta.properties`))?.values))
    const meta = metas.find((one) => nodeIdIn(one) !== undefined)
    const id = nodeIdIn(values) ?? nodeIdIn(meta) ?? launch.id
    if (id === undefined || id !== (launch.id ?? id)) return []
    return { ...launch, ...config, source, values, id, clusterId: launch.clusterId ?? meta?.get('cluster.id') ?? null }
  }
  return (await Promise.all((await launches).map(candidateOf))).flat()
}

/**
 * Merges a remembered launch with its unit. The unit may have been edited since the node ran, but only the remembered
 * process shows what a wrapper script adds.
 */
function mergedWithService(known: Candidate, services: readonly Candidate[]): Candidate {
  const fitting = services.filter(
    ({ id, file, unit }) => id === known.id && (file === known.file || unit === known.unit),
  )
  const [service] = preferring(fitting, ({ unit }) => unit === known.unit)
  if (service === undefined || service.file !== known.file) return service ?? known
  const overrides = { ...known.overrides, ...service.overrides }
  const values = new Map([...known.values, ...Object.entries(overrides)])
  return { ...known, overrides, values, user: service.user ?? known.user, unit: service.unit }
}

/** The id in a node's settings or its meta.properties. A negative one stands for none. */
export function nodeIdIn(values: NodeSettings['values'] | null | undefined): number | undefined {
  return ['node.id', 'broker.id'].map((key) => Number.parseInt(values?.get(key) ?? '', 10)).find((id) => id >= 0)
}

function listensOn({ values }: Candidate, servers: readonly string[]): boolean {
  const portOf = (address: string) => address.split(':').at(-1)
  const listeners = [...listOf(values.get('listeners')), ...listOf(values.get('advertised.listeners'))]
  return listeners.some((listener) => servers.map(portOf).includes(portOf(listener)))
}

function preferring(nodes: readonly Candidate[], isBetter: (node: Candidate) => boolean): readonly Candidate[] {
  return nodes.some(isBetter) ? nodes.filter(isBetter) : nodes
}
