import type { BrokerAddress } from '../protocol/transport/address.js'
import { formatAddress } from '../protocol/transport/address.js'
import type { Tunnel } from '../protocol/transport/tunnel.js'
import type { ConnectionSettings } from './connection-settings.js'
import type { Endpoint } from './endpoint.js'
import { tlsConnectionOptions } from './tls-settings.js'

/** The properties of a client that decide whether a listener accepts it. They contain no secret. */
export interface Login {
  readonly protocol: string
  readonly mechanism: string | null
  readonly hasCertificate: boolean
}

/**
 * A broker that the supervisor (Docker or Kubernetes) found. An endpoint that `isDirect` needs no tunnel. `problem` is
 * a clause that says why this machine cannot reach the broker. The `id` is null while it is unknown.
 */
export type FoundBroker = { readonly id: number | null } & (
  | { readonly endpoint: BrokerAddress; readonly isAdvertised: boolean; readonly isDirect?: true }
  | { readonly problem: string }
)

/** How this machine reaches the nodes that a supervisor runs. */
export interface Routes {
  /** Lists the brokers on the listeners that fit a login. */
  readonly findBrokers: (login: Login) => readonly FoundBroker[]
  /** Lists the controllers. Without a login, it lists only those that need none. */
  readonly findControllers?: (login: Login | null) => readonly BrokerAddress[]
  readonly tunnel?: Tunnel
}

export function loginOf(security: ConnectionSettings['security']): Login {
  return {
    protocol: security.protocol,
    mechanism: 'sasl' in security ? security.sasl.mechanism : null,
    hasCertificate: 'tls' in security && tlsConnectionOptions(security.tls).cert !== undefined,
  }
}

/** The same tunnel, except for addresses that the operator has given as reachable. */
export function tunnelExcept(tunnel: Tunnel, direct: readonly Endpoint[]): Tunnel {
  return (address) => (direct.map(formatAddress).includes(formatAddress(address)) ? null : tunnel(address))
}

/**
 * Merges the brokers that a supervisor found with the operator's `named` endpoints, which take precedence. If every
 * broker is reachable at its advertised address, `endpoints` has only the named ones.
 */
export function endpointsOf(brokers: readonly FoundBroker[], named: ReadonlyMap<number, Endpoint>) {
  const namedOf = ({ id }: FoundBroker) => (id === null ? undefined : named.get(id))
  const found = brokers.flatMap((one) =>
    'endpoint' in one && one.id !== null ? [[one.id, one.endpoint] as const] : [],
  )
  const all = new Map<number, BrokerAddress>([...found, ...named])
  const servers = brokers.flatMap((broker) => namedOf(broker) ?? ('endpoint' in broker ? broker.endpoint : []))
  return {
    servers: servers.length === 0 ? null : servers,
    endpoints: brokers.every((broker) => 'endpoint' in broker && broker.isAdvertised) ? named : all,
    needsTunnel: brokers.some((broker) => 'endpoint' in broker && !broker.isDirect && !namedOf(broker)),
    problems: brokers.flatMap((broker) => ('problem' in broker && !namedOf(broker) ? broker.problem : [])),
  }
}
