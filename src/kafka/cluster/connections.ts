import { errorText } from '../../lib/text/error-text.js'
import { AlterPartitionReassignments } from '../protocol/rpc/alter-partition-reassignments.js'
import { DescribeQuorum } from '../protocol/rpc/describe-quorum.js'
import { Metadata } from '../protocol/rpc/metadata.js'
import { type BrokerAddress, formatAddress } from '../protocol/transport/address.js'
import type { TransportSettings } from '../protocol/transport/settings.js'
import { NotAdmittedError, TransportError } from '../protocol/transport/transport-error.js'
import { BrokerLink, CONNECT_TIMEOUT_MS } from './broker-link.js'
import { type MetadataRead, readMetadata } from './read-metadata.js'
import { ServersByCluster } from './servers-by-cluster.js'

/** The failures in which a broker did answer, but not in a way that this program understands. */
const ANSWERED: ReadonlySet<TransportError['failure']> = new Set(['malformed', 'unsupported'])

interface ConnectAttempt {
  readonly address: string
  readonly reason: string
  /** Whether the server answered, with a malformed or unsupported response. */
  readonly answered: boolean
  /** Whether nothing listens there, or nothing gets through. A refused login or certificate shows a running broker. */
  readonly isDown: boolean
}

/** No broker could be reached. The message lists each address that was tried, and why it failed. */
export class NoBrokerReachableError extends Error {
  override readonly name = 'NoBrokerReachableError'
  /** @param advice is appended to the message */
  constructor(
    readonly attempts: readonly ConnectAttempt[],
    advice?: string,
  ) {
    const what = attempts.some(({ answered }) => !answered) || attempts.length === 0 ? 'reached' : 'read'
    super(
      `no broker could be ${what}: ${[...attempts.map(({ reason }) => reason), ...(advice === undefined ? [] : [advice])].join('; ')}`,
    )
  }

  /** False if some broker runs and refused the connection, so that no advice to start one applies. */
  get isEveryBrokerDown(): boolean {
    return this.attempts.every(({ isDown }) => isDown)
  }
}

/** @throws the error itself, unless it says that every broker is down */
export function onlyIfAllDown(error: unknown): NoBrokerReachableError {
  if (error instanceof NoBrokerReachableError && error.isEveryBrokerDown) return error
  throw error
}

/** The connections to a cluster's brokers. Addresses come from the metadata, unless the operator gave an endpoint. */
export class BrokerConnections {
  readonly #settings: TransportSettings
  readonly #bootstrap: readonly BrokerAddress[]
  readonly #endpoints: ReadonlyMap<number, BrokerAddress>
  readonly #whenAllDown: string | undefined
  #registered: readonly BrokerAddress[] = []
  readonly #links = new Map<number, BrokerLink>()
  /** Extra links for one purpose each, such as asking a server for its cluster id. They are closed with the others. */
  readonly #extraLinks = new Set<BrokerLink>()
  #closed = false
  #bootstrapLink: BrokerLink | null = null
  #greeting: MetadataRead | null = null
  /** The first Metadata response of each bootstrap server, including those that were not the fastest. */
  readonly #greetings = new Map<string, MetadataRead>()
  #bootstrapping: Promise<BrokerLink> | null = null
  /** Which cluster each server that was named, or is advertised, belongs to. */
  readonly servers = new ServersByCluster()

  constructor(
    settings: TransportSettings,
    bootstrap: readonly BrokerAddress[],
    endpoints: ReadonlyMap<number, BrokerAddress>,
    whenAllDown?: string,
  ) {
    this.#whenAllDown = whenAllDown
    this.#settings = settings
    this.#bootstrap = bootstrap
    this.#endpoints = endpoints
  }

  /** Whether this broker is reached at an address that the operator gave instead of the advertised one. */
  hasEndpoint(brokerId: number): boolean {
    return this.#endpoints.has(brokerId)
  }

  /**
   * Connects to any broker. All bootstrap servers are tried at once, and the first to answer Metadata is used. So
   * neither a dead server nor a silent one costs time.
   *
   * The operator's broker endpoints are tried only if no bootstrap server answers. A wrong tunnel may lead to another
   * cluster, and the program must never work on that one.
   * @throws NoBrokerReachableError
   */
  bootstrap(timeoutMs: number): Promise<BrokerLink> {
    this.#bootstrapping ??= this.#findBootstrap(timeoutMs).finally(() => {
      this.#bootstrapping = null
    })
    return this.#bootstrapping
  }

  async #findBootstrap(timeoutMs: number): Promise<BrokerLink> {
    if (this.#bootstrapLink !== null) {
      try {
        await this.#bootstrapLink.connection(timeoutMs)
        return this.#bootstrapLink
      } catch {
        this.#bootstrapLink = null
      }
    }
    const advertised = [...this.#links].flatMap(([id, link]) => (this.#endpoints.has(id) ? [] : [link.address]))
    const servers = uniqueAddresses([...this.#bootstrap, ...advertised, ...this.#registered])
    const tried = new Set(servers.map(formatAddress))
    const endpoints = uniqueAddresses([...this.#endpoints.values()]).filter((one) => !tried.has(formatAddress(one)))
    const attempts: ConnectAttempt[] = []
    const first =
      (await this.#firstToAnswer(servers, timeoutMs, attempts)) ??
      (await this.#firstToAnswer(endpoints, timeoutMs, attempts))
    if (first === null) {
      throw new NoBrokerReachableError(attempts, attempts.every(({ isDown }) => isDown) ? this.#whenAllDown : undefined)
    }
    this.#bootstrapLink = first.link
    this.#greeting = first.greeting
    return first.link
  }

  /**
   * Sets the addresses that brokers have registered with the controllers. They are tried with the bootstrap servers.
   */
  alsoTry(registered: readonly BrokerAddress[]): void {
    this.#registered = registered
  }

  /** The Metadata response (cluster id and brokers, no topics) with which the current bootstrap server was chosen. */
  get greeting(): MetadataRead | null {
    return this.#greeting
  }

  /** Drops the current bootstrap server, so that the next `bootstrap` picks the fastest one again. */
  leaveBootstrap(): void {
    const left = this.#bootstrapLink
    this.#bootstrapLink = null
    if (left !== null && this.idOf(left) === null) void left.close()
  }

  async #firstToAnswer(
    addresses: readonly BrokerAddress[],
    timeoutMs: number,
    attempts: ConnectAttempt[],
  ): Promise<{ readonly link: BrokerLink; readonly greeting: MetadataRead } | null> {
    const links = addresses.map((address) => this.#openExtraLink(address))
    const answered = links.map(async (link) => {
      try {
        const reading = greet(link, timeoutMs)
        void this.servers.asked(link.address, async () => (await reading).clusterId)
        const greeting = await reading
        this.#greetings.set(formatAddress(link.address), greeting)
        await refuseTooOld(link, timeoutMs)
        return { link, greeting }
      } catch (error) {
        const address = formatAddress(link.address)
        const reason = errorText(error)
        const answered = error instanceof TransportError && ANSWERED.has(error.failure)
        const isDown = showsNoBroker(error)
        attempts.push({
          address,
          reason: reason.includes(address) ? reason : `${address}: ${reason}`,
          answered,
          isDown,
        })
        throw error
      }
    })
    const first = await Promise.any(answered).catch(() => null)
    // Let the slower servers answer in the background, so that one of another cluster is noticed.
    for (const [index, link] of links.entries()) {
      if (link === first?.link) continue
      const close = () => this.#closeExtraLink(link)
      answered[index]?.then(close, close)
    }
    if (first !== null) this.#extraLinks.delete(first.link)
    return first
  }

  /** A background read may still run after `close`, so a link that it creates then is closed at once. */
  #newLink(address: BrokerAddress): BrokerLink {
    const link = new BrokerLink(address, this.#settings)
    if (this.#closed) void link.close()
    return link
  }

  #openExtraLink(address: BrokerAddress): BrokerLink {
    const link = this.#newLink(address)
    this.#extraLinks.add(link)
    return link
  }

  async #closeExtraLink(link: BrokerLink): Promise<void> {
    this.#extraLinks.delete(link)
    await link.close()
  }

  /**
   * Asks all bootstrap servers and endpoints for their cluster id in parallel, unless it is known. Waits for at most
   * `timeoutMs` or the connect timeout, whichever is less.
   */
  async askAllServers(timeoutMs: number): Promise<void> {
    const withinMs = Math.min(timeoutMs, CONNECT_TIMEOUT_MS)
    const named = this.#bootstrap.map((address) => this.#ask(this.#openExtraLink(address), true, withinMs))
    const endpoints = [...this.#endpoints.keys()].flatMap((id) => {
      const link = this.link(id)
      return link === null ? [] : [this.#ask(link, false, withinMs)]
    })
    await Promise.all([...named, ...endpoints])
  }

  async #ask(link: BrokerLink, isExtra: boolean, timeoutMs: number): Promise<void> {
    await this.servers.asked(link.address, async () => (await readMetadata(link, [], timeoutMs)).clusterId)
    if (isExtra) await this.#closeExtraLink(link)
  }

  /** Updates the brokers' addresses from a Metadata response. */
  learn(brokers: readonly { readonly id: number; readonly host: string; readonly port: number }[]): void {
    for (const { id, host, port } of brokers) {
      const endpoint = this.#endpoints.get(id)
      const address = endpoint === undefined ? { host, port } : { ...endpoint, certificateName: host }
      const known = this.#links.get(id)
      if (known !== undefined && sameAddress(known.address, address)) continue
      if (known !== undefined && known !== this.#bootstrapLink) void known.close()
      const bootstrap = this.#bootstrapLink
      const reuse = bootstrap !== null && endpoint === undefined && sameAddress(bootstrap.address, address)
      this.#links.set(id, reuse ? bootstrap : this.#newLink(address))
    }
  }

  /** The brokers with a known address. One that the cluster has dropped may be listed only in its own metadata. */
  knownBrokers(clusterId: string): number[] {
    for (const greeting of this.#greetings.values()) {
      if (greeting.clusterId === clusterId) this.learn(greeting.brokers.filter(({ id }) => !this.#links.has(id)))
    }
    return [...this.#links.keys()]
  }

  /**
   * A separate link to the same address, for a request that may get stuck. The caller closes it, or else `close` does.
   */
  apart(link: BrokerLink): BrokerLink {
    return this.#openExtraLink(link.address)
  }

  /** The link to a broker, or null if its address is unknown. */
  link(brokerId: number): BrokerLink | null {
    const known = this.#links.get(brokerId)
    if (known !== undefined) return known
    const endpoint = this.#endpoints.get(brokerId)
    if (endpoint === undefined) return null
    const link = this.#newLink(endpoint)
    this.#links.set(brokerId, link)
    return link
  }

  /** A second link to a broker, which is closed with the others. Null if its address is unknown. */
  furtherLink(brokerId: number): BrokerLink | null {
    const link = this.link(brokerId)
    return link === null ? null : this.#openExtraLink(link.address)
  }

  /**
   * The broker that this link belongs to. Null for any other link, such as to a bootstrap server at another address.
   */
  idOf(link: BrokerLink): number | null {
    for (const [id, known] of this.#links) if (known === link) return id
    return null
  }

  async close(): Promise<void> {
    this.#closed = true
    const links = new Set([...this.#links.values(), ...this.#extraLinks])
    if (this.#bootstrapLink !== null) links.add(this.#bootstrapLink)
    await Promise.all([...links].map((link) => link.close()))
  }
}

function showsNoBroker(error: unknown): boolean {
  if (!(error instanceof TransportError) || error instanceof NotAdmittedError) return false
  return error.failure === 'connection' || error.failure === 'timeout'
}

/**
 * Reads the cluster id and the brokers. A server with DescribeQuorum but no Metadata is a controller, and is refused.
 * @throws TransportError
 */
async function greet(link: BrokerLink, timeoutMs: number): Promise<MetadataRead> {
  try {
    return await readMetadata(link, [], timeoutMs)
  } catch (error) {
    if (!(error instanceof TransportError) || error.failure !== 'unsupported') throw error
    const { apis } = (await link.connection(timeoutMs)).versions
    if (apis.has(Metadata.apiKey) || !apis.has(DescribeQuorum.apiKey)) throw error
    const text = `${formatAddress(link.address)} is a controller, not a broker: give it as --bootstrap-controller`
    throw new TransportError('unsupported', text, false)
  }
}

/** Electing a chosen leader needs AlterPartitionReassignments (KIP-455, Kafka 2.4). @throws TransportError */
async function refuseTooOld(link: BrokerLink, timeoutMs: number): Promise<void> {
  if ((await link.versionFor(AlterPartitionReassignments, timeoutMs)) !== null) return
  const text = `${formatAddress(link.address)} is older than Kafka 2.4, the oldest version that this program works with`
  throw new TransportError('unsupported', text, false)
}

function sameAddress(a: BrokerAddress, b: BrokerAddress): boolean {
  return a.host === b.host && a.port === b.port
}

function uniqueAddresses(addresses: readonly BrokerAddress[]): BrokerAddress[] {
  return [...new Map(addresses.map((address) => [formatAddress(address), address])).values()]
}
