import { answeredWithin } from '../../lib/deadline.js'
import type { BrokerAddress } from '../protocol/transport/address.js'
import type { TransportSettings } from '../protocol/transport/settings.js'
import { TransportError } from '../protocol/transport/transport-error.js'
import type { BrokerLink } from './broker-link.js'
import { ASK_OTHERS_AFTER_MS, ClusterQuorum } from './cluster-quorum.js'
import { BrokerConnections, type NoBrokerReachableError } from './connections.js'
import { ForgottenEpochs } from './forgotten-epochs.js'
import { type Identity, identify } from './identity.js'
import { isInSync, withoutFenced } from './migration.js'
import { type MetadataRead, readMetadata } from './read-metadata.js'
import type { QuorumRead } from './read-quorum.js'
import { ReplicaLogInfo } from './replica-log-info.js'
import { MixedClustersError } from './servers-by-cluster.js'
import type { BrokerState } from './snapshot.js'

export interface SessionOptions {
  readonly bootstrapServers: readonly BrokerAddress[]
  readonly endpoints: ReadonlyMap<number, BrokerAddress>
  readonly transport: TransportSettings
  readonly requestTimeoutMs: number
  /**
   * The API key of GetReplicaLogInfo (`unstable.getReplicaLogInfoApiKey`). No release defines one, so null disables it.
   */
  readonly replicaLogInfoApiKey: number | null
  /** The advice that ends the message when every broker is down. */
  readonly whenAllDown?: string
}

/** Maximum other brokers to ask when one cannot describe the quorum. Some of them may be cut off or down too. */
const MAX_OTHER_BROKERS_ASKED = 8
/** How long the first reading waits for the slower bootstrap servers to report their cluster id. */
const SLOW_SERVERS_WAIT_MS = 250

/** What the last comparison of the brokers' views has shown. */
interface ComparedViews {
  /** The broker to read metadata from. If null, any broker is used that the quorum does not show to be behind. */
  source: number | null
  stale: ReadonlySet<number>
  /** In ZooKeeper mode, the monotonic time since which every snapshot has shown a cluster without topics. */
  emptySinceMs: number | null
}

/** The last attempt to reach a broker, which failed. */
export interface Silence {
  readonly error: NoBrokerReachableError
  /** The monotonic time of the attempt, in milliseconds. */
  readonly at: number
  /** Whether the attempt timed out, instead of being refused at once. */
  readonly hasHung: boolean
  /**
   * The comma-separated ids of the brokers that were unfenced at that time. Null if the registered addresses were not
   * tried.
   */
  readonly unfenced: string | null
}

/** What is kept between reads of one cluster. */
interface SessionState {
  readonly connections: BrokerConnections
  readonly replicaLogInfo: ReplicaLogInfo
  readonly forgottenEpochs: ForgottenEpochs
  readonly brokers: Map<number, BrokerState>
  /** Running brokers that have no address on the listener that this program uses. */
  notOnListener: ReadonlySet<number>
  readonly identities: Map<number, { readonly link: BrokerLink; readonly identity: Promise<Identity> }>
  /**
   * The brokers at the operator's endpoints whose identity could not be checked, with the reason. What they report is
   * shown, but no write is based on it.
   */
  readonly identityProblems: Map<number, string>
  clusterId: string | null
  controller: number | null
  silence: Silence | null
  /** Resolves once every named server has been asked for its cluster id. */
  allAsked: Promise<void> | null
  /** Whether the first reading has already waited for the slower bootstrap servers. */
  hasAwaitedServers: boolean
  readonly quorum: ClusterQuorum
  readonly views: ComparedViews
  /** The leaders that have not answered an earlier ListOffsets, as with a stuck disk. No second one is sent. */
  readonly openRequests: Set<number>
  /**
   * Brokers that count as fenced, although Metadata lists them during a migration from ZooKeeper (see migration.ts).
   */
  readonly fencedButListed: Set<number>
  /** The broker behind the bootstrap connection, if its address is an advertised one. */
  bootstrap: { readonly link: BrokerLink; readonly broker: number } | null
}

/**
 * The connections to one cluster, with what is known of its brokers: addresses, liveness, and freshness of metadata.
 */
export class ClusterSession {
  readonly options: SessionOptions
  readonly #state: SessionState
  /** The deadline of the whole read, in the time of `performance.now()`. If null, only each request has a timeout. */
  readonly #until: number | null

  constructor(options: SessionOptions, state?: SessionState, until: number | null = null) {
    this.options = options
    this.#until = until
    this.#state = state ?? {
      ...connectionsOf(options),
      brokers: new Map(),
      notOnListener: new Set(),
      identities: new Map(),
      identityProblems: new Map(),
      clusterId: null,
      controller: null,
      silence: null,
      allAsked: null,
      hasAwaitedServers: false,
      views: { source: null, stale: new Set(), emptySinceMs: null },
      openRequests: new Set(),
      fencedButListed: new Set(),
      bootstrap: null,
    }
  }

  /** A view of this session in which all requests together must finish within `timeMs`. */
  within(timeMs: number): ClusterSession {
    return new ClusterSession(this.options, this.#state, performance.now() + timeMs)
  }

  get forgottenEpochs(): ForgottenEpochs {
    return this.#state.forgottenEpochs
  }

  get replicaLogInfo(): ReplicaLogInfo {
    return this.#state.replicaLogInfo
  }

  get connections(): BrokerConnections {
    return this.#state.connections
  }

  get openRequests(): Set<number> {
    return this.#state.openRequests
  }

  get fencedButListed(): Set<number> {
    return this.#state.fencedButListed
  }

  get views(): ComparedViews {
    return this.#state.views
  }

  /** The brokers with an address, once the other bootstrap servers have had a moment to answer. */
  async knownBrokers(): Promise<number[]> {
    const clusterId = await this.clusterId()
    await this.mixture()
    return this.connections.knownBrokers(clusterId)
  }

  /** The time left for the whole read, or Infinity if it has no deadline. */
  get timeLeftMs(): number {
    return this.#until === null ? Number.POSITIVE_INFINITY : Math.max(1, this.#until - performance.now())
  }

  /** Starts a countdown that ends no later than the session's deadline. It returns the milliseconds left, never 0. */
  countdown(durationMs: number): () => number {
    const deadline = performance.now() + Math.min(durationMs, this.timeLeftMs)
    return () => Math.max(1, Math.round(deadline - performance.now()))
  }

  get timeIsUp(): boolean {
    return this.timeLeftMs <= 1
  }

  /** The timeout for the next request, shortened to the session's deadline. */
  get requestTimeoutMs(): number {
    return Math.min(this.options.requestTimeoutMs, this.timeLeftMs)
  }

  /**
   * The controller that Metadata names. In ZooKeeper mode writes must go to it; other brokers return NOT_CONTROLLER.
   */
  get controller(): number | null {
    return this.#state.controller
  }

  /** The broker that a connection leads to, as far as its address shows. */
  brokerAt(link: BrokerLink): number | null {
    return this.connections.idOf(link) ?? this.#bootstrapBroker(link)
  }

  /** The broker's state at the last read, or null if the broker is unknown. */
  brokerState(id: number): BrokerState | null {
    return this.#state.brokers.get(id) ?? null
  }

  /**
   * Why writes must be refused: the broker at one of the operator's endpoints could not be identified. Otherwise null.
   */
  get identityProblem(): string | null {
    const [text] = this.#state.identityProblems.values()
    return text ?? null
  }

  /** The running brokers that had no address on this program's listener in the last snapshot. */
  get notOnListener(): ReadonlySet<number> {
    return this.#state.notOnListener
  }

  setNotOnListener(brokers: ReadonlySet<number>): void {
    this.#state.notOnListener = brokers
  }

  /** When a controller last answered in this session, or null. */
  get controllerHeardAt(): Date | null {
    return this.#state.quorum.heardAt
  }

  /** Present while no broker answers, and the controllers or the hosts stand in for them. */
  get silence(): Silence | null {
    return this.#state.silence
  }

  set silence(silence: Silence | null) {
    this.#state.silence = silence
  }

  /** Fails at once while no broker answers, so that a hung one does not delay every request. @throws TransportError */
  refuseWhileSilent(broker: number): void {
    if (this.silence !== null) throw new TransportError('timeout', `broker ${broker} does not answer`, false)
  }

  setBrokerState(id: number, state: BrokerState): void {
    // A host that has lost power never closes the connection of an open request.
    if (state === 'down') this.openRequests.delete(id)
    this.#state.brokers.set(id, state)
  }

  #bootstrapBroker(link: BrokerLink): number | null {
    const known = this.#state.bootstrap
    return known?.link === link ? known.broker : null
  }

  /** The cluster id, which every later response must repeat. @throws NoBrokerReachableError, ClusterChangedError */
  async clusterId(): Promise<string> {
    if (this.#state.clusterId === null) {
      const link = await this.connections.bootstrap(this.requestTimeoutMs)
      const { greeting } = this.connections
      if (greeting !== null) this.#learn(greeting, link)
    }
    return this.#state.clusterId ?? ''
  }

  /**
   * Reads metadata from a broker that is up to date, as far as is known. If that broker times out or disconnects, one
   * other broker is tried.
   * @throws NoBrokerReachableError, TransportError, ClusterChangedError
   */
  async metadata(topics: readonly string[] | null): Promise<MetadataRead> {
    const { link } = await this.freshView()
    try {
      return await this.#metadataFrom(link, topics)
    } catch (error) {
      if (!(error instanceof TransportError) || error.failure === 'unsupported') throw error
      this.connections.leaveBootstrap()
      this.views.source = null
      // The quorum was read through the broker that does not answer, and so looked lost. Read it again through another.
      this.#state.quorum.forget()
      return this.#metadataFrom((await this.freshView(link)).link, topics)
    }
  }

  async #metadataFrom(link: BrokerLink, topics: readonly string[] | null): Promise<MetadataRead> {
    const listed = await readMetadata(link, topics, this.requestTimeoutMs)
    for (const id of this.fencedButListed) {
      const answers = await this.connections
        .link(id)
        ?.connection(SLOW_SERVERS_WAIT_MS)
        .catch(() => null)
      if (answers || listed.topics.some(({ partitions }) => isInSync(id, partitions))) this.fencedButListed.delete(id)
    }
    const read = withoutFenced(listed, this.fencedButListed)
    this.#learn(read, link)
    return read
  }

  #learn(read: MetadataRead, link: BrokerLink): void {
    const state = this.#state
    if (state.clusterId !== null && read.clusterId !== state.clusterId) {
      throw new ClusterChangedError(state.clusterId, read.clusterId)
    }
    state.clusterId = read.clusterId
    state.controller = read.controller
    this.connections.learn(read.brokers)
    const up = new Set(read.brokers.map(({ id }) => id))
    for (const [id, before] of state.brokers) {
      if (up.has(id)) continue
      // Metadata omits both fenced and dead brokers. A fenced one stays fenced here, since its logs can be read. If it
      // has died, the next request to it shows that.
      state.brokers.set(id, state.notOnListener.has(id) ? 'unreachable' : before === 'fenced' ? before : 'down')
    }
    for (const id of up) state.brokers.set(id, 'up')
    const { host, port } = link.address
    const broker = read.brokers.find((one) => one.host === host && one.port === port)
    if (broker !== undefined) state.bootstrap = { link, broker: broker.id }
  }

  /** The state of the quorum, cached for up to two seconds. @throws NoBrokerReachableError */
  quorum(): Promise<QuorumRead> {
    return this.#state.quorum.read(this.requestTimeoutMs, (link) => this.#othersToAsk(link))
  }

  /** After a change of the voter set, the next reading must not show the old one. */
  forgetQuorum(): void {
    this.#state.quorum.forget()
  }

  /**
   * The link for a request that a broker forwards to the controller. Once such a request has got stuck, it is a
   * separate link, so that no read waits behind it. The caller closes it, unless it is `link` itself.
   */
  forControllers(link: BrokerLink): BrokerLink {
    return this.#state.quorum.forControllers(link)
  }

  /** Other brokers to ask for the quorum. One at an operator's endpoint is asked only if its identity is confirmed. */
  async #othersToAsk(link: BrokerLink): Promise<BrokerLink[]> {
    const broker = this.brokerAt(link)
    const candidates = [...this.#state.brokers.keys()].flatMap((id) => {
      const other = id === broker ? null : this.connections.link(id)
      return other === null || other === link ? [] : [{ id, other }]
    })
    const trusted = await Promise.all(
      candidates.slice(0, MAX_OTHER_BROKERS_ASKED).map(async ({ id, other }) => {
        if (!this.connections.hasEndpoint(id)) return other
        const identity = await answeredWithin(ASK_OTHERS_AFTER_MS, this.identity(id, other))
        return identity?.kind === 'confirmed' ? other : null
      }),
    )
    return trusted.filter((other) => other !== null)
  }

  /**
   * Picks a broker whose metadata is up to date, according to DescribeQuorum or a comparison of the brokers' views. If
   * there is none, it picks any broker, and `stale` says why its metadata may be old.
   * @param not a link to avoid, because it has just failed
   * @throws NoBrokerReachableError
   */
  async freshView(not: BrokerLink | null = null): Promise<{ link: BrokerLink; stale: string | null }> {
    const preferred = await this.#unlessStalled(
      (await this.#chosenSource()) ?? (await this.connections.bootstrap(this.requestTimeoutMs)),
    )
    const quorum = await this.quorum()
    if (quorum.kind === 'notOffered') return { link: preferred, stale: null }
    if (quorum.kind === 'notAllowed') {
      return { link: preferred, stale: 'view may be stale: DescribeQuorum needs DESCRIBE on the cluster' }
    }
    if (quorum.kind === 'noQuorum') return { link: preferred, stale: `view may be stale: ${quorum.text}` }
    const preferredBroker = this.brokerAt(preferred)
    // The quorum drops a broker that has not fetched for minutes (OBSERVER_SESSION_TIMEOUT_MS in Kafka's LeaderState),
    // so a broker that is not listed has not caught up.
    const caughtUp = [...quorum.quorum.observers.keys(), ...quorum.quorum.voters.map(({ id }) => id)].filter(
      (id) => !quorum.behind.has(id),
    )
    if (preferredBroker !== null && caughtUp.includes(preferredBroker)) return { link: preferred, stale: null }
    for (const id of caughtUp) {
      const link = this.connections.link(id)
      if (link === not) continue
      const reached = await link?.connection(this.requestTimeoutMs).then(
        () => true,
        () => false,
      )
      if (link !== null && reached === true) return { link, stale: null }
    }
    if (preferredBroker === null && quorum.behind.size === 0) return { link: preferred, stale: null }
    return { link: preferred, stale: 'view may be stale: no broker that has caught up with the controller was reached' }
  }

  /** Avoids a broker with an unanswered request, which may soon have no request thread left. */
  async #unlessStalled(link: BrokerLink): Promise<BrokerLink> {
    if (this.openRequests.size === 0 || !this.openRequests.has(this.brokerAt(link) ?? -1)) return link
    for (const [id, state] of this.#state.brokers) {
      const other = state === 'up' && !this.openRequests.has(id) ? this.connections.link(id) : null
      if (other !== null && (await other.connection(this.requestTimeoutMs).catch(() => null))) return other
    }
    return link
  }

  async #chosenSource(): Promise<BrokerLink | null> {
    const link = this.views.source === null ? null : this.connections.link(this.views.source)
    if (link === null || (await link.connection(this.requestTimeoutMs).catch(() => null)) !== null) return link
    this.views.source = null
    return null
  }

  /** Checks whether the server on this link is broker `id`. Each link is checked once. @throws TransportError */
  async identity(id: number, link: BrokerLink, timeoutMs = this.requestTimeoutMs): Promise<Identity> {
    this.refuseWhileSilent(id)
    const known = this.#state.identities.get(id)
    if (known?.link === link) return known.identity
    const identity = this.clusterId().then((clusterId) => identify(link, id, clusterId, timeoutMs))
    this.#state.identities.set(id, { link, identity })
    identity.then(
      (found) => {
        if (found.kind === 'unconfirmed' && this.connections.hasEndpoint(id))
          this.#state.identityProblems.set(id, found.text)
        else this.#state.identityProblems.delete(id)
      },
      () => this.#state.identities.delete(id),
    )
    return identity
  }

  /**
   * Describes the named servers that have reported another cluster id so far, or returns null. The first call waits
   * briefly for servers that have not answered yet; a longer wait would let dead ones delay the reading.
   */
  async mixture(): Promise<string | null> {
    const state = this.#state
    if (state.clusterId === null) return null
    if (!state.hasAwaitedServers) await this.connections.servers.heard(Math.min(SLOW_SERVERS_WAIT_MS, this.timeLeftMs))
    state.hasAwaitedServers = true
    return this.connections.servers.mixture(state.clusterId)
  }

  /**
   * Checks before a write that every bootstrap server and endpoint that answers belongs to this cluster. They are asked
   * only once, in parallel.
   * @throws MixedClustersError, NoBrokerReachableError
   */
  async refuseMixedClusters(): Promise<void> {
    await this.clusterId()
    this.#state.allAsked ??= this.connections.askAllServers(this.requestTimeoutMs)
    await this.#state.allAsked
    const mixture = await this.mixture()
    if (mixture !== null) throw new MixedClustersError(mixture)
  }

  async close(): Promise<void> {
    await this.connections.close()
  }
}

function connectionsOf(
  options: SessionOptions,
): Pick<SessionState, 'connections' | 'replicaLogInfo' | 'forgottenEpochs' | 'quorum'> {
  const connections = new BrokerConnections(
    options.transport,
    options.bootstrapServers,
    options.endpoints,
    options.whenAllDown,
  )
  const replicaLogInfo = new ReplicaLogInfo(options.replicaLogInfoApiKey, (id) => connections.furtherLink(id))
  return {
    connections,
    replicaLogInfo,
    forgottenEpochs: new ForgottenEpochs(),
    quorum: new ClusterQuorum(connections),
  }
}

/**
 * Another cluster answers during the session, as when a tunnel or a DNS name has moved. Earlier readings are invalid.
 */
class ClusterChangedError extends Error {
  override readonly name = 'ClusterChangedError'
  constructor(before: string, now: string) {
    super(`cluster ${now} answers where ${before} did: check bootstrap servers and tunnels, then restart`)
  }
}
