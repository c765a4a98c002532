import { SAFE_HOST } from '../../assessment/repair/repair-commands.js'
import { readMetadataLog } from '../../disks/inspection/metadata-log.js'
import type { Hosts } from '../../hosts/hosts.js'
import { knownAddresses, knownAddressesFile, rememberAddresses } from '../../hosts/known-addresses.js'
import { unknownHostText } from '../../hosts/prefix.js'
import { isOpen } from '../../incident/outcome/lifecycle.js'
import type { Progress } from '../../incident/state/progress.js'
import type { Reading } from '../../incident/state/reading.js'
import type { Broker, ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import { withRegisteredAddresses } from '../../kafka/cluster/with-controllers/registered-address.js'
import { answeredWithin } from '../../lib/deadline.js'
import { type HostIdentity, identifyHost } from './host-identity.js'
import { KeptRead } from './kept-read.js'
import { readMetadataOnAnyHost } from './on-any-host.js'

/** How long a reading waits for the metadata log of a running broker. */
const LOG_PATIENCE_MS = 15_000
/** How long a reading waits for a host's first answer. A later answer is used by the next reading. */
const HOST_PATIENCE_MS = 5_000
/** An address can pass to another machine, so its host is identified again after this time. */
const IDENTIFY_AGAIN_MS = 30_000

/** An address at which a stopped broker may be. */
interface Candidate {
  readonly host: string
  /** Whether the address is known to be the broker's now, and is not merely remembered from before this incident. */
  isCurrent: boolean
  /** Null until its host has answered. */
  identity: HostIdentity | null
  /** When the host last answered, by `performance.now()`. It is infinite while the host is being asked. */
  askedAt: number
}

/**
 * Finds the hosts of stopped brokers for a prefix with `{host}`, since Kafka 2 and 3 report no address for them.
 *
 * An address from this incident or from the metadata log is used unless its host shows another node. One from an earlier
 * time is used only if a disk there names this broker and cluster. Example: broker 1 ran at 10.0.0.5 last month, and a
 * test cluster has that address now. Its broker 1 must be neither stopped nor remedied.
 */
export class HostFinder {
  static readonly #finders = new WeakMap<Hosts, HostFinder>()
  /** The search for each stopped broker, by cluster id and broker id. It is dropped when the broker runs again. */
  readonly #candidates = new Map<string, KeptRead<Candidate>>()
  readonly #noted = new Set<string>()

  private constructor(
    private readonly hosts: Hosts,
    private readonly folder: string,
  ) {}

  /** Returns the one finder of these hosts, so that a run searches for each broker only once. */
  static of(hosts: Hosts, folder: string): HostFinder {
    const finder = HostFinder.#finders.get(hosts) ?? new HostFinder(hosts, folder)
    HostFinder.#finders.set(hosts, finder)
    return finder
  }

  async complete(reading: Reading, progress: Progress): Promise<Reading> {
    const { snapshot } = reading
    const { clusterId, brokers } = snapshot
    const needsHost = this.hosts.settings?.hostPrefix.some((word) => word.includes('{host}')) === true
    const running = brokers.flatMap(({ id, host, state }) =>
      state === 'up' && host !== null ? [[id, host] as const] : [],
    )
    // ZooKeeper mode has no metadata log with addresses, so they are always stored, for a later run with a prefix.
    if (needsHost || (snapshot.quorum === null && !snapshot.simulated)) await this.#remember(clusterId, running)
    for (const [id] of running) this.#candidates.delete(`${clusterId} ${id}`)
    const isRead = (id: number) => snapshot.nodes?.some((node) => node.id === id && node.host !== null) === true
    const missing = brokers.filter(({ id, host, state }) => state === 'down' && host === null && !isRead(id))
    if (!needsHost || missing.length === 0) return reading
    let registered: Promise<readonly Broker[] | null> | undefined
    const search = async (id: number): Promise<Candidate | null> => {
      const hostIn = (some: readonly Broker[] | null) => some?.find((broker) => broker.id === id)?.host
      registered ??= this.#readRegistered(snapshot)
      const current = hostIn(await registered) ?? hostIn(isOpen(progress) ? progress.brokers : null)
      const host =
        current ??
        (await knownAddresses(knownAddressesFile(this.folder, clusterId))).get(id) ??
        hostIn(progress.brokers)
      if (host == null || !SAFE_HOST.test(host)) return null
      const candidate = { host, isCurrent: current != null, identity: null, askedAt: 0 }
      await answeredWithin(HOST_PATIENCE_MS, this.#identify(candidate, id, clusterId))
      return candidate
    }
    const found = missing.map(async ({ id }) => {
      const searched = this.#candidates.get(`${clusterId} ${id}`) ?? new KeptRead<Candidate>()
      this.#candidates.set(`${clusterId} ${id}`, searched)
      return [id, this.#hostOf(await searched.get(() => search(id)), id, clusterId)] as const
    })
    return { ...reading, foundHosts: new Map(await Promise.all(found)) }
  }

  /** Uses the host that the operator has named for a broker. Returns null, or the reason why it is rejected. */
  async name(broker: number, host: string, clusterId: string): Promise<string | null> {
    if (!SAFE_HOST.test(host)) return 'That is not a host name or an IP address.'
    const identity = await identifyHost(
      this.hosts.disks(() => host, clusterId),
      broker,
      clusterId,
    )
    if (identity.kind === 'other' || identity.kind === 'unknown') return `${host} is not used. ${identity.problem}`
    const candidate = { host, isCurrent: true, identity, askedAt: performance.now() }
    this.#candidates.set(`${clusterId} ${broker}`, new KeptRead<Candidate>(candidate))
    await this.#remember(clusterId, [[broker, host]])
    return null
  }

  #hostOf(candidate: Candidate | null, broker: number, clusterId: string): string | null {
    if (candidate !== null && performance.now() - candidate.askedAt > IDENTIFY_AGAIN_MS)
      void this.#identify(candidate, broker, clusterId)
    if (candidate?.isCurrent === true) return candidate.host
    const { identity = null } = candidate ?? {}
    const problem = identity === null || identity.kind === 'own' ? 'It has not answered.' : identity.problem
    const tried = candidate === null ? '' : ` Its last known host, ${candidate.host}, is not used. ${problem}`
    const line = `${unknownHostText(broker)}.${tried}`
    if (!this.#noted.has(line)) this.hosts.note(line)
    this.#noted.add(line)
    return null
  }

  async #identify(candidate: Candidate, broker: number, clusterId: string): Promise<void> {
    candidate.askedAt = Number.POSITIVE_INFINITY
    const identity = await identifyHost(
      this.hosts.disks(() => candidate.host, clusterId),
      broker,
      clusterId,
    )
    candidate.identity = identity
    candidate.isCurrent = identity.kind === 'own' || (candidate.isCurrent && identity.kind !== 'other')
    candidate.askedAt = performance.now()
  }

  async #readRegistered(snapshot: ClusterSnapshot): Promise<readonly Broker[] | null> {
    if (snapshot.quorum === null) return null
    return readMetadataOnAnyHost(this.hosts, snapshot, LOG_PATIENCE_MS, async (disks, dir) => {
      const { image } = await readMetadataLog(disks, dir, 'recent')
      return image && withRegisteredAddresses(snapshot.brokers, image.brokers)
    })
  }

  /** A state folder that cannot be written must not stop a recovery. */
  #remember(clusterId: string, seen: readonly (readonly [number, string])[]): Promise<void> {
    return rememberAddresses(knownAddressesFile(this.folder, clusterId), seen).catch(() => {})
  }
}
