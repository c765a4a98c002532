import type { ConnectionOptions } from 'node:tls'
import type { Tunnel } from './tunnel.js'

export type SaslLogin =
  | {
      readonly mechanism: 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512'
      readonly username: string
      readonly password: string
    }
  // The functions are called at each (re-)authentication, with the broker's advertised host. They throw CredentialsError.
  | {
      readonly mechanism: 'OAUTHBEARER'
      /** The login handler whose settings describe the token. It is used in messages. */
      readonly handler: 'kafka' | 'strimzi' | 'aws'
      readonly token: (host: string) => Promise<BearerToken>
    }
  | { readonly mechanism: 'AWS_MSK_IAM'; readonly payload: (host: string) => Promise<Buffer> }
  | { readonly mechanism: 'GSSAPI'; readonly begin: (host: string) => Promise<SaslExchange> }

/** The client's side of one login of several rounds. */
export interface SaslExchange {
  /** `challenge` is empty in the first round. */
  respond(challenge: Buffer): Promise<SaslStep>
  close(): void
}

export interface SaslStep {
  readonly response: Buffer
  readonly isLast: boolean
  /** The principal that the broker is taken to have, for messages. */
  readonly service: string
}

export interface BearerToken {
  readonly value: string
  /** SASL extensions (KIP-342), by name. */
  readonly extensions: Readonly<Record<string, string>>
}

/** How to speak to every broker of a cluster. Held in memory only: it carries the login. */
export interface TransportSettings {
  readonly clientId: string
  /** Null: no TLS. `servername` is set for each connection. */
  readonly tls: ConnectionOptions | null
  readonly sasl: SaslLogin | null
  /**
   * Set if Docker or Kubernetes may forward the ports, and their listeners are known to have this security protocol. A
   * connection that closes at once then means that no broker listens, not that the protocol is wrong.
   */
  readonly hasPublishedPorts?: true
  readonly tunnel?: Tunnel
  /** If set, the transport refuses every RPC that writes, whichever code sends it. */
  readonly readOnly: boolean
  /** Called after each exchange: for --verbose, counters and benchmarks. Never sees a login or a body. */
  readonly onExchange?: (exchange: Exchange) => void
}

/** One request and its answer, as counted. */
export interface Exchange {
  /** host:port */
  readonly address: string
  readonly api: string
  readonly version: number
  readonly durationMs: number
  /** Null if the broker responded. */
  readonly error: string | null
}
