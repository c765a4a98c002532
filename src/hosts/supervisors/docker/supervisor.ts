import type { HostSettings } from '../../../kafka/config/host-settings.js'
import { batched } from '../../../lib/batched.js'
import { hostPath } from '../../../lib/files/host-path.js'
import type { Disks } from '../../disks.js'
import { HostError, nullIfUnreadable, readEnd, unusable } from '../../files.js'
import { clusterIdIn } from '../../image-layouts.js'
import { keyOf } from '../../key.js'
import { type FoundNode, listOf } from '../../layout.js'
import { filledSettings } from '../../prefix.js'
import type { NodeAddress, Supervisor } from '../../supervisor.js'
import { planChange } from './changes.js'
import { ANSWER_MS, type Daemon, inspectContainers, previousExitOf } from './client.js'
import type { DockerCluster } from './clusters.js'
import type { Container } from './container.js'
import { type DockerNode, hasId, missingVolumeOf, readCandidate } from './node.js'
import { helperPrefix, logCommandOf, OWN_LABEL, ownName } from './own-containers.js'
import { type NodeContainers, runIdOf, supervisedState } from './state.js'

/**
 * The supervisor of one cluster in Docker. It reaches a node's disks through a helper container on the same volumes.
 * @param given the operator's options, which replace what Docker shows
 */
export function dockerSupervisor(cluster: DockerCluster, daemon: Daemon, given: Partial<HostSettings>): Supervisor {
  const nodes = new Map(cluster.nodes.map((node) => [node.id, node]))
  const inspect = batched(inspectNodes, { isSerial: true })
  const lastRunIds = new Map<number, string | null>()
  const previousExits = new Map<number, { readonly runId: string | null; readonly exit: Promise<Container['exit']> }>()

  function nodeOf(broker: number): DockerNode {
    const node = nodes.get(broker)
    if (node === undefined) throw new HostError(`Node ${broker} has no container in ${cluster.name}.`)
    return node
  }

  /** Finds the container by name, which survives a recreation. The settings are read again after each start. */
  async function readAgain(broker: number): Promise<DockerNode & NodeContainers> {
    const { name } = nodeOf(broker).container
    const now = await inspect(name)
    if (now === undefined) throw new HostError(`Container ${name} no longer exists.`)
    const known = nodeOf(broker)
    const isSameRun = now.container.id === known.container.id && runIdOf(now.container) === runIdOf(known.container)
    const read = isSameRun ? known : await readCandidate(now.container, known.layout, given)
    // If a start is just rewriting the settings file, it has no node id. Keep the known settings then.
    const node = hasId(read) ? read : now.container.id === known.container.id ? known : null
    if (node?.id !== broker) throw new HostError(`Container ${name} no longer runs node ${broker}.`)
    nodes.set(broker, { ...node, container: now.container })
    return { ...node, ...now }
  }

  function accessTo(address: NodeAddress): HostSettings {
    const own = filledSettings({ hostPrefix: [], ...given }, address)
    if (given.hostPrefix !== undefined && !nodes.has(address.broker)) return own
    const node = nodeOf(address.broker)
    const { container } = node
    const access = { ...(own.serverLog === undefined && { serverLogCommand: logCommandOf(container) }), ...own }
    return given.hostPrefix === undefined ? { ...access, hostPrefix: helperPrefix(container) } : access
  }

  function noShellText(address: NodeAddress): string | null {
    if (given.hostPrefix !== undefined) return null
    const { hostLogDirs } = accessTo(address)
    const givenDirs = hostLogDirs === undefined ? undefined : listOf(hostLogDirs)
    const missing = missingVolumeOf(nodeOf(address.broker), givenDirs)
    return missing && (missing.obstacle ?? missing.warning)
  }

  return {
    key: keyOf(['docker', daemon.host, cluster.name, given]),
    shellStartMs: ANSWER_MS,
    findNodes: async () =>
      [...nodes.keys()].map((broker) => ({ broker, host: given.hostPrefix === undefined ? null : daemon.host })),
    accessTo,
    noShellText,
    async settingsOf({ broker, host }, disks) {
      // With --host-prefix the shell is not in the container, so the container's paths do not apply.
      if (given.hostPrefix !== undefined) return null
      const { container, file, values } = nodeOf(broker)
      const clusterId = clusterIdIn(container.environment)
      const user = noShellText({ broker, host }) === null ? await userOf(container, broker, disks) : null
      return {
        file: hostPath(broker, file),
        values: clusterId === undefined ? values : new Map([...values, ['cluster.id', clusterId]]),
        overridden: [],
        isControllerOnly: false,
        found: {
          id: broker,
          ids: [broker],
          source: 'container',
          cwd: container.workingDir,
          user,
          unit: null,
          log: null,
          otherLogs: [],
        },
      }
    },
    async stateOf({ broker }) {
      if (!nodes.has(broker)) return null
      const now = await readAgain(broker)
      const runId = runIdOf(now.container)
      const wasRestarted = now.container.phase === 'running' && now.container.restarts > 0
      if (wasRestarted && previousExits.get(broker)?.runId !== runId)
        previousExits.set(broker, { runId, exit: previousExitOf(now.container).catch(nullIfUnreadable) })
      const previousExit = wasRestarted ? await previousExits.get(broker)?.exit : null
      const state = supervisedState(now, previousExit ?? null, Date.now() + daemon.clockOffsetMs)
      // A temporary container (the twin) may have run the node as a controller only. Once that is removed, Docker shows
      // the node's older run again, which must not look like a new, failed start.
      const isOlder = state.phase === 'stopped' && (state.runId ?? '') < (lastRunIds.get(broker) ?? '')
      if (!isOlder) lastRunIds.set(broker, state.runId)
      return { ...state, runId: lastRunIds.get(broker) ?? null }
    },
    plan: (kind, { broker, isControllerOnly = false }) =>
      nodes.has(broker)
        ? planChange(kind, nodeOf(broker), { isControllerOnly, nodeCount: nodes.size }, () => readAgain(broker))
        : null,
    // Each helper is removed when its shell ends.
    close() {},
  }
}

/** Reads the containers of several nodes with one call. */
async function inspectNodes(names: readonly string[]): Promise<(NodeContainers | undefined)[]> {
  const wanted = [...new Set(names)].flatMap((name) => [
    name,
    ownName({ name }, 'hold'),
    ownName({ name }, 'controller'),
  ])
  const found = await inspectContainers(wanted)
  return names.map((name) => {
    const container = found.find((one) => one.name === name)
    const own = (purpose: 'hold' | 'controller'): Container | null =>
      found.find((one) => one.name === ownName({ name }, purpose) && one.labels[OWN_LABEL] === purpose) ?? null
    return container && { container, hold: own('hold'), twin: own('controller') }
  })
}

/** Resolves the container's user as Docker does. Null for root, since a start script may switch to another user. */
async function userOf(container: Container, broker: number, disks: Disks): Promise<FoundNode['user']> {
  const entryIn = async (table: string, key: string): Promise<string[] | undefined> => {
    const lines = String((await readEnd(disks, hostPath(broker, table)).catch(unusable)) ?? '').split('\n')
    return lines.map((line) => line.split(':')).find(([name, , id]) => name === key || id === key)
  }
  const [user, group] = container.user.split(':')
  if (!user) return null
  const [, , uid = user, ownGid = '0'] = (await entryIn('/etc/passwd', user)) ?? []
  const gid = group ? ((await entryIn('/etc/group', group))?.[2] ?? group) : ownGid
  return Number(uid) > 0 && Number(gid) >= 0 ? { uid: Number(uid), gid: Number(gid) } : null
}
