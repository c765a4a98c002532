import type { AnyRpc, RequestInput } from '../protocol/schema/rpc.js'
import type { BrokerAddress } from '../protocol/transport/address.js'
import { type Answer, BrokerConnection, type RequestOptions } from '../protocol/transport/connection.js'
import type { TransportSettings } from '../protocol/transport/settings.js'
import { TransportError } from '../protocol/transport/transport-error.js'

/** Connecting takes at most so long, however long a request may take: a dead host is to be noticed. ms */
export const CONNECT_TIMEOUT_MS = 5_000

/** The one connection to a broker: opened at the first request, opened again after it broke or stalled. */
export class BrokerLink {
  readonly address: BrokerAddress
  readonly #settings: TransportSettings
  #opening: Promise<BrokerConnection> | null = null
  /** The timeout of the request that began `#opening`, ms. */
  #openingTimeoutMs = Number.POSITIVE_INFINITY
  /** When an answer last asked for a pause. Monotonic, ms. */
  #throttledAt = Number.NEGATIVE_INFINITY
  /** The same, once it is open. */
  #opened: BrokerConnection | null = null
  /** Connections that still have requests in progress, and take no new ones. */
  readonly #left = new Set<BrokerConnection>()
  /** Aborted when the link was closed: ends an attempt to connect that is in progress. */
  readonly #closed = new AbortController()

  constructor(address: BrokerAddress, settings: TransportSettings, opened?: BrokerConnection) {
    this.address = address
    this.#settings = settings
    this.#opening = opened === undefined ? null : Promise.resolve(opened)
    this.#opened = opened ?? null
  }

  /** @throws TransportError */
  async connection(timeoutMs: number): Promise<BrokerConnection> {
    const current = this.#opening
    if (current !== null) {
      // An attempt that a request with far less time began says nothing about the broker when it times out.
      const isHasty = 2 * this.#openingTimeoutMs < Math.min(timeoutMs, CONNECT_TIMEOUT_MS)
      const joinedAt = performance.now()
      try {
        const connection = await current
        if (connection.isOpen) return connection
      } catch (error) {
        const isUnanswered = error instanceof TransportError && ['timeout', 'connection'].includes(error.failure)
        if (!isHasty || !isUnanswered) throw error
        return this.connection(Math.max(1, timeoutMs - (performance.now() - joinedAt)))
      }
    }
    if (this.#opening === current) {
      const { signal } = this.#closed
      // A request that was in progress when it was closed must not open it again: no one would close that connection.
      if (signal.aborted) throw new TransportError('connection', 'the connection was closed by this program', false)
      const opening = BrokerConnection.open(
        this.address,
        this.#settings,
        Math.min(timeoutMs, CONNECT_TIMEOUT_MS),
        signal,
      )
      this.#opening = opening
      this.#openingTimeoutMs = timeoutMs
      this.#opened = null
      opening.then(
        (connection) => {
          if (this.#opening === opening) this.#opened = connection
        },
        () => {
          if (this.#opening === opening) this.#opening = null
        },
      )
    }
    return this.connection(timeoutMs)
  }

  /**
   * A connection that was lost, or whose login could not be renewed, before the request left is replaced by a new one, once.
   * @throws TransportError
   */
  async request<R extends AnyRpc>(rpc: R, body: RequestInput<R>, options: RequestOptions): Promise<Answer<R>> {
    const startedAt = performance.now()
    const timeLeft = () => Math.max(1, options.timeoutMs - (performance.now() - startedAt))
    const connection = await this.connection(options.timeoutMs)
    try {
      return this.#noted(await connection.request(rpc, body, { ...options, timeoutMs: timeLeft() }))
    } catch (error) {
      if (!(error instanceof TransportError)) throw error
      // A broker answers in order: behind a request that got stuck, nothing on this connection is answered (Kafka's own
      // client disconnects as well).
      if (error.failure === 'timeout' && (error.sent || !error.throttled)) connection.giveUp(error.message)
      if (error.failure === 'timeout' || error.sent || connection.isOpen) throw error
    }
    const renewed = await this.connection(timeLeft())
    return this.#noted(await renewed.request(rpc, body, { ...options, timeoutMs: timeLeft() }))
  }

  #noted<R extends AnyRpc>(answer: Answer<R>): Answer<R> {
    if (answer.throttleTimeMs > 0) this.#throttledAt = performance.now()
    return answer
  }

  /** Whether the broker has limited this client since (monotonic ms): what it did not answer in time may be due to that. */
  throttledSince(since: number): boolean {
    return this.#throttledAt >= since
  }

  /**
   * An open connection is left to the requests that are in progress on it, and closed when they are done or have failed; the next request
   * opens a new one. One that is still being opened stays.
   */
  leaveConnection(): void {
    const left = this.#opened
    if (left === null) return
    this.#opening = null
    this.#opened = null
    this.#left.add(left)
    void left.closeWhenIdle().then(() => this.#left.delete(left))
  }

  /** The versions that the broker offers, if it was reached. @throws TransportError */
  async versionFor(rpc: AnyRpc, timeoutMs: number): Promise<number | null> {
    return (await this.connection(timeoutMs)).versionFor(rpc)
  }

  /** For good. An attempt to connect that is in progress ends at once. */
  async close(): Promise<void> {
    const opening = this.#opening
    this.#opening = null
    this.#opened = null
    this.#closed.abort()
    for (const left of this.#left) left.close()
    await opening?.then(
      (connection) => connection.close(),
      () => undefined,
    )
  }
}
