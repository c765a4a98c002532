import { join } from 'node:path'
import { throughHold } from '../../disks/copy/held-dirs.js'
import type { MetadataLog } from '../../disks/inspection/metadata-log.js'
import { METADATA_FOLDER } from '../../disks/log-dir/folder-names.js'
import type { Disks } from '../../hosts/disks.js'
import { HostError, NoShellError, nullIfUnreadable } from '../../hosts/files.js'
import { type Hosts, UNNAMED_NODE } from '../../hosts/hosts.js'
import { isOpenInVisibleProcess } from '../../hosts/node-process.js'
import { hasUserTopics } from '../../kafka/cluster/metadata-copies.js'
import { byLogEnd, isRunning, type LogEnd } from '../../kafka/cluster/nodes.js'
import type { Lead, NodesRead } from '../../kafka/cluster/with-controllers/from-hosts.js'
import { ConfigError } from '../../kafka/config/config-error.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { clusterOf } from './compare-nodes.js'
import { bestOf, configuredVotersOf, type Found, leadsOf, leadTo, withVotersOf } from './found-node.js'
import { idOf, readCopy, readNode, readRecent } from './read-node.js'
import { withStalledVoters } from './stalled-voters.js'
import { zookeeperClusterOf } from './zookeeper-nodes.js'

/** A host that does not answer costs a timeout, so it is left alone for this long. */
const RETRY_HOST_MS = 30_000
/** Within this time, a working quorum appends a batch to the metadata log, and its followers fetch it. */
const FOLLOWED_MS = 600
/** A log whose last batch is older than this is not being written, even if its host's clock is somewhat off. */
const RECENT_MS = 60_000

/**
 * Describes a cluster from its hosts, when its brokers cannot: it finds the nodes, and reads their processes and
 * metadata logs. It writes nothing. The search begins with hints (`Lead`), each a node id, a host or both. Example: the
 * bootstrap server's host has node 1, whose settings name voters 2 and 3, and whose metadata log names broker 4.
 *
 * Hosts are read at slightly different times, and a running node must never pass for stopped or behind, because steps
 * would then work on its disks. So whatever looks stopped or behind beside a running node is read a second time.
 */
export class NodeReader {
  /** The last error of each host that did not answer, by node id, host and host prefix. */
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
   * Follows the hints until no new node turns up, and compares the nodes. Returns a message if they form no cluster.
   * @param mounts the directories that are declared readable. Those with a metadata log count as copies.
   */
  async read(first: readonly Lead[], mounts: readonly string[] = []): Promise<NodesRead | string> {
    const found = new Map<number, Found>()
    const problems = new Map<number, string>()
    const tried = new Set<string>()
    const copies = (
      await Promise.all([...this.copies.map(readCopy), ...mounts.map((dir) => readCopy(dir).catch(nullIfUnreadable))])
    ).filter((copy) => copy !== null)
    for (let leads = await this.#named([...first, ...copies.flatMap(leadsOf)], problems); leads.length > 0;) {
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
    // A copy of a node's metadata directory stands in for its host, unless the node runs or has a metadata log there.
    const copied = copies.filter(
      ({ id }) => !onHosts.some((node) => node.id === id && (isRunning(node) || node.log.end !== null)),
    )
    const standIns = new Map(copied.map((copy) => [copy.id, withVotersOf(onHosts, copy)]))
    const all = [...onHosts.filter(({ id }) => !standIns.has(id)), ...standIns.values()]
    const cluster = clusterOf(all, problems)
    if (typeof cluster === 'string') return cluster
    const [before, end] = [this.#lastEnd, cluster.nodes.find(({ isCurrent }) => isCurrent)?.log ?? null]
    const voting = cluster.nodes.filter((node) => node.isVoter && node.problem === null && isRunning(node))
    const appendingVoters = () =>
      appendingBeyond(
        end,
        all.filter(({ id }) => voting.some((node) => node.id === id)),
      )
    const read = { ...cluster, appendingVoters }
    if (read.nodes.length === 1) return read
    // If the best metadata log has grown since the last reading, the quorum works. Otherwise check whether the voters
    // fail to elect a leader, and what their server logs say about it.
    this.#lastEnd = end
    return before !== null && byLogEnd(end, before) > 0 ? read : withStalledVoters(read, (id) => found.get(id)?.disks)
  }

  /**
   * If a host was given with more addresses than nodes were found on it, returns small ids to try there, as values of
   * {broker} in the host settings. That is needed only while no metadata log with topics names the other nodes: in
   * ZooKeeper mode, or if the only running node was formatted as a quorum of its own.
   */
  #neighboursOf(found: readonly Found[], leads: readonly Lead[]): (Lead & { readonly id: number })[] {
    const areOthersNamed = !found.some(usesZookeeper) && found.some(({ log }) => hasUserTopics(log))
    if (areOthersNamed || !JSON.stringify(this.hosts.settings).includes('{broker}')) return []
    const countOn = (host: string | null, all: readonly Lead[]): number => all.filter((one) => one.host === host).length
    const shared = found.filter(({ host }) => countOn(host, leads) > countOn(host, found))
    return shared.flatMap(({ host }) => [...Array(leads.length + 1).keys()].map((id) => ({ id, host })))
  }

  /**
   * Finds the node id on each hinted host, unless the supervisor lists the nodes. If the host settings contain
   * {broker}, no host can be reached without an id, so the number in its name is tried (2 for kafka-2), and then 0, 1
   * and so on.
   */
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

  /** Runs `read` on a node's host. Returns a message instead if the host or its files cannot be read. */
  async #attempt<T>(id: number, host: string | null, read: (disks: Disks) => Promise<T>): Promise<T | string> {
    let key = `${id} ${host}`
    try {
      // A pod that is kept from starting Kafka is reached by another prefix, so its earlier error no longer counts.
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

/**
 * Returns the node that seems stopped, but whose metadata log still grows. That happens if the host prefix leads into
 * another container, which sees the files and not the process. Such a cluster must not be taken for one that is down.
 *
 * The node may also just be starting. It counts as running once it locks its log directories, and an only voter writes
 * the metadata log some seconds before that. So it is not returned if a visible process has the segment open.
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
 * Reads the metadata logs of running nodes that seem to lag again. A quorum appends twice a second, so a follower may
 * seem to lag only because it was read first. It counts as equal to the best log once it has all that this log had.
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
 * Checks the processes of the stopped nodes again, after the metadata logs were read. A node may have started between
 * the two reads. It would then count as stopped, although the metadata shows its registration, or although it has the
 * longest log. No metadata changes unless another node runs.
 */
async function withLateStarts(found: readonly Found[]): Promise<readonly Found[]> {
  if (!found.some(isRunning)) return found
  const again = found.map(async (node) => {
    const process = isRunning(node) ? null : await node.disks.processOf(node.id).catch(nullIfUnreadable)
    return process === null ? node : { ...node, process }
  })
  return Promise.all(again)
}

/**
 * Waits briefly, and returns the voters whose logs have grown beyond `end`. A working quorum appends twice a second.
 */
async function appendingBeyond(end: MetadataLog['end'], voters: readonly Found[]): Promise<number[]> {
  await new Promise((resolve) => setTimeout(resolve, 2 * FOLLOWED_MS))
  const logs = await Promise.all(voters.map((node) => readRecent(node).catch(nullIfUnreadable)))
  return voters.filter((_, index) => byLogEnd(logs[index]?.end ?? null, end) > 0).map(({ id }) => id)
}

function usesZookeeper({ config }: Found): boolean {
  return config?.mode === 'zookeeper'
}
