import { connect as connectTcp, isIP, type Socket } from 'node:net'
import { type ConnectionOptions, checkServerIdentity, connect as connectTls } from 'node:tls'
import KafkaJsConnection from 'kafkajs/src/network/connection.js'
import { ageFromNow } from '../../../lib/clock.js'
import type { BrokerAddress } from './address.js'
import { FrameSplitter } from './frames.js'
import { kafkaJsLogin } from './login.js'
import type { TransportSettings } from './settings.js'

/** In effect disables kafkajs's request timeout, since this program sets its own deadlines. */
const KAFKAJS_TIMEOUT_MS = 2 ** 31 - 1

/**
 * The share of a SASL session's lifetime after which the login is renewed. Kafka's own client renews at 85 to 95 %
 * (SaslClientAuthenticator).
 *
 * kafkajs would renew 10 s before the end. With a lifetime of 10 s or less, that means at every request, and a broker
 * closes a connection that logs in again twice within a second (KafkaChannel, 4.4.0).
 */
const RENEW_LOGIN_AT = 0.85

/** Keeps kafkajs from printing. This program reports the errors itself. */
const SILENT_LOGGER = {
  namespace: () => SILENT_LOGGER,
  debug() {},
  info() {},
  warn() {},
  error() {},
}

/** kafkajs's connection, changed to split frames in linear time, limit their size, and leave no timers behind. */
export class GuardedConnection extends KafkaJsConnection {
  readonly #frames = new FrameSplitter()
  #login: { readonly at: unknown; readonly ageMs: () => number } | null = null
  /** The open socket, if a tunnel leads to the broker. */
  tunnelled: Socket | null = null
  bytesReceived = 0
  closedReason: Error | null = null
  readonly #end = new AbortController()
  /** Aborts when either side closes the connection, so that waits on its behalf can stop early. */
  readonly ended = this.#end.signal

  override processData(chunk: Buffer): void {
    this.bytesReceived += chunk.length
    try {
      this.#frames.push(chunk, (frame) => {
        this.requestQueue.fulfillRequest({
          size: frame.length,
          correlationId: frame.readInt32BE(0),
          payload: frame.subarray(4),
        })
      })
    } catch (error) {
      this.abort(error instanceof Error ? error : new Error(String(error)))
    }
  }

  /** False before the first login, and when the login must be renewed before the next request (KIP-368). */
  override isAuthenticated(): boolean {
    if (this.authenticatedAt === null) return false
    const lifeMs = Number(this.sessionLifetime.value)
    if (lifeMs <= 0) return true
    const [seconds, nanoseconds] = process.hrtime(this.authenticatedAt)
    // kafkajs's clock stops while this machine is suspended. The first check of a login starts one that does not.
    if (this.#login?.at !== this.authenticatedAt) this.#login = { at: this.authenticatedAt, ageMs: ageFromNow() }
    return Math.max(seconds * 1000 + nanoseconds / 1e6, this.#login.ageMs()) < lifeMs * RENEW_LOGIN_AT
  }

  /** Ends the connection at once; whatever is in progress fails with `reason`. */
  abort(reason: Error): void {
    this.closedReason ??= reason
    this.#end.abort()
    this.authHandlers?.onError()
    this.rejectRequests(this.closedReason)
    // While kafkajs is connecting, it has a timer and a waiting caller. Only a socket error releases both.
    if (this.isConnected()) this.socket?.destroy()
    else this.socket?.destroy(this.closedReason)
    // This resolves at once, since no request is pending any more.
    void this.disconnect()
  }
}

/** Creates a connection without opening it. @param timeoutMs the time limit for connecting */
export function guardedConnection(
  address: BrokerAddress,
  settings: TransportSettings,
  timeoutMs: number,
): GuardedConnection {
  const connection: GuardedConnection = new GuardedConnection({
    host: address.host,
    port: address.port,
    clientId: settings.clientId,
    connectionTimeout: timeoutMs,
    requestTimeout: KAFKAJS_TIMEOUT_MS,
    enforceRequestTimeout: false,
    maxInFlightRequests: null,
    ssl: settings.tls,
    sasl: settings.sasl === null ? null : kafkaJsLogin(settings.sasl, address.certificateName ?? address.host),
    logger: SILENT_LOGGER,
    socketFactory: ({ onConnect }) => {
      const { host, port } = address
      const plain = connection.tunnelled ?? undefined
      const socket =
        settings.tls === null
          ? (plain ?? connectTcp({ host, port, noDelay: true }, onConnect))
          : connectTls({ ...expectedName(address), ...settings.tls, host, port, socket: plain }, onConnect)
      if (socket === plain) queueMicrotask(onConnect)
      socket.setNoDelay(true)
      // Record the error before kafkajs sees it. kafkajs drops its code, which says what is wrong with a certificate.
      socket.once('error', (error) => connection.abort(error))
      // kafkajs does not listen for 'close', so a close without 'end' would leave its requests waiting.
      socket.once('close', () => connection.abort(new Error('closed by the broker')))
      return socket
    },
  })
  const queue = connection.requestQueue
  const schedule = queue.scheduleCheckPendingRequests.bind(queue)
  // With nothing pending, kafkajs sets a timer with a negative delay at each response, and Node.js warns of it.
  queue.scheduleCheckPendingRequests = () => {
    if (queue.pending.length > 0) schedule()
  }
  return connection
}

/**
 * The options that check the certificate against the broker's name. Node checks the host that it connects to, unless
 * `servername` is set. That must not be an IP address, so an IP address gets its own check.
 */
function expectedName(address: BrokerAddress): Pick<ConnectionOptions, 'servername' | 'checkServerIdentity'> {
  const name = address.certificateName ?? address.host
  if (isIP(name) === 0) return { servername: name }
  return { checkServerIdentity: (_connectedTo, certificate) => checkServerIdentity(name, certificate) }
}
