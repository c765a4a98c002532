import type { ConnectionSettings } from '../config/connection-settings.js'

import { tlsConnectionOptions } from '../config/tls-settings.js'
import type { Exchange } from '../protocol/transport/settings.js'
import { saslLogin } from './logins/sasl-login.js'
import type { SessionOptions } from './session.js'

export interface ConnectOptions {
  /** Called after each exchange: for --verbose and counters. */
  readonly onExchange?: (exchange: Exchange) => void
}

/** Converts the settings for the transport. This is the only place where secrets are revealed to it. */
export function sessionOptions(settings: ConnectionSettings, { onExchange }: ConnectOptions = {}): SessionOptions {
  const { security } = settings
  return {
    bootstrapServers: settings.bootstrapServers,
    endpoints: settings.brokerEndpoints,
    requestTimeoutMs: settings.requestTimeoutMs,
    replicaLogInfoApiKey: settings.replicaLogInfoApiKey,
    whenAllDown:
      settings.controllers === undefined
        ? "if the cluster is down, add --host-prefix 'ssh {host}' (or env on its own host), or start the controllers alone and add --bootstrap-controller; without either, start only one broker, the last that ran with its data, once 'kafka-recovery inspect --host-prefix env --output FILE' on its host shows no fault; if that shows damage or half a batch, run 'incident import FILE' here after the start; then run this again"
        : 'this needs a broker, and status shows which to start',
    transport: {
      clientId: settings.clientId,
      tls: 'tls' in security ? tlsConnectionOptions(security.tls) : null,
      sasl: 'sasl' in security ? saslLogin(security.sasl) : null,
      readOnly: settings.readOnly,
      ...(settings.hasPublishedPorts && { hasPublishedPorts: true }),
      ...(settings.tunnel && { tunnel: settings.tunnel }),
      ...(onExchange === undefined ? {} : { onExchange }),
    },
  }
}
