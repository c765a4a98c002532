import { answeredWithin } from '../../lib/deadline.js'
import type { BrokerAddress } from '../protocol/transport/address.js'
import type { TransportSettings } from '../protocol/transport/settings.js'
import { TransportError } from '../protocol/transport/transport-error.js'
import type { BrokerLink } from './broker-link.js'
import { ClusterQuorum, QUORUM_SOON_MS } from './cluster-quorum.js'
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
  /** GetReplicaLogInfo's api key (`unstable.getReplicaLogInfoApiKey`); null: it is not used, since no release defines a key. */
  readonly replicaLogInfoApiKey: number | null
  /** The advice that ends the message when every broker is down. */
  readonly whenAllDown?: string
}

/** So many others are asked then, at most: some of them may be cut off or down, too. */
const QUORUM_SECOND_OPINIONS = 8
/** So long the first reading waits for servers that did not answer first, to hear of which cluster they are. ms */
const SERVERS_HEARD_WITHIN_MS = 250

/** What the last comparison of the brokers' views has shown. */
interface ComparedViews {
  /** The broker to read from. Null: any will do that the quorum does not show to be behind. */
  source: number | null
  stale: ReadonlySet<number>
  /** In ZooKeeper mode, the monotonic time since which every snapshot has shown a cluster without topics. */
  emptySinceMs: number | null
}

/** The last attempt to reach a broker, which failed. */
export interface Silence {
  readonly error: NoBrokerReachableError
  /** Monotonic. ms */
  readonly at: number
  /** Whether it was waited out, instead of being refused at once. */
  readonly hasHung: boolean
  /** The brokers that were unfenced then. Null: the registered addresses were not tried. */
  readonly unfenced: string | null
}

/** What is kept between reads of one cluster. */
interface SessionState {
  readonly connections: BrokerConnections
  readonly replicaLogInfo: ReplicaLogInfo
  readonly forgottenEpochs: ForgottenEpochs
  readonly brokers: Map<number, BrokerState>
  /** Brokers that serve, and have no address on the listener that is asked. */
  notOnListener: ReadonlySet<number>
  readonly identities: Map<number, { readonly link: BrokerLink; readonly identity: Promise<Identity> }>
  /** Brokers at endpoints of the operator's whose identity could not be asked for, with the reason: what they report is shown, and nothing is written by it. */
  readonly unvouched: Map<number, string>
  clusterId: string | null
  controller: number | null
  silence: Silence | null
  /** Every server that was named has been asked for its cluster. */
  allAsked: Promise<void> | null
  /** Those that were tried at first have had their time to answer. */
  heard: boolean
  readonly quorum: ClusterQuorum
  readonly views: ComparedViews
  /** The leaders that still owe the answer to an earlier request. */
  readonly openRequests: Set<number>
  /** See migration.ts. */
  readonly fencedButListed: Set<number>
  /** Broker that a bootstrap connection leads to, where its address is an advertised one. */
  bootstrap: { readonly link: BrokerLink; readonly broker: number } | null
}

/** Connections, who is where, who is alive, whose view is fresh. */
export class ClusterSession {
  readonly options: SessionOptions
  readonly #state: SessionState
  /** Monotonic, ms: when the read that this session is for has to be over; null: each request has its own deadline alone. */
  readonly #until: number | null

  constructor(options: SessionOptions, state?: SessionState, until: number | null = null) {
    this.options = options
    this.#until = until
    this.#state = state ?? {
      ...connectionsOf(options),
      brokers: new Map(),
      notOnListener: new Set(),
      identities: new Map(),
      unvouched: new Map(),
      clusterId: null,
      controller: null,
      silence: null,
      allAsked: null,
      heard: false,
      views: { source: null, stale: new Set(), emptySinceMs: null },
      openRequests: new Set(),
      fencedButListed: new Set(),
      bootstrap: null,
    }
  }

  /** The same session for one read that takes at most so long in all: what has not answered by then has not answered. */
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

  /** What is left of the time for the whole read. ms; Infinity: no one set one. */
  get timeLeftMs(): number {
    return this.#until === null ? Number.POSITIVE_INFINITY : Math.max(1, this.#until - performance.now())
  }

  /** How much is left of this time, and of the session's own, whenever it is called; ms, never 0. */
  countdown(durationMs: number): () => number {
    const deadline = performance.now() + Math.min(durationMs, this.timeLeftMs)
    return () => Math.max(1, Math.round(deadline - performance.now()))
  }

  get timeIsUp(): boolean {
    return this.timeLeftMs <= 1
  }

  /** For the next request. ms */
  get requestTimeoutMs(): number {
    return Math.min(this.options.requestTimeoutMs, this.timeLeftMs)
  }

  /** The controller as Metadata shows it. In ZooKeeper mode writing requests must go to it (elsewhere: error 41). */
  get controller(): number | null {
    return this.#state.controller
  }

  /** The broker that a connection leads to, as far as its address shows. */
  brokerAt(link: BrokerLink): number | null {
    return this.connections.idOf(link) ?? this.#bootstrapBroker(link)
  }

  /** As of the last read; null: never heard of. */
  brokerState(id: number): BrokerState | null {
    return this.#state.brokers.get(id) ?? null
  }

  /** Why nothing may be written: some broker at an endpoint of the operator's may be another one; null: none is in doubt. */
  get unvouched(): string | null {
    const [text] = this.#state.unvouched.values()
    return text ?? null
  }

  /** Brokers that serve, and have no address on the listener that is asked, as the last snapshot found. */
  get notOnListener(): ReadonlySet<number> {
    return this.#state.notOnListener
  }

  setNotOnListener(brokers: ReadonlySet<number>): void {
    this.#state.notOnListener = brokers
  }

  /** When a controller was last heard, in this session; null: never. */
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

  /** Fails a question at once while no broker answers. A hung one would hold up each question again. @throws TransportError */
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

  /** Id of the cluster; every later answer has to name the same one. @throws NoBrokerReachableError, ClusterChangedError */
  async clusterId(): Promise<string> {
    if (this.#state.clusterId === null) {
      const link = await this.connections.bootstrap(this.requestTimeoutMs)
      const { greeting } = this.connections
      if (greeting !== null) this.#learn(greeting, link)
    }
    return this.#state.clusterId ?? ''
  }

  /**
   * Metadata from a broker whose view is fresh, as far as that is known. Where that broker falls silent or breaks off,
   * another one is asked, once: any of them knows.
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
      // Asked through a broker that does not answer, the quorum seems gone: to be asked again through another one.
      this.#state.quorum.forget()
      return this.#metadataFrom((await this.freshView(link)).link, topics)
    }
  }

  async #metadataFrom(link: BrokerLink, topics: readonly string[] | null): Promise<MetadataRead> {
    const listed = await readMetadata(link, topics, this.requestTimeoutMs)
    for (const id of this.fencedButListed) {
      const answers = await this.connections
        .link(id)
        ?.connection(SERVERS_HEARD_WITHIN_MS)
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
      // Metadata lists neither: what a fenced broker holds can be read, and a dead one shows when it is asked.
      state.brokers.set(id, state.notOnListener.has(id) ? 'unreachable' : before === 'fenced' ? before : 'down')
    }
    for (const id of up) state.brokers.set(id, 'up')
    const { host, port } = link.address
    const broker = read.brokers.find((one) => one.host === host && one.port === port)
    if (broker !== undefined) state.bootstrap = { link, broker: broker.id }
  }

  /** The quorum, not older than two seconds since it was reported. @throws NoBrokerReachableError */
  quorum(): Promise<QuorumRead> {
    return this.#state.quorum.read(this.requestTimeoutMs, (link) => this.#othersToAsk(link))
  }

  /**
   * The link for a question that a controller answers. Once such a question got stuck it is one of its own: no read has to wait behind it. The
   * caller closes it, unless it is `link` itself.
   */
  forControllers(link: BrokerLink): BrokerLink {
    return this.#state.quorum.forControllers(link)
  }

  /** Brokers that may know the quorum where this one does not; at an endpoint of the operator's only those that are who they should be. */
  async #othersToAsk(link: BrokerLink): Promise<BrokerLink[]> {
    const broker = this.brokerAt(link)
    const candidates = [...this.#state.brokers.keys()].flatMap((id) => {
      const other = id === broker ? null : this.connections.link(id)
      return other === null || other === link ? [] : [{ id, other }]
    })
    const trusted = await Promise.all(
      candidates.slice(0, QUORUM_SECOND_OPINIONS).map(async ({ id, other }) => {
        if (!this.connections.hasEndpoint(id)) return other
        const identity = await answeredWithin(QUORUM_SOON_MS, this.identity(id, other))
        return identity?.kind === 'confirmed' ? other : null
      }),
    )
    return trusted.filter((other) => other !== null)
  }

  /**
   * A broker that has caught up with the controller, where DescribeQuorum or a comparison of views shows it; else any, with `stale` saying so.
   * @param not one that has just failed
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
    // One that the quorum has not heard of for minutes is in no list any more (OBSERVER_SESSION_TIMEOUT_MS of Kafka's LeaderState): that is not caught up.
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

  /** A broker that owes an answer may soon have no thread left for any request. */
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

  /** Who is at the other end of a broker's connection; asked once for each connection. @throws TransportError */
  async identity(id: number, link: BrokerLink): Promise<Identity> {
    this.refuseWhileSilent(id)
    const known = this.#state.identities.get(id)
    if (known?.link === link) return known.identity
    const identity = this.clusterId().then((clusterId) => identify(link, id, clusterId, this.requestTimeoutMs))
    this.#state.identities.set(id, { link, identity })
    identity.then(
      (found) => {
        if (found.kind === 'unconfirmed' && this.connections.hasEndpoint(id)) this.#state.unvouched.set(id, found.text)
        else this.#state.unvouched.delete(id)
      },
      () => this.#state.identities.delete(id),
    )
    return identity
  }

  /**
   * What was reported so far of servers of other clusters among those that were named; null: nothing. At the first time those that have
   * not answered yet are waited for, a moment only: the dead are to cost reading no time.
   */
  async mixture(): Promise<string | null> {
    const state = this.#state
    if (state.clusterId === null) return null
    if (!state.heard) await this.connections.servers.heard(Math.min(SERVERS_HEARD_WITHIN_MS, this.timeLeftMs))
    state.heard = true
    return this.connections.servers.mixture(state.clusterId)
  }

  /**
   * Before anything is written: every bootstrap server and endpoint that answers has to be of this cluster. They are asked once, all at once.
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

/** Mid-session another cluster answers: a tunnel or a DNS name was moved under us. Nothing read before is valid. */
class ClusterChangedError extends Error {
  override readonly name = 'ClusterChangedError'
  constructor(before: string, now: string) {
    super(`cluster ${now} answers where ${before} did: check bootstrap servers and tunnels, then restart`)
  }
}
