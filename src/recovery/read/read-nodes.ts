import { join } from 'node:path'
import { placeOfLog, throughHold } from '../../disks/copy/held-dirs.js'
import { lostIdentityAdvice } from '../../disks/inspection/lost-identity.js'
import { isWhole, type MetadataLog, readMetadataLog } from '../../disks/inspection/metadata-log.js'
import { lacksStaticVoters } from '../../disks/inspection/settings-checks.js'
import { METADATA_FOLDER } from '../../disks/log-dir/folder-names.js'
import { type Identity, isBlankDir, metaIn } from '../../disks/log-dir/mounted-log-dir.js'
import { canSetRoles } from '../../hosts/controller-only.js'
import type { Disks } from '../../hosts/disks.js'
import { errorCode, HostError, NoShellError, nullIfUnreadable, unreadable, unusable } from '../../hosts/files.js'
import { nodeIdIn } from '../../hosts/find-node.js'
import { type Hosts, localDisks, UNNAMED_NODE } from '../../hosts/hosts.js'
import {
  controllerListenerNamesIn,
  hasBrokerRole,
  hasControllerRole,
  listenersIn,
  listOf,
  type NodeConfig,
  type NodeSettings,
} from '../../hosts/layout.js'
import { boundHostOf, controllerAddressesIn, isLoopback, parseListener, protocolOf } from '../../hosts/listeners.js'
import { isOpenInVisibleProcess } from '../../hosts/node-process.js'
import type { MetadataImage } from '../../kafka/cluster/controllers/replay/image.js'
import type { StaticSetting } from '../../kafka/cluster/controllers/replay/replayed-configs.js'
import { bestCopyOf, hasTopicsBeyond, type MetadataCopy, standingOf } from '../../kafka/cluster/metadata-copies.js'
import {
  areVotersProven,
  byLogEnd,
  type ComparedNode,
  type ControllerOnHost,
  hasWholeLog,
  isRunning,
  type LogEnd,
  type NodeOnHost,
} from '../../kafka/cluster/nodes.js'
import { UNCLEAN_SETTING } from '../../kafka/cluster/override-requests.js'
import { isDynamic, staticVotersIn, type VoterEntry } from '../../kafka/cluster/voter-set.js'
import type { ControllerListener, Lead, NodesRead } from '../../kafka/cluster/with-controllers/from-hosts.js'
import { ConfigError } from '../../kafka/config/config-error.js'
import { parseEndpoint } from '../../kafka/config/endpoint.js'
import { formatAddress } from '../../kafka/protocol/transport/address.js'
import { groupBy } from '../../lib/groups.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { withStalledVoters } from './stalled-voters.js'
import { zookeeperClusterOf } from './zookeeper-nodes.js'

/** What one host shows of its node. Without a `process`, it is what a copy of the node's metadata directory shows. */
interface Found extends Pick<NodeOnHost, 'id' | 'host' | 'metadataDir' | 'process'> {
  readonly disks: Disks
  readonly settings: NodeSettings
  readonly config: NodeConfig | null
  readonly hasOneDir: boolean
  /** Whether all of its directories are missing or blank. */
  readonly isBlank: boolean
  /** Of the directory of its metadata log, or else of another one. */
  readonly meta: Identity | null
  readonly log: MetadataLog
}

const VOTERS_SETTING = 'controller.quorum.voters'
/** A host that does not answer costs a timeout, so it is not tried at each reading. ms */
const RETRY_HOST_MS = 30_000
/** A follower has fetched its leader's last batch by then. ms */
const FOLLOWED_MS = 600
/** A log whose last batch is older is not being written, even by a clock that is somewhat off. ms */
const RECENT_MS = 60_000

/** Finds the nodes of a cluster on their hosts, and reads their processes and metadata logs. It writes nothing. */
export class NodeReader {
  /** By id, host and prefix. */
  readonly #unreachable = new Map<string, { readonly error: Error; readonly at: number }>()
  /** The processes and log ends with which `runsUnseen` last found nothing. Logs that still end there have not grown. */
  #idleState = ''
  /** Where the voters' best log ended at the last reading. */
  #lastEnd: LogEnd | null = null

  /** @param copies the metadata directories that the operator has copied to this machine from hosts that it cannot reach */
  constructor(
    private readonly hosts: Hosts,
    private readonly copies: readonly string[] = [],
  ) {}

  /**
   * Each node that is found names others, in its settings and its metadata. A string: why no cluster was found.
   * @param mounts the directories that are declared readable. Those with a metadata log count as copies.
   */
  async read(first: readonly Lead[], mounts: readonly string[] = []): Promise<NodesRead | string> {
    const found = new Map<number, Found>()
    const problems = new Map<number, string>()
    const tried = new Set<string>()
    const copies = (
      await Promise.all([...this.copies.map(readCopy), ...mounts.map((dir) => readCopy(dir).catch(nullIfUnreadable))])
    ).filter((copy) => copy !== null)
    for (let leads = await this.#named([...first, ...copies.flatMap(leadsOf)], problems); leads.length > 0; ) {
      const due = new Map(leads.toReversed().map((lead) => [lead.id, lead]))
      const round = [...due.values()].map(async ({ id, host }) => {
        tried.add(`${id} ${host}`)
        const node = await this.#attempt(id, host, (disks) => readNode(disks, id, host))
        if (typeof node !== 'string') found.set(id, node)
        else if (!problems.has(id)) problems.set(id, node)
      })
      await Promise.all(round)
      const all = [
        ...leads,
        ...[...found.values()].flatMap((node) => [...leadsOf(node), ...configuredVotersOf(node).map(leadTo)]),
        ...this.#neighboursOf([...found.values()], first),
      ]
      leads = all.filter(({ id, host }) => !found.has(id) && !tried.has(`${id} ${host}`))
    }
    if (found.size === 0)
      return `no node was found on the hosts: ${[...new Set(problems.values())][0] ?? 'none is named'}`
    if ([...found.values()].every(usesZookeeper)) return zookeeperClusterOf([...found.values()])
    const state = JSON.stringify([...found.values()].map(({ id, process, log }) => [id, process, log.end]).sort())
    const unseen = state === this.#idleState ? undefined : await runsUnseen([...found.values()])
    if (unseen !== undefined)
      return `node ${unseen.id} writes its metadata log, so it runs where the host prefix cannot see it; name the controllers with --bootstrap-controller`
    this.#idleState = state
    const onHosts = await withLateStarts(await caughtUp([...found.values()]))
    // The copy of a node's old disk says more than its host, unless the node runs or has a log there.
    const copied = copies.filter(
      ({ id }) => !onHosts.some((node) => node.id === id && (isRunning(node) || node.log.end !== null)),
    )
    const standIns = new Map(copied.map((copy) => [copy.id, withVotersOf(onHosts, copy)]))
    const read = clusterOf([...onHosts.filter(({ id }) => !standIns.has(id)), ...standIns.values()], problems)
    if (typeof read === 'string' || read.nodes.length === 1) return read
    const [before, end] = [this.#lastEnd, read.nodes.find(({ isCurrent }) => isCurrent)?.log ?? null]
    this.#lastEnd = end
    return before !== null && byLogEnd(end, before) > 0 ? read : withStalledVoters(read, (id) => found.get(id)?.disks)
  }

  /** In ZooKeeper mode no disk names the other brokers, so likely ids are tried on a host that has several addresses. */
  #neighboursOf(found: readonly Found[], leads: readonly Lead[]): (Lead & { readonly id: number })[] {
    if (!found.some(usesZookeeper) || !JSON.stringify(this.hosts.settings).includes('{broker}')) return []
    const countOn = (host: string | null, all: readonly Lead[]): number => all.filter((one) => one.host === host).length
    const shared = found.filter(({ host }) => countOn(host, leads) > countOn(host, found))
    return shared.flatMap(({ host }) => [...Array(leads.length + 1).keys()].map((id) => ({ id, host })))
  }

  /** Gives each address an id. Settings with {broker} reach no host without one, so likely ids are tried for those. */
  async #named(leads: readonly Lead[], problems: Map<number, string>): Promise<(Lead & { readonly id: number })[]> {
    const listed = await this.hosts.supervisor.findNodes()
    if (listed.length > 0) return listed.map(({ broker, host }) => ({ id: broker, host }))
    const needsId = JSON.stringify(this.hosts.settings).includes('{broker}')
    const known = leads.flatMap(({ id, host }) => (id === null ? [] : { id, host }))
    const hosts = new Set(leads.flatMap(({ id, host }) => (id === null && host !== null ? host : [])))
    const named = [...hosts].map(async (host) => {
      if (known.some((lead) => lead.host === host)) return []
      const inName = /^[a-z][^.]*?(\d{1,9})(\.|$)/i.exec(host)?.[1]
      const likely = new Set([...(inName ? [Number(inName)] : []), ...Array(leads.length + 1).keys()])
      for (const guess of needsId ? likely : [UNNAMED_NODE]) {
        const id = await this.#attempt(guess, host, (disks) => idOf(disks, guess))
        if (typeof id === 'number' && (id === guess || !needsId)) return { id, host }
        if (typeof id === 'string') problems.set(UNNAMED_NODE, needsId ? `${id}; ${NAME_A_NODE}` : id)
      }
      return []
    })
    return [...known, ...(await Promise.all(named)).flat()]
  }

  /** A string: why the host or its files cannot be read. */
  async #attempt<T>(id: number, host: string | null, read: (disks: Disks) => Promise<T>): Promise<T | string> {
    let key = `${id} ${host}`
    try {
      // A hold gives a pod another prefix, which is worth trying at once.
      key += this.hosts.supervisor.accessTo({ broker: id, host }).hostPrefix.join()
      const last = this.#unreachable.get(key)
      if (last !== undefined && performance.now() - last.at < RETRY_HOST_MS) throw last.error
      return await read(throughHold(this.hosts.disks(() => host)))
    } catch (error) {
      if (!(error instanceof InputFileError || error instanceof ConfigError)) throw error
      if (error instanceof HostError && !(error instanceof NoShellError) && error !== this.#unreachable.get(key)?.error)
        this.#unreachable.set(key, { error, at: performance.now() })
      const place = new RegExp(`broker-${UNNAMED_NODE}|(the host of )?broker ${UNNAMED_NODE}`, 'g')
      return error.message.replace(place, host ?? 'its host').replace(/\.$/, '')
    }
  }
}

const NAME_A_NODE = 'if the ids of the nodes are others, name one with --broker-endpoint ID=HOST:PORT'

/** The id in the node's settings, or else in its directories. */
async function idOf(disks: Disks, node: number): Promise<number> {
  const { values, file } = await disks.settingsOf(node)
  const given = nodeIdIn(values)
  if (given !== undefined) return given
  const { logDirs } = await disks.layoutOf(node)
  const meta = (await Promise.all(logDirs.map((dir) => metaIn(disks, dir)))).find((one) => one !== null)
  if (meta === undefined)
    throw new InputFileError(
      `${file ?? logDirs.join(', ')}: names no node; give --server-properties with its id, or run inspect --broker ID for the remedy`,
    )
  return meta.broker
}

async function readNode(disks: Disks, id: number, host: string | null): Promise<Found> {
  const [settings, { logDirs, config }] = [await disks.settingsOf(id), await disks.layoutOf(id)]
  const own = await idOf(disks, id)
  if (own !== id) throw new InputFileError(`the host settings lead to node ${own} instead`)
  const holders = await Promise.all(logDirs.map((dir) => disks.stat(join(dir, METADATA_FOLDER)).catch(unusable)))
  const metadataDir = config?.metadataDir ?? logDirs.find((_, index) => holders[index] !== null) ?? null
  const dirs = [...new Set([metadataDir ?? [], logDirs].flat())]
  const [process, metas, log] = await Promise.all([
    disks.processOf(id),
    Promise.all(dirs.map((dir) => metaIn(disks, dir).catch(unusable))),
    readRecent({ disks, metadataDir: dirs[0] ?? '' }),
  ])
  await refuseUnreadLog(disks, dirs[0] ?? '', log)
  const meta = metas.find((one) => one !== null) ?? deployedIdentity(id, settings, log)
  const contents = meta === null ? await Promise.all(dirs.map((dir) => namesIn(disks, dir))) : null
  return {
    id,
    host,
    disks,
    settings,
    config,
    metadataDir,
    process,
    log,
    hasOneDir: dirs.length === 1,
    isBlank: log.end === null && contents?.every(isBlankDir) === true,
    meta,
  }
}

/** Only a folder that does not exist is empty. @throws InputFileError */
function namesIn(disks: Disks, folder: string): Promise<readonly string[]> {
  return disks.list(folder).catch((error: unknown) => {
    if (errorCode(error) === 'ENOENT') return []
    throw unreadable(folder, errorCode(error))
  })
}

/** A log that this program may not read, or whose folder cannot be listed, is neither empty nor damaged. @throws InputFileError */
async function refuseUnreadLog(disks: Disks, dir: string, { end, damage }: MetadataLog): Promise<void> {
  if (end === null) await namesIn(disks, join(dir, METADATA_FOLDER))
  const code = damage && (await disks.open(damage.path).then((file) => file.close(), errorCode))
  if (damage !== null && code === 'EACCES') throw unreadable(damage.path, code)
}

/** @throws InputFileError */
async function readCopy(dir: string): Promise<Found> {
  const place = { disks: localDisks, metadataDir: dir }
  const [meta, log] = [await metaIn(localDisks, dir).catch(unusable), await readRecent(place)]
  if (meta === null || log.end === null)
    throw new InputFileError(
      `--metadata-copy ${dir}: needs both the meta.properties and the ${METADATA_FOLDER} of a node`,
    )
  const settings = { file: null, values: new Map(), overridden: [], isControllerOnly: false }
  return {
    ...place,
    id: meta.broker,
    host: null,
    process: null,
    settings,
    config: null,
    hasOneDir: false,
    isBlank: false,
    meta,
    log,
  }
}

/** The voters of a static quorum are in the settings, so a copy gets those of the nodes that were found. */
function withVotersOf(found: readonly Found[], copy: Found): Found {
  const voters = found.flatMap(({ settings }) => [...settings.values].filter(([key]) => key === VOTERS_SETTING))
  return { ...copy, settings: { ...copy.settings, values: new Map(voters) } }
}

/** An only voter that has lost its meta.properties belongs to the cluster with whose id its deployment formats. */
function deployedIdentity(broker: number, settings: NodeSettings, log: MetadataLog): Identity | null {
  const clusterId = settings.values.get('cluster.id')?.trim()
  const isOnlyVoter =
    votersOf({ log, settings })
      .map(({ id }) => id)
      .join() === String(broker)
  return clusterId && isOnlyVoter && isWhole(log) ? { broker, clusterId, directoryId: null } : null
}

async function readRecent({ disks, metadataDir }: Pick<Found, 'disks' | 'metadataDir'>) {
  return readMetadataLog(disks, await placeOfLog(disks, metadataDir ?? '', METADATA_FOLDER), 'recent')
}

/** Those in its metadata log come first: a dynamic quorum ignores controller.quorum.voters. Empty: it names none. */
function votersOf({ log, settings }: Pick<Found, 'log' | 'settings'>): readonly VoterEntry[] {
  const configured = configuredVotersOf({ settings })
  return isDynamic(log.voters) || configured.length === 0 ? (log.voters ?? []) : configured
}

/** These are looked for even if the log names others, since the node may have been formatted as a quorum of its own. */
function configuredVotersOf({ settings }: Pick<Found, 'settings'>): VoterEntry[] {
  return staticVotersIn(listOf(settings.values.get(VOTERS_SETTING)))
}

export function leadTo({ id, listeners }: Pick<VoterEntry, 'id' | 'listeners'>): Lead & { readonly id: number } {
  return { id, host: listeners[0]?.host ?? null }
}

function leadsOf(node: Found): (Lead & { readonly id: number })[] {
  const brokers = node.log.image?.brokers ?? []
  return [
    ...brokers.flatMap(({ id, listeners }) => listeners.map(({ host }) => ({ id, host }))),
    ...votersOf(node).map(leadTo),
  ]
}

function copyOf(node: Found): Found & MetadataCopy {
  const [isController, directoryId] = [hasControllerRole(node.settings.values), node.meta?.directoryId ?? null]
  return { ...node, isController, directoryId, isWhole: isWhole(node.log) }
}

/**
 * The node whose disk names the cluster and its voters. A node that was formatted with another cluster id may have run
 * for long, so the cluster is the one whose topics the most nodes know.
 */
function witnessOf(found: readonly Found[]): Found | undefined {
  const named = found.filter(({ meta }) => meta?.clusterId != null)
  const hasTopics = ({ log }: Found): boolean => [...(log.topics?.values() ?? [])].includes('exists')
  const [first] = [...groupBy(named, ({ meta }) => meta?.clusterId).values()]
    .flatMap((nodes) => {
      const best = bestCopyOf(nodes.map(copyOf))
      return best === undefined ? [] : { best, weight: nodes.filter(hasTopics).length }
    })
    .sort((a, b) => b.weight - a.weight || byLogEnd(b.best.log.end, a.best.log.end))
  return first?.best ?? named.find((node) => votersOf(node).length > 0)
}

function bestOf(found: readonly Found[]): Found | undefined {
  return found.filter(({ log }) => isWhole(log)).toSorted((a, b) => byLogEnd(b.log.end, a.log.end))[0]
}

/**
 * A shell in another container sees no process, and a cluster that runs must not be taken for one that is down.
 *
 * A log that grows without a lock is not enough. A combined node locks its log directories only when its broker starts,
 * and as the only voter it leads, and writes the metadata log, some seconds before that.
 */
async function runsUnseen(found: readonly Found[]): Promise<Found | undefined> {
  const node = bestOf(found)
  if (node === undefined || found.some(isRunning) || Date.now() - node.log.writtenAt > RECENT_MS) return undefined
  await new Promise((resolve) => setTimeout(resolve, FOLLOWED_MS))
  const { end, basis } = await readRecent(node)
  if (byLogEnd(end, node.log.end) <= 0) return undefined
  const segment = join(node.metadataDir ?? '', METADATA_FOLDER, basis.segments.at(-1) ?? '')
  const isSeen =
    (await isOpenInVisibleProcess(node.disks.shellOf(node.id), segment)) ||
    (await node.disks.processOf(node.id)) !== 'stopped'
  return isSeen ? undefined : node
}

/**
 * A quorum appends twice a second, so a follower may seem to lag only because it was read first. It is read again, and
 * counts as equal to the best log once it has all that this log had.
 */
async function caughtUp(found: readonly Found[]): Promise<readonly Found[]> {
  const end = bestOf(found.filter(isRunning))?.log.end ?? null
  const lags = (node: Found): boolean => isRunning(node) && byLogEnd(node.log.end, end) < 0
  if (!found.some(lags)) return found
  await new Promise((resolve) => setTimeout(resolve, FOLLOWED_MS))
  const again = found.map(async (node) => {
    const log = lags(node) ? await readRecent(node).catch(nullIfUnreadable) : null
    return log === null || byLogEnd(log.end, end) < 0 ? node : { ...node, log: { ...log, end } }
  })
  return Promise.all(again)
}

/**
 * Checks the processes of the stopped nodes again, so that none is older than the metadata logs. A node may have started
 * between the two reads. It would then count as stopped, although the metadata shows its registration, or although it has
 * the longest log. No metadata changes unless another node runs.
 */
async function withLateStarts(found: readonly Found[]): Promise<readonly Found[]> {
  if (!found.some(isRunning)) return found
  const again = found.map(async (node) => {
    const process = isRunning(node) ? null : await node.disks.processOf(node.id).catch(nullIfUnreadable)
    return process === null ? node : { ...node, process }
  })
  return Promise.all(again)
}

function clusterOf(found: readonly Found[], problems: ReadonlyMap<number, string>): NodesRead | string {
  const named = found.filter(({ meta }) => meta?.clusterId != null)
  const witness = witnessOf(found)
  const [clusterId, voters] = [witness?.meta?.clusterId, witness === undefined ? [] : votersOf(witness)]
  if (witness === undefined || clusterId == null || voters.length === 0) {
    const unlisted = found.find(({ config, log }) => lacksStaticVoters(config, log))
    if (unlisted !== undefined)
      return `node ${unlisted.id} has the disk of a static quorum, but its settings name no voters; restore controller.quorum.voters, and do not format the disk`
    const lost = named.length === 0 ? bestOf(found) : undefined
    if (lost?.metadataDir != null)
      return `node ${lost.id} has its logs, but no meta.properties that names its cluster; ${lostIdentityAdvice(lost.metadataDir, lost.id, lost.log, lost.hasOneDir)}`
    return 'the hosts show neither a KRaft quorum nor zookeeper.connect; name the settings with --server-properties'
  }
  const ofCluster = named.filter((node) => node.meta?.clusterId === clusterId && isWhole(witness.log))
  const standings = new Map(ofCluster.map((node) => [node.id, standingOf(copyOf(node), copyOf(witness), voters)]))
  const unreadText = (id: number): string => problems.get(id) ?? 'its host is not known'
  const problemOf = (node: Found): string | null => {
    if (node.process === null) return unreadText(node.id)
    const { clusterId: own = null, directoryId } = node.meta ?? {}
    if (own !== null && own !== clusterId) return `its disk is of cluster ${own}`
    const { standing = 'best', partsAt } = standings.get(node.id) ?? {}
    if (standing !== 'best' && partsAt === undefined) return "its metadata log has another voter set than the cluster's"
    if (standing !== 'best') return `its metadata log parts from that of node ${witness.id} at offset ${partsAt}`
    const expected = voters.find(({ id }) => id === node.id)?.directoryId ?? null
    const isReplaced = expected !== null && (node.log.end === null || (directoryId ?? expected) !== expected)
    return isReplaced ? 'its disk was replaced, and a dynamic quorum counts no vote of the new one' : null
  }
  const isVoter = (id: number): boolean => voters.some((voter) => voter.id === id)
  const voting = found.filter((node) => isVoter(node.id) && problemOf(node) === null)
  const best = bestOf(voting)
  const comparedOf = (id: number): ComparedNode => {
    const node = found.find((one) => one.id === id)
    const hasNewerTopics = node === witness && best !== undefined && hasTopicsBeyond(witness.log, best.log)
    return {
      isVoter: isVoter(id),
      process: node?.process ?? null,
      log: node?.log.end == null ? null : { ...node.log.end, isDamaged: !isWhole(node.log) },
      problem: node === undefined ? unreadText(id) : problemOf(node),
      ...standings.get(id),
      ...(hasNewerTopics && { hasNewerTopics }),
    }
  }
  const isProven = areVotersProven([...new Set([...found, ...voters].map(({ id }) => id))].map(comparedOf))
  const image = (isWhole(witness.log) && !isProven ? witness : best)?.log.image ?? null
  const leads = [...leadsOf(witness), ...leadsOf(best ?? witness)]
  const ids = new Set(
    [...leads, ...found.filter(({ settings }) => image === null || hasControllerRole(settings.values))].map(
      ({ id }) => id,
    ),
  )
  const staticOf = staticSettingsOf(found)
  const controllers = new Map(
    found.flatMap((node) =>
      hasControllerRole(node.settings.values) ? [[node.id, controllerOf(node, voters, found)]] : [],
    ),
  )
  const nodes = [...ids].map((id): NodeOnHost => {
    const node = found.find((one) => one.id === id)
    const registered = image?.brokers.find((broker) => broker.id === id)
    const [entry, controller] = [voters.find((voter) => voter.id === id), controllers.get(id)]
    const isOwn = node !== undefined && hasBrokerRole(node.settings.values) && canSetRoles(node.settings)
    const seen = {
      id,
      host: node?.host ?? leads.find((lead) => lead.id === id)?.host ?? null,
      ...comparedOf(id),
      isBroker:
        registered !== undefined || (node?.process == null ? image === null : hasBrokerRole(node.settings.values)),
      isUnfenced: registered?.fenced === false,
      isFencedSoon: registered?.fenced === false && image?.fencesUnasked === true,
      ...(node !== undefined && diskOf(node, clusterId)),
      ...(entry && { entry }),
      ...(controller && { controller }),
      ...(namesNoneOf([...controllers.values()], node?.log.voters ?? null) && {
        hasOnlyFormerAddresses: true as const,
      }),
      metadataDir: node?.metadataDir ?? null,
      rolesFile: isOwn && node.metadataDir !== null ? node.settings.file : null,
      ...(image?.configs.uncleanOf([id], staticOf) === false && { hasUncleanOff: true as const }),
    }
    return { ...seen, isCurrent: hasWholeLog(seen) && byLogEnd(seen.log, best?.log.end ?? null) >= 0 }
  })
  // A voter whose host cannot be read may run, and become the active controller.
  const electing = nodes.filter((node) => node.isVoter && (node.process === null || node.problem === null))
  return {
    clusterId,
    nodes: nodes.sort((a, b) => a.id - b.id),
    listener: controllerListenerOf(best ?? witness),
    ...withStaticSettings(image, electing, staticOf),
    appendingVoters: () => appendingBeyond(best?.log.end ?? null, voting.filter(isRunning)),
  }
}

function diskOf({ meta, isBlank }: Found, clusterId: string): Pick<NodeOnHost, 'disk'> {
  if (meta === null) return isBlank ? { disk: 'blank' } : {}
  return (meta.clusterId ?? clusterId) === clusterId ? {} : { disk: 'foreign' }
}

/** A listener that is bound to every address advertises the machine's own name, which the voter set or the lead has. */
function controllerOf(
  { id, host, settings: { values } }: Found,
  voters: readonly VoterEntry[],
  found: readonly Found[],
): ControllerOnHost {
  const [name] = controllerListenerNamesIn(values)
  const own = ['advertised.listeners', 'listeners']
    .flatMap((key) => listenersIn(values, key, true).map(parseListener))
    .find((listener) => listener.name === name)
  const [listed] = voters.find((voter) => voter.id === id)?.listeners ?? []
  const named = own === undefined || own.host.includes('${') ? null : boundHostOf(own)
  const at = named ?? listed?.host ?? host
  const listener = own === undefined || at === null ? null : { ...own, host: at }
  const hasMoved = listener !== null && listed !== undefined && formatAddress(listed) !== formatAddress(listener)
  const isBootstrap =
    listener !== null &&
    found.every(
      ({ process, settings }) =>
        process === null || controllerAddressesIn(settings.values).includes(formatAddress(listener)),
    )
  return { listener, ...(isBootstrap && { isBootstrap }), ...(hasMoved && isDynamic(voters) && { movedFrom: listed }) }
}

/** Whether these are the voters of a dynamic quorum, and all of the controllers are known to listen elsewhere. */
function namesNoneOf(controllers: readonly ControllerOnHost[], voters: MetadataLog['voters']): boolean {
  const addresses = (voters ?? []).flatMap(({ listeners }) => listeners.map(formatAddress))
  const isElsewhere = ({ listener }: ControllerOnHost): boolean =>
    listener !== null && !addresses.includes(formatAddress(listener))
  return isDynamic(voters) && addresses.length > 0 && controllers.length > 0 && controllers.every(isElsewhere)
}

/** A working quorum appends twice a second, so after one such pause and a follower's fetch its voters have a new batch. */
async function appendingBeyond(end: MetadataLog['end'], voters: readonly Found[]): Promise<number[]> {
  await new Promise((resolve) => setTimeout(resolve, 2 * FOLLOWED_MS))
  const logs = await Promise.all(voters.map((node) => readRecent(node).catch(nullIfUnreadable)))
  return voters.filter((_, index) => byLogEnd(logs[index]?.end ?? null, end) > 0).map(({ id }) => id)
}

/** A loopback address in the settings of another machine is left out, because it would lead to this one. */
export function controllerListenerOf({
  host,
  settings: { values },
}: Pick<Found, 'host'> & { readonly settings: Pick<NodeSettings, 'values'> }): ControllerListener {
  const [name = 'PLAINTEXT'] = controllerListenerNamesIn(values)
  const addresses = controllerAddressesIn(values)
    .map(parseEndpoint)
    .filter((at) => typeof at !== 'string')
    .filter((at) => !isLoopback(at.host) || isLoopback(host ?? ''))
  return { addresses, protocol: protocolOf({ name }, values) }
}

function staticSettingsOf(found: readonly Found[]): StaticSetting {
  return (node, key) => {
    const settings = found.find(({ id }) => id === node)?.settings
    if (settings?.file == null) return null
    const value = settings.values.get(key)?.trim() ?? (key === UNCLEAN_SETTING ? 'false' : null)
    // Only the node's own process can resolve the reference of a config provider.
    return value?.includes('${') ? null : value
  }
}

/** Completes the metadata log's settings with the nodes' files. Without that log, a file's value may be overridden. */
function withStaticSettings(
  image: MetadataImage | null,
  voters: readonly NodeOnHost[],
  staticOf: StaticSetting,
): Pick<NodesRead, 'image' | 'uncleanLeaderElection'> {
  if (image === null) return { image, uncleanLeaderElection: null }
  const [voterIds, brokerIds] = [voters.map(({ id }) => id), image.brokers.map(({ id }) => id)]
  const unclean = image.configs.uncleanOf(voterIds, staticOf)
  const topicConfigs = image.configs.topicConfigs([...image.topicConfigs.keys()], unclean, brokerIds, staticOf)
  return { image: { ...image, topicConfigs }, uncleanLeaderElection: unclean }
}

function usesZookeeper({ config }: Found): boolean {
  return config?.mode === 'zookeeper'
}
