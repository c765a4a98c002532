import { type BrokerAddress, formatAddress } from '../../protocol/transport/address.js'
import type { TransportSettings } from '../../protocol/transport/settings.js'
import { TransportError } from '../../protocol/transport/transport-error.js'
import { withAddressesInUse } from '../addresses-in-use.js'
import { NoBrokerReachableError, onlyIfAllDown } from '../connections.js'
import type { ControllersRead } from '../controllers/reader/controllers.js'
import type { MetadataImage, RegisteredBroker } from '../controllers/replay/image.js'
import { isRivalController, isStranded, type NodeOnHost } from '../nodes.js'
import { readBrokerConfig } from '../read-broker-config.js'
import { PROBE_TIMEOUT_MS } from '../read-brokers.js'
import { MixedClustersError } from '../servers-by-cluster.js'
import type { ClusterSession, Silence } from '../session.js'
import { type Broker, type ClusterSnapshot, INTERNAL_TOPICS, type Quorum } from '../snapshot.js'
import { failedVotersOf } from '../voters.js'
import { type ControllerReads, type ControllersAnswer, troubleOf } from './controller-reads.js'
import {
  hasUnreadControllers,
  type NodesRead,
  type ReadElections,
  type ReadNodes,
  type ReadOnDisks,
  readOnDisks,
  workingQuorumOnDisks,
} from './from-hosts.js'

/**
 * The pause before silent brokers are tried again. One reading makes several calls, and without the pause each would
 * wait out a timeout on hosts that have no power.
 */
const ASK_BROKERS_AGAIN_MS = 1_000

/**
 * The timeout for connecting once a broker has hung. A hung broker accepts connections and never answers. With the full
 * timeout, every call of every reading would wait for it again, and delay the step that stops it.
 */
const ASK_HUNG_BROKERS_MS = 3_000

const UNFORWARDED =
  "the controllers have a quorum, but the brokers' requests do not reach its leader yet, so their metadata may be stale"

/** What the controllers, or else the nodes' disks, show while no broker answers. */
export interface Outage {
  readonly clusterId: string
  readonly read: ControllersRead | ReadOnDisks
  readonly image: MetadataImage
  readonly brokers: readonly Broker[]
  /** False if nothing shows that the bootstrap servers belong to this cluster. */
  readonly isConfirmed: boolean
}

/** Whether an inspection found a stopped node's metadata log to be newer than the quorum's, or of another history. */
export type HasDisputedCopy = (clusterId: string) => Promise<boolean>

/**
 * Decides whether the brokers, the controllers or the voters' disks answer a question. It refuses brokers and
 * controllers that belong to different clusters.
 */
export class Sources {
  #brokersId: string | undefined
  #controllersId: string | undefined

  /** The hosts' answer, cached for the current reading. */
  #onHosts: NodesRead | string | null = null
  #hasBegun = false

  /** `reads` is null if no controller is named, and `readNodes` is null if the hosts cannot be reached. */
  constructor(
    private readonly reads: ControllerReads | null,
    private readonly readNodes: ReadNodes | null,
    private readonly readElections: ReadElections | null = null,
    private readonly hasDisputedCopy: HasDisputedCopy = async () => false,
  ) {}

  /**
   * Begins a new reading, within which the hosts are read only once. The first reading reuses what connecting has read.
   */
  renew(session: ClusterSession): void {
    if (this.#hasBegun && this.#onHosts !== null) {
      this.#onHosts = null
      session.silence &&= { ...session.silence, at: Number.NEGATIVE_INFINITY }
    }
    this.#hasBegun = true
  }

  /**
   * Checks the brokers' report that there is no quorum against the named controllers and the voters' hosts. If it stands,
   * this adds the nodes that the hosts show.
   *
   * A broker forwards that question over one connection, and waits up to 30 s there. Example: the active controller is
   * frozen. The other two voters elect a leader within seconds, and the brokers send their heartbeats to it, but no
   * broker answers DescribeQuorum. A broker that is fenced may really be cut off, so then the report stands.
   */
  async withQuorumChecked(
    session: ClusterSession,
    snapshot: ClusterSnapshot,
    named: ControllersRead | null,
  ): Promise<ClusterSnapshot> {
    const problems = snapshot.problems.filter(({ code }) => code !== 'noQuorum')
    if (problems.length === snapshot.problems.length) return this.#withHistoryChecked(session, snapshot)
    const hearsBrokers = ({ image }: ControllersRead): boolean =>
      snapshot.brokers.every(
        ({ id, state }) => state !== 'up' || image?.brokers.some((one) => one.id === id && !one.fenced),
      )
    const withQuorum = (quorum: Quorum): ClusterSnapshot => ({
      ...snapshot,
      quorum,
      controller: typeof quorum.leader === 'number' ? quorum.leader : null,
      problems: [...problems, { code: 'staleView', broker: null, text: UNFORWARDED }],
    })
    if (named?.quorum?.leader != null && hearsBrokers(named)) return withQuorum(named.quorum)
    const read = await this.#hosts(session)
    if (read === null || typeof read === 'string' || read.clusterId !== this.#brokersId) return snapshot
    const nodes = await withAddressesInUse(read.nodes, (broker) => readBrokerConfig(session, broker))
    const quorum = hearsBrokers(read) && !nodes.some(isStranded) ? await workingQuorumOnDisks(read) : null
    return quorum === null ? { ...snapshot, nodes } : withQuorum(quorum)
  }

  /**
   * Reports a quorum as missing if it has another history than the cluster's data.
   *
   * A node that was formatted again may have taken the cluster over, while the nodes that exited because of it still
   * have the topics on their disks. Reporting no quorum makes the steps lead back to those nodes. The copies of the
   * metadata log are compared only if the cluster has no topics, or if a stopped node's copy disagrees with the quorum.
   */
  async #withHistoryChecked(session: ClusterSession, snapshot: ClusterSnapshot): Promise<ClusterSnapshot> {
    if (snapshot.quorum === null) return snapshot
    const hasTopics = snapshot.partitions.some(({ topic }) => !INTERNAL_TOPICS.has(topic))
    const hasStopped = failedVotersOf(snapshot).length > 0 || snapshot.brokers.some(({ state }) => state === 'down')
    const isInDoubt = !hasTopics || (hasStopped && (await this.hasDisputedCopy(snapshot.clusterId)))
    const read = isInDoubt ? await this.#hosts(session) : null
    if (read === null || typeof read === 'string' || read.clusterId !== this.#brokersId) return snapshot
    const { leader } = snapshot.quorum
    const isOfOther = (node: NodeOnHost): boolean =>
      node.standing === 'fork' || (isRivalController(node) && node.id === leader)
    const other = read.nodes.find(isOfOther)
    if (other === undefined) return snapshot
    const text = `the quorum lacks topics of the cluster, and node ${other.id} shows why: ${other.problem}`
    return {
      ...snapshot,
      nodes: read.nodes,
      problems: [...snapshot.problems, { code: 'noQuorum', broker: null, text }],
    }
  }

  /**
   * Adds the unclean elections from a host's metadata log, if the controllers gave none and the cluster looks healthy.
   */
  async withElections(snapshot: ClusterSnapshot): Promise<ClusterSnapshot> {
    const { uncleanElections, quorum, brokers, partitions } = snapshot
    if (this.readElections === null || uncleanElections !== undefined || quorum === null) return snapshot
    if (brokers.some(({ state }) => state !== 'up') || partitions.some(({ leader }) => leader === null)) return snapshot
    const read = await this.readElections(snapshot)
    if (read !== null) return { ...snapshot, uncleanElections: read }
    const text = 'no host gave its metadata log in time, so recent unclean elections are unknown'
    return { ...snapshot, problems: [...snapshot.problems, { code: 'controllers', broker: null, text }] }
  }

  async #hosts({ options, connections }: ClusterSession): Promise<ReadOnDisks | string | null> {
    if (this.readNodes === null) return null
    const leads = [
      ...(connections.greeting?.brokers ?? []),
      ...options.bootstrapServers.map(({ host }) => ({ id: null, host })),
      ...[...options.endpoints].map(([id, { host }]) => ({ id, host })),
    ]
    const read = this.#onHosts ?? (await this.readNodes(leads))
    this.#onHosts = read
    return typeof read === 'string' ? read : readOnDisks(read)
  }

  /**
   * Asks the controllers, and then the hosts if those can show more. Only the hosts can compare a stopped node's copy
   * of the metadata log with the others. If the controllers were restored from an older backup, that copy may be the
   * best.
   */
  async #answer(session: ClusterSession): Promise<ControllersAnswer | ReadOnDisks> {
    const asked = (await this.reads?.read(this.#brokersId)) ?? null
    const isAnswered = asked !== null && typeof asked !== 'string'
    if (isAnswered && showsEveryNode(asked) && !(await this.hasDisputedCopy(asked.clusterId ?? ''))) return asked
    const onDisks = await this.#hosts(session)
    if (onDisks !== null && typeof onDisks !== 'string' && !(isAnswered && hasUnreadControllers(onDisks.nodes))) {
      // If the hosts do not show the controllers either, a wrong port or login may be all that hides a working quorum.
      if (typeof asked !== 'string' || !hasUnreadControllers(onDisks.nodes)) return onDisks
      return { ...onDisks, problems: [...onDisks.problems, { code: 'controllers', broker: null, text: asked }] }
    }
    if (isAnswered) return asked
    return [asked, onDisks].filter(Boolean).join('; ')
  }

  /**
   * Answers from the brokers, or from the controllers or disks while no broker answers.
   * @throws NoBrokerReachableError if none of them answers, MixedClustersError
   */
  async either<T>(
    session: ClusterSession,
    fromBrokers: () => Promise<T>,
    fromControllers: (outage: Outage) => T | Promise<T>,
  ): Promise<T> {
    for (let isLastTry = false; ; isLastTry = true) {
      const outage = session.silence === null ? null : await this.#outage(session, session.silence)
      if (outage !== null) return fromControllers(outage)
      const began = performance.now()
      try {
        this.#brokersId = await session.clusterId()
        this.#refuseTwoClusters()
        return await fromBrokers()
      } catch (error) {
        session.silence = silenceSince(began, await causeOf(session, error), null)
        if (isLastTry) throw error
      }
    }
  }

  /** Reads the controllers while brokers answer too. Null if no controller is named. @throws MixedClustersError */
  async besideBrokers(session: ClusterSession): Promise<ControllersAnswer | null> {
    if (this.reads === null) return null
    return this.#checked(await this.reads.readPromptly(await session.clusterId(), session.timeLeftMs))
  }

  /**
   * Describes the cluster from the controllers or the disks. It first tries the brokers again, also at the addresses
   * that they have registered, and returns null if one answers.
   * @throws NoBrokerReachableError if the metadata was not read, or no registered address fits the given settings
   */
  async #outage(session: ClusterSession, before: Silence): Promise<Outage | null> {
    const answer = this.#checked(await this.#answer(session))
    const image = typeof answer === 'string' ? null : answer.image
    const listeners = image === null ? null : introduce(session, image)
    session.silence = await askBrokers(session, image, before)
    if (session.silence === null) {
      this.#onHosts = null
      return null
    }
    const { attempts } = session.silence.error
    if (typeof answer === 'string' || answer.clusterId === null || image === null || listeners === null) {
      throw new NoBrokerReachableError(attempts, troubleOf(answer) ?? undefined)
    }
    const nodes = 'nodes' in answer ? answer.nodes : []
    // Behind published ports or tunnels, the brokers are expected to register other addresses than the given ones.
    const isRedirected = nodes.length > 0 && image.brokers.every(({ id }) => session.connections.hasEndpoint(id))
    const isTrusted = listeners.isTrusted || isRedirected
    if (!isTrusted && nodes.some(({ process }) => process === 'serving')) {
      throw new NoBrokerReachableError(attempts, 'on the hosts, brokers run that have registered other addresses')
    }
    if (attempts.length === 0) {
      const reason = noListenerText(image.brokers, session.options.transport)
      throw new NoBrokerReachableError([{ address: '', reason, answered: false, isDown: false }])
    }
    const brokers = image.brokers.map((broker): Broker => {
      const { id, rack, fenced } = broker
      const node = nodes.find((one) => one.id === id)
      const [{ host = null, port = null } = {}] = [...addressesOn(listeners, broker), ...broker.listeners]
      const state = fenced || (node?.process ?? 'serving') !== 'serving' ? 'down' : 'unreachable'
      session.setBrokerState(id, session.connections.link(id) === null ? 'down' : state)
      return { id, host: node?.process == null ? host : node.host, port, rack, state, error: null }
    })
    const isConfirmed = isTrusted || this.#brokersId !== undefined || (nodes.length > 0 && listeners.names.length === 0)
    return { clusterId: answer.clusterId, read: answer, image, brokers, isConfirmed }
  }

  #checked<Answer extends ControllersAnswer>(answer: Answer): Answer {
    if (typeof answer === 'string') return answer
    const isOther = answer.problems.some(({ code }) => code === 'mixedClusters')
    this.#controllersId = answer.clusterId ?? (isOther ? 'another cluster' : this.#controllersId)
    this.#refuseTwoClusters()
    return answer
  }

  #refuseTwoClusters(): void {
    const [brokers, controllers] = [this.#brokersId, this.#controllersId]
    if (brokers === undefined || controllers === undefined || brokers === controllers) return
    const mixture = `the brokers belong to cluster ${brokers}, and the controllers to ${controllers}`
    throw new MixedClustersError(mixture, '--bootstrap-controller')
  }
}

/**
 * Whether the hosts have nothing to add to the controllers' answer. Only they show whether an unfenced broker still runs,
 * and the state and settings of a combined node that is stopped or restarting. Example: after a power loss, the
 * controllers of nodes 1 and 3 are back. Node 2 has to vote as well, before one of those can restart as a broker.
 */
function showsEveryNode({ image, quorum, facts }: ControllersRead): boolean {
  const isShown = (id: number): boolean => {
    const voter = quorum?.voters.find((one) => one.id === id)
    return voter === undefined || (voter.caughtUp !== false && facts.uncleanLeaderElection !== null)
  }
  // Controllers that know no broker may have been formatted again.
  const { brokers = [] } = image ?? {}
  return brokers.length > 0 && brokers.every(({ id, fenced }) => fenced && isShown(id))
}

/**
 * Finds the cause of a broken connection by connecting again. Only that shows whether the last broker has just died.
 */
async function causeOf({ connections, requestTimeoutMs }: ClusterSession, error: unknown): Promise<unknown> {
  if (!(error instanceof TransportError) || error.failure !== 'connection') return error
  return connections.bootstrap(requestTimeoutMs).then(
    () => error,
    (cause: unknown) => cause,
  )
}

/** Tells the session where the brokers have registered, so that it finds whichever starts first. */
function introduce({ connections, options }: ClusterSession, image: MetadataImage): Listeners {
  const known = [...options.bootstrapServers, ...(connections.greeting?.brokers ?? [])]
  const listeners = chooseListeners(image.brokers, known, options.transport)
  if (!listeners.isTrusted) return listeners
  const addresses = image.brokers.map((broker) => ({ id: broker.id, all: addressesOn(listeners, broker) }))
  connections.learn(addresses.flatMap(({ id, all: [first] }) => (first === undefined ? [] : [{ id, ...first }])))
  connections.alsoTry(addresses.flatMap(({ id, all }) => (connections.hasEndpoint(id) ? [] : all)))
  return listeners
}

/**
 * Tries the brokers again, and returns null if one answers. Fenced brokers are tried too, since one may be running and
 * only cut off from the controllers.
 */
async function askBrokers(
  { connections, requestTimeoutMs }: ClusterSession,
  image: MetadataImage | null,
  before: Silence,
): Promise<Silence | null> {
  const unfenced = image?.brokers.flatMap(({ id, fenced }) => (fenced ? [] : [id])).join() ?? null
  if (unfenced === before.unfenced && performance.now() - before.at < ASK_BROKERS_AGAIN_MS) return before
  const unfencedMs = before.hasHung ? ASK_HUNG_BROKERS_MS : requestTimeoutMs
  const began = performance.now()
  try {
    await connections.bootstrap(Math.min(unfenced === '' ? PROBE_TIMEOUT_MS : unfencedMs, requestTimeoutMs))
    return null
  } catch (error) {
    return silenceSince(began, error, unfenced)
  }
}

/** @throws the error itself, unless it says that every broker is down */
function silenceSince(began: number, error: unknown, unfenced: string | null): Silence {
  const at = performance.now()
  return { error: onlyIfAllDown(error), at, hasHung: at - began > PROBE_TIMEOUT_MS, unfenced }
}

/** The listeners of the brokers' registrations that this program would connect to. */
export interface Listeners {
  /** The listener names. Empty if no listener has the login's security protocol. */
  readonly names: readonly string[]
  /** False if no broker has registered any of the given servers, which may then belong to another cluster. */
  readonly isTrusted: boolean
}

/**
 * Chooses the listeners that have a known address, or else those with the login's security protocol.
 * @param known the bootstrap servers, and the addresses that the brokers behind them have reported
 */
export function chooseListeners(
  brokers: readonly RegisteredBroker[],
  known: readonly BrokerAddress[],
  login: Pick<TransportSettings, 'tls' | 'sasl'>,
): Listeners {
  const keyOf = (address: BrokerAddress): string => formatAddress(address).toLowerCase()
  const addresses = new Set(known.map(keyOf))
  const endpoints = brokers.flatMap((broker) => broker.listeners)
  const named = endpoints.filter((endpoint) => addresses.has(keyOf(endpoint)))
  const protocol = protocolOf(login)
  const fitting = named.length > 0 ? named : endpoints.filter(({ securityProtocol }) => securityProtocol === protocol)
  return {
    names: [...new Set(fitting.map(({ name }) => name))],
    isTrusted: known.length === 0 || named.length > 0,
  }
}

/** A broker's addresses on these listeners, in the order of `names`. */
export function addressesOn({ names }: Listeners, { listeners }: RegisteredBroker): BrokerAddress[] {
  return names.flatMap((name) =>
    listeners.filter((listener) => listener.name === name).map(({ host, port }) => ({ host, port })),
  )
}

function noListenerText(brokers: readonly RegisteredBroker[], login: Pick<TransportSettings, 'tls' | 'sasl'>): string {
  const offered = new Set(
    brokers.flatMap(({ listeners }) => listeners.map((at) => `${at.name} (${at.securityProtocol ?? 'unknown'})`)),
  )
  return offered.size === 0
    ? 'no broker is registered with the controllers'
    : `the brokers have no ${protocolOf(login)} listener, only ${[...offered].join(', ')}: give their login as --command-config`
}

export function protocolOf({ tls, sasl }: Pick<TransportSettings, 'tls' | 'sasl'>): string {
  return `${sasl === null ? '' : 'SASL_'}${tls === null ? 'PLAINTEXT' : 'SSL'}`
}
