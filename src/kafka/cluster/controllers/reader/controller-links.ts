import { answeredWithin } from '../../../../lib/deadline.js'
import { ErrorCode } from '../../../protocol/error-codes.js'
import { DescribeCluster } from '../../../protocol/rpc/describe-cluster.js'
import { FetchSnapshot } from '../../../protocol/rpc/fetch-snapshot.js'
import { Metadata } from '../../../protocol/rpc/metadata.js'
import { type BrokerAddress, formatAddress } from '../../../protocol/transport/address.js'
import type { TransportSettings } from '../../../protocol/transport/settings.js'
import { TransportError } from '../../../protocol/transport/transport-error.js'
import { BrokerLink } from '../../broker-link.js'
import { readQuorum } from '../../read-quorum.js'
import type { Quorum } from '../../snapshot.js'
import { LogRefusedError, LogRequests } from './log-requests.js'

/** EndpointType of KIP-919. */
const CONTROLLER_ENDPOINTS = 2
/** The most addresses that are taken from the controllers' answers. A real quorum has three to seven members. */
const MAX_LEARNED = 32
const IS_BROKER = "is a broker's listener, not a controller's: give it as --bootstrap-server"
/** After this long without an answer, a controller is passed over and the others are used. */
const SILENT_AFTER_MS = 1_000

export interface ControllerSettings {
  /** One address is enough if the login may list the other controllers. */
  readonly endpoints: readonly BrokerAddress[]
  readonly transport: TransportSettings
  readonly requestTimeoutMs: number
}

/** No address answered as a controller. The message gives the reason for each. */
export class NoControllerReachableError extends Error {
  override readonly name = 'NoControllerReachableError'

  constructor(readonly failures: readonly TransportError[]) {
    super(`no controller could be reached: ${failures.map(({ message }) => message).join('; ')}`)
  }
}

export interface ControllerLink {
  readonly link: BrokerLink
  readonly log: LogRequests
  /** The controller's node id. Null until an answer shows it. */
  id: number | null
  /** Whether the controller left its last DescribeConfigs request unanswered. */
  isSilent: boolean
}

/** What one controller reported about itself and its quorum. */
export interface Probe {
  readonly controller: ControllerLink
  readonly isActive: boolean
  /** Null if DescribeCluster was refused. */
  readonly clusterId: string | null
  /** The error code of DescribeCluster. */
  readonly clusterError: number
  /**
   * The operations that the login may perform on the cluster, as bits (KIP-430). Null if DescribeCluster was refused.
   */
  readonly authorizedOperations: number | null
  /** Whether the controller reported that the quorum has no leader. */
  readonly knowsNoLeader: boolean
  /** The ids of the registered controllers. */
  readonly registered: readonly number[]
  /** Null if this controller does not lead the quorum. */
  readonly quorum: Quorum | 'notAllowed' | null
}

/** The connections to the named controllers, and to those that they list. */
export class ControllerLinks {
  readonly #settings: ControllerSettings
  /** Keyed by address. */
  readonly #links = new Map<string, ControllerLink>()
  #active: ControllerLink | null = null
  #isClosed = false

  constructor(settings: ControllerSettings) {
    this.#settings = settings
    for (const address of settings.endpoints) this.#add(address)
  }

  get all(): ControllerLink[] {
    return [...this.#links.values()]
  }

  /**
   * Finds the active controller, or else a standby that answered. The last active one is tried first. Then all are
   * asked in parallel, so that a silent one does not delay the rest.
   * @throws NoControllerReachableError
   */
  async find(): Promise<Probe> {
    const probes = new Map<ControllerLink, Promise<Probe | TransportError>>()
    const last = this.#active
    if (last !== null) {
      const again = this.#tryProbe(last)
      const probe = await answeredWithin(SILENT_AFTER_MS, again)
      if (probe !== null && !(probe instanceof TransportError) && probe.isActive) return probe
      probes.set(last, again)
    }
    this.#active = null
    const answered = new Set<ControllerLink>()
    const failures: TransportError[] = []
    let standby: Probe | undefined
    while (answered.size < this.#links.size) {
      const answers = this.all
        .filter((controller) => !answered.has(controller))
        .map(async (controller) => {
          const probe = probes.get(controller) ?? this.#tryProbe(controller)
          probes.set(controller, probe)
          return { controller, probe: await probe }
        })
      const first = Promise.race(answers)
      const next: Awaited<typeof first> | null = await (standby?.knowsNoLeader
        ? answeredWithin(SILENT_AFTER_MS, first)
        : first)
      if (next === null) break
      answered.add(next.controller)
      if (next.probe instanceof TransportError) failures.push(next.probe)
      else if (!next.probe.isActive) standby ??= next.probe
      else {
        this.#active = next.controller
        return next.probe
      }
    }
    if (standby === undefined) throw new NoControllerReachableError(failures)
    return standby
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all(this.all.map(({ link }) => link.close()))
  }

  #add(address: BrokerAddress): ControllerLink {
    const key = formatAddress(address)
    const known = this.#links.get(key)
    if (known !== undefined) return known
    const link = new BrokerLink(address, this.#settings.transport)
    const added = { link, log: new LogRequests(link, this.#settings.requestTimeoutMs), id: null, isSilent: false }
    this.#links.set(key, added)
    return added
  }

  #tryProbe(controller: ControllerLink): Promise<Probe | TransportError> {
    return this.#probe(controller).catch((error: unknown) => {
      if (error instanceof TransportError) return error
      throw error
    })
  }

  /** @throws TransportError */
  async #probe(controller: ControllerLink): Promise<Probe> {
    const { link } = controller
    const timeoutMs = this.#settings.requestTimeoutMs
    const connection = await link.connection(timeoutMs)
    const refuse = (why: string): TransportError =>
      new TransportError('unsupported', `${formatAddress(link.address)} ${why}`, false)
    if (connection.versionFor(FetchSnapshot) === null && connection.versionFor(Metadata) !== null) {
      throw refuse(IS_BROKER)
    }
    if ((connection.versionFor(DescribeCluster) ?? 0) < 1) throw refuse('is no controller of Kafka 3.7 or newer')
    const [{ body }, quorum] = await Promise.all([
      link.request(
        DescribeCluster,
        { includeClusterAuthorizedOperations: true, endpointType: CONTROLLER_ENDPOINTS },
        { timeoutMs },
      ),
      readQuorum(link, timeoutMs),
    ])
    if (body.errorCode === ErrorCode.MISMATCHED_ENDPOINT_TYPE) throw refuse(IS_BROKER)
    for (const { brokerId, host, port } of body.brokers) {
      if (this.#isClosed || this.#links.size >= this.#settings.endpoints.length + MAX_LEARNED) break
      this.#add({ host, port }).id = brokerId
    }
    let isActive = quorum.kind === 'read'
    if (quorum.kind === 'read') controller.id = quorum.quorum.leader
    if (quorum.kind === 'notAllowed') {
      isActive = (await servesLog(controller)) ?? (controller.id !== null && controller.id === body.controllerId)
      if (isActive) controller.id = controller.log.leaderId ?? controller.id
    }
    return {
      controller,
      isActive,
      clusterId: body.errorCode === 0 ? body.clusterId : null,
      clusterError: body.errorCode,
      authorizedOperations: body.errorCode === 0 ? body.clusterAuthorizedOperations : null,
      knowsNoLeader: body.errorCode === 0 && body.controllerId < 0,
      registered: body.brokers.map(({ brokerId }) => brokerId),
      quorum: quorum.kind === 'read' ? quorum.quorum : quorum.kind === 'notAllowed' ? 'notAllowed' : null,
    }
  }
}

/**
 * Tests whether a controller is the active one, since only that one serves the metadata log. The fetch asks for an
 * offset beyond the log's end, so it transfers no records. Returns null if the login may not fetch.
 */
async function servesLog({ log }: ControllerLink): Promise<boolean | null> {
  try {
    await log.fetch(Number.MAX_SAFE_INTEGER, null)
    return true
  } catch (error) {
    if (!(error instanceof LogRefusedError)) throw error
    return error.code === ErrorCode.CLUSTER_AUTHORIZATION_FAILED ? null : false
  }
}
