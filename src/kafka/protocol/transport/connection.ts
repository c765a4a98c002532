import { DeadlineError, withDeadline } from '../../../lib/deadline.js'
import { errorText } from '../../../lib/text/error-text.js'
import { ApiVersions } from '../rpc/api-versions.js'
import { MalformedMessageError } from '../schema/bytes.js'
import {
  type AnyRpc,
  decodeResponseInSlices,
  encodeRequest,
  isFlexible,
  type RequestInput,
  type ResponseOf,
} from '../schema/rpc.js'
import { type BrokerAddress, formatAddress } from './address.js'
import { describeConnectFailure, loginHints } from './connect-failure.js'
import { FrameError } from './frames.js'
import { type GuardedConnection, guardedConnection } from './guarded-connection.js'
import { requestPayload, withoutHeader } from './headers.js'
import type { TransportSettings } from './settings.js'
import { Throttle, throttleTimeOf } from './throttle.js'
import { NotAdmittedError, TransportError } from './transport-error.js'
import { askVersions, type BrokerVersions, commonVersion } from './versions.js'

export interface RequestOptions {
  /** The time limit of this request, without the time to connect. */
  readonly timeoutMs: number
  /** Do not use a version above this one. */
  readonly maxVersion?: number
}

export interface Answer<R extends AnyRpc> {
  readonly version: number
  readonly body: ResponseOf<R>
  /** How long the broker wants no further request because of a quota (KIP-219). The connection waits by itself. */
  readonly throttleTimeMs: number
}

/**
 * One TCP connection to one broker: TLS, login and versions done. Several requests may be in progress at once. Nothing is
 * retried.
 */
export class BrokerConnection {
  readonly #connection: GuardedConnection
  readonly #settings: TransportSettings
  readonly address: BrokerAddress
  #versions: BrokerVersions = { apis: new Map(), features: new Map() }
  /** The listener has completed TLS or shown its versions. A tunnel to a dead broker only accepts the connection. */
  #hasAnswered = false
  #servedOnce = false
  readonly #throttle: Throttle
  /** The number of requests in flight. */
  #inFlight = 0
  /** Called when the last request in flight has finished. */
  #whenIdle: (() => void) | null = null

  private constructor(address: BrokerAddress, settings: TransportSettings, connection: GuardedConnection) {
    this.address = address
    this.#settings = settings
    this.#connection = connection
    this.#throttle = new Throttle(formatAddress(address), connection.ended)
  }

  /**
   * Connects, asks for the API versions and logs in, all within `timeoutMs`. Aborting `signal` stops that at once, and
   * leaves no socket or timer behind.
   *
   * @throws TransportError, with `sent` false
   */
  static async open(
    address: BrokerAddress,
    settings: TransportSettings,
    timeoutMs: number,
    signal?: AbortSignal,
  ): Promise<BrokerConnection> {
    const connection = guardedConnection(address, settings, timeoutMs)
    const broker = new BrokerConnection(address, settings, connection)
    const where = formatAddress(address)
    const giveUp = () => connection.abort(new ClosedHereError('closed by this program'))
    signal?.addEventListener('abort', giveUp)
    let step = 'connecting'
    try {
      await withDeadline(
        timeoutMs,
        () => `${where} did not complete ${step} within ${Math.ceil(timeoutMs)} ms`,
        async () => {
          const route = settings.tunnel?.(address)
          if (route) connection.tunnelled = await route.connect(connection.ended)
          await connection.connect()
          broker.#hasAnswered = settings.tls !== null
          broker.#versions = await askVersions((version, body) =>
            broker.#exchange(ApiVersions, version, body, timeoutMs),
          )
          broker.#hasAnswered = true
          connection.setVersions(
            Object.fromEntries(
              [...broker.#versions.apis].map(([key, { min, max }]) => [key, { minVersion: min, maxVersion: max }]),
            ),
          )
          connection.setSupportAuthenticationProtocol(true)
          step = loginStep(settings)
          await connection.authenticate()
        },
      )
    } catch (error) {
      const failure = broker.#connectFailure(error, false)
      connection.abort(failure)
      throw failure
    } finally {
      signal?.removeEventListener('abort', giveUp)
    }
    return broker
  }

  get versions(): BrokerVersions {
    return this.#versions
  }

  get isOpen(): boolean {
    return this.#connection.closedReason === null && this.#connection.isConnected()
  }

  /** The highest version that both sides support, or null if there is none. */
  versionFor(rpc: AnyRpc, maxVersion?: number): number | null {
    return commonVersion(this.#versions, rpc, maxVersion)
  }

  /**
   * Sends one request and waits for its answer. An error code inside of the answer is not a failure here.
   * @throws TransportError
   */
  async request<R extends AnyRpc>(rpc: R, body: RequestInput<R>, options: RequestOptions): Promise<Answer<R>> {
    const where = formatAddress(this.address)
    if (rpc.writes && this.#settings.readOnly) {
      throw new TransportError('readOnly', `${rpc.name} changes the cluster: refused, this session is read-only`, false)
    }
    const version = this.versionFor(rpc, options.maxVersion)
    if (version === null) {
      throw new TransportError('unsupported', `${where} does not offer ${rpc.name} in a version spoken here`, false)
    }
    const startedAt = performance.now()
    if (this.#settings.sasl !== null && !this.#connection.isAuthenticated()) await this.#renewLogin(options.timeoutMs)
    const waited = await this.#throttle.wait(rpc.name, startedAt + options.timeoutMs)
    if (waited && !this.isOpen) {
      throw new TransportError('connection', `connection to ${where} broke before ${rpc.name} was sent`, false)
    }
    const timeoutMs = Math.max(1, options.timeoutMs - (performance.now() - startedAt))
    const answer = await this.#exchange(rpc, version, body, timeoutMs)
    this.#servedOnce = true
    return { version, body: answer, throttleTimeMs: throttleTimeOf(answer) }
  }

  /**
   * Re-authenticates before the broker closes the connection (KIP-368). Concurrent requests wait for the same login. If
   * it fails, the connection is closed.
   *
   * @throws TransportError, with `sent` false
   */
  async #renewLogin(timeoutMs: number): Promise<void> {
    const where = formatAddress(this.address)
    try {
      const late = () => `${where} did not complete ${loginStep(this.#settings)} within ${Math.ceil(timeoutMs)} ms`
      await withDeadline(timeoutMs, late, () => this.#connection.authenticate())
    } catch (error) {
      const failure = describeConnectFailure(error, this.#connection.closedReason, where, this.#settings)
      this.#connection.abort(failure)
      throw failure
    }
  }

  /** Closes the connection, which fails the requests in flight. */
  close(): void {
    this.#connection.abort(new ClosedHereError('closed by this program'))
  }

  /**
   * Closes the connection after a request has timed out. A broker responds in order, so the requests behind that one
   * would get no response either. They fail as `timeout` too, not as a broken connection.
   */
  giveUp(late: string): void {
    this.#connection.abort(new GivenUpError(`given up: ${late}`))
  }

  /** Closes the connection as soon as no request is in flight. */
  async closeWhenIdle(): Promise<void> {
    if (this.#inFlight > 0) {
      await new Promise<void>((resolve) => {
        this.#whenIdle = resolve
      })
    }
    this.close()
  }

  async #exchange<R extends AnyRpc>(
    rpc: R,
    version: number,
    body: RequestInput<R>,
    timeoutMs: number,
  ): Promise<ResponseOf<R>> {
    this.#inFlight += 1
    try {
      return await this.#sendAndWait(rpc, version, body, timeoutMs)
    } finally {
      this.#inFlight -= 1
      if (this.#inFlight === 0) this.#whenIdle?.()
    }
  }

  async #sendAndWait<R extends AnyRpc>(
    rpc: R,
    version: number,
    body: RequestInput<R>,
    timeoutMs: number,
  ): Promise<ResponseOf<R>> {
    const where = formatAddress(this.address)
    const encoded = encodeRequest(rpc, version, body)
    const throttle = this.#throttle
    const startedAt = performance.now()
    let sent = false
    const report = (error: string | null) =>
      this.#settings.onExchange?.({
        address: where,
        api: rpc.name,
        version,
        durationMs: performance.now() - startedAt,
        error,
      })
    try {
      const late = () =>
        `${where} ${throttle.wasOnSince(startedAt) ? 'throttles this client (quota) and ' : ''}did not answer ${rpc.name} within ${Math.ceil(timeoutMs)} ms`
      const decoded = await withDeadline(timeoutMs, late, () =>
        this.#connection.send({
          request: {
            apiKey: rpc.apiKey,
            apiVersion: version,
            apiName: rpc.name,
            async encode() {
              sent = true
              return requestPayload(encoded, isFlexible(rpc, version))
            },
          },
          response: {
            async decode(payload) {
              const response = await decodeResponseInSlices(rpc, version, withoutHeader(payload, rpc, version))
              throttle.note(throttleTimeOf(response))
              // `Throttle` delays requests before they are encoded. One that kafkajs delayed would already count as
              // sent.
              return { response, clientSideThrottleTime: 0 }
            },
            parse: async (decoded) => decoded,
          },
        }),
      )
      report(null)
      return decoded.response
    } catch (error) {
      const throttled = throttle.wasOnSince(startedAt)
      const failure = this.#failure(error, rpc.name, where, sent, throttled)
      report(failure.message)
      throw failure
    }
  }

  #connectFailure(error: unknown, sent: boolean): TransportError {
    const where = formatAddress(this.address)
    const { failure, message } = describeConnectFailure(error, this.#connection.closedReason, where, this.#settings)
    return new (this.#hasAnswered ? NotAdmittedError : TransportError)(failure, message, sent)
  }

  #failure(error: unknown, api: string, where: string, sent: boolean, throttled: boolean): TransportError {
    if (error instanceof DeadlineError) return new TransportError('timeout', error.message, sent, throttled)
    if (error instanceof MalformedMessageError) {
      return new TransportError(
        'malformed',
        `${where} answered ${api}, but the answer cannot be decoded: ${error.message}`,
        sent,
      )
    }
    if (error instanceof TransportError) return new TransportError(error.failure, error.message, sent)
    const reason = this.#connection.closedReason ?? error
    if (reason instanceof GivenUpError) {
      return new TransportError('timeout', `${where} did not answer ${api}: ${reason.message}`, sent, throttled)
    }
    if (!this.#servedOnce && sent && !(reason instanceof ClosedHereError || reason instanceof FrameError)) {
      // A listener that wants a login shows its versions to anyone, and closes the connection at the first request.
      return this.#connectFailure(error, sent)
    }
    const text = errorText(reason)
    return new TransportError('connection', `connection to ${where} broke during ${api}: ${text}`, sent)
  }
}

function loginStep({ sasl }: TransportSettings): string {
  if (sasl === null) return 'connecting'
  const { late } = loginHints(sasl)
  return `the login with ${sasl.mechanism}${late === null ? '' : ` (or ${late})`}`
}

class ClosedHereError extends Error {}
class GivenUpError extends Error {}
