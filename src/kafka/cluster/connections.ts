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

/** It did answer, but not in a way that this program understands. */
const ANSWERED: ReadonlySet<TransportError['failure']> = new Set(['malformed', 'unsupported'])

interface ConnectAttempt {
  readonly address: string
  readonly reason: string
  /** It did answer, with what cannot be decoded. */
  readonly answered: boolean
  /** Nothing runs there, or nothing gets through. A refused login or certificate shows that the broker is up. */
  readonly isDown: boolean
}

/** No broker could be reached: which were tried, and why each failed. */
export class NoBrokerReachableError extends Error {
  override readonly name = 'NoBrokerReachableError'
  /** @param advice ends the message */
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

/** Every broker of the cluster by id. Addresses come from the metadata, unless an endpoint was given for the broker. */
export class BrokerConnections {
  readonly #settings: TransportSettings
  readonly #bootstrap: readonly BrokerAddress[]
  readonly #endpoints: ReadonlyMap<number, BrokerAddress>
  readonly #whenAllDown: string | undefined
  #registered: readonly BrokerAddress[] = []
  readonly #links = new Map<number, BrokerLink>()
  /** Links beside the brokers' own, for one purpose each (which cluster answers there, GetReplicaLogInfo); closed with the rest. */
  readonly #heard = new Set<BrokerLink>()
  #closed = false
  #bootstrapLink: BrokerLink | null = null
  #greeting: MetadataRead | null = null
  /** What each bootstrap server has reported, also those that did not answer first. */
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
   * Some broker to begin with. All bootstrap servers are tried at once, and the first to tell its brokers is taken: the dead cost
   * no time, nor does one that accepts connections and then falls silent. Brokers' own endpoints are tried only when no
   * bootstrap server answers: at the other end of a wrong tunnel is another cluster, and that must never be the one worked on.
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

  /** Addresses that brokers have registered with the controllers: from now on they are tried with the bootstrap servers. */
  alsoTry(registered: readonly BrokerAddress[]): void {
    this.#registered = registered
  }

  /** What the present bootstrap server reported when it was chosen: its cluster and brokers, no topics. */
  get greeting(): MetadataRead | null {
    return this.#greeting
  }

  /** The bootstrap server that is used now is passed over for another one, if one answers sooner. */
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
    const links = addresses.map((address) => this.#linkToHear(address))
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
    // The others are not waited for, but heard: one of another cluster is not to go unnoticed.
    for (const [index, link] of links.entries()) {
      if (link === first?.link) continue
      const close = () => this.#closeHeard(link)
      answered[index]?.then(close, close)
    }
    if (first !== null) this.#heard.delete(first.link)
    return first
  }

  /** A read that no one waits for may still be in progress when all is closed: what it begins is closed from the start. */
  #newLink(address: BrokerAddress): BrokerLink {
    const link = new BrokerLink(address, this.#settings)
    if (this.#closed) void link.close()
    return link
  }

  #linkToHear(address: BrokerAddress): BrokerLink {
    const link = this.#newLink(address)
    this.#heard.add(link)
    return link
  }

  async #closeHeard(link: BrokerLink): Promise<void> {
    this.#heard.delete(link)
    await link.close()
  }

  /**
   * Asks every bootstrap server and endpoint that has not reported its cluster yet, all at once. One that does not answer is waited for as long
   * as connecting may take, or for `timeoutMs`, whichever is less.
   */
  async askAllServers(timeoutMs: number): Promise<void> {
    const withinMs = Math.min(timeoutMs, CONNECT_TIMEOUT_MS)
    const named = this.#bootstrap.map((address) => this.#ask(this.#linkToHear(address), true, withinMs))
    const endpoints = [...this.#endpoints.keys()].flatMap((id) => {
      const link = this.link(id)
      return link === null ? [] : [this.#ask(link, false, withinMs)]
    })
    await Promise.all([...named, ...endpoints])
  }

  async #ask(link: BrokerLink, own: boolean, timeoutMs: number): Promise<void> {
    await this.servers.asked(link.address, async () => (await readMetadata(link, [], timeoutMs)).clusterId)
    if (own) await this.#closeHeard(link)
  }

  /** Takes over what the metadata says of where the brokers are. */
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

  /** The brokers with an address. A broker that the cluster has dropped may be listed only by its own greeting. */
  knownBrokers(clusterId: string): number[] {
    for (const greeting of this.#greetings.values()) {
      if (greeting.clusterId === clusterId) this.learn(greeting.brokers.filter(({ id }) => !this.#links.has(id)))
    }
    return [...this.#links.keys()]
  }

  /** Another connection to where this one leads, for a question that may get stuck. The caller closes it, or it is closed with the rest. */
  apart(link: BrokerLink): BrokerLink {
    return this.#linkToHear(link.address)
  }

  /** Null: no one reported where this broker is. */
  link(brokerId: number): BrokerLink | null {
    const known = this.#links.get(brokerId)
    if (known !== undefined) return known
    const endpoint = this.#endpoints.get(brokerId)
    if (endpoint === undefined) return null
    const link = this.#newLink(endpoint)
    this.#links.set(brokerId, link)
    return link
  }

  /** A second connection to a broker, closed with the others. Null: its address is unknown. */
  furtherLink(brokerId: number): BrokerLink | null {
    const link = this.link(brokerId)
    return link === null ? null : this.#linkToHear(link.address)
  }

  /** Null: not one of the brokers' own connections (a bootstrap server at another address). */
  idOf(link: BrokerLink): number | null {
    for (const [id, known] of this.#links) if (known === link) return id
    return null
  }

  async close(): Promise<void> {
    this.#closed = true
    const links = new Set([...this.#links.values(), ...this.#heard])
    if (this.#bootstrapLink !== null) links.add(this.#bootstrapLink)
    await Promise.all([...links].map((link) => link.close()))
  }
}

function showsNoBroker(error: unknown): boolean {
  if (!(error instanceof TransportError) || error instanceof NotAdmittedError) return false
  return error.failure === 'connection' || error.failure === 'timeout'
}

/** The cluster and its brokers. A controller offers DescribeQuorum and no Metadata. @throws TransportError */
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

/** Kafka 2.4 brought what elects a chosen leader (KIP-455). Seen by what the broker offers. @throws TransportError */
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
