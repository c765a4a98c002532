import { type BrokerAddress, formatAddress } from '../../protocol/transport/address.js'
import type { TransportSettings } from '../../protocol/transport/settings.js'
import type { RegisteredBroker } from '../controllers/replay/image.js'

/** The listeners of the brokers' registrations that this program would connect to. */
export interface Listeners {
  /** Their names. Empty: none fits the login. */
  readonly names: readonly string[]
  /** False: servers were given and no broker has registered one of them, so they may belong to another cluster. */
  readonly isTrusted: boolean
}

/** `known`: the bootstrap servers, and the addresses that brokers behind them have reported. */
export function chooseListeners(
  brokers: readonly RegisteredBroker[],
  known: readonly BrokerAddress[],
  login: Pick<TransportSettings, 'tls' | 'sasl'>,
): Listeners {
  const keyOf = (address: BrokerAddress): string => formatAddress(address).toLowerCase()
  const addresses = new Set(known.map(keyOf))
  const endpoints = brokers.flatMap((broker) => broker.listeners)
  const named = endpoints.filter((endpoint) => addresses.has(keyOf(endpoint)))
  const protocol = protocolOf(login)
  const fitting = named.length > 0 ? named : endpoints.filter(({ securityProtocol }) => securityProtocol === protocol)
  return {
    names: [...new Set(fitting.map(({ name }) => name))],
    isTrusted: known.length === 0 || named.length > 0,
  }
}

/** The addresses of a broker on these listeners, in their order. */
export function addressesOn({ names }: Listeners, { listeners }: RegisteredBroker): BrokerAddress[] {
  return names.flatMap((name) =>
    listeners.filter((listener) => listener.name === name).map(({ host, port }) => ({ host, port })),
  )
}

export function noListenerText(
  brokers: readonly RegisteredBroker[],
  login: Pick<TransportSettings, 'tls' | 'sasl'>,
): string {
  const offered = new Set(
    brokers.flatMap(({ listeners }) => listeners.map((at) => `${at.name} (${at.securityProtocol ?? 'unknown'})`)),
  )
  return offered.size === 0
    ? 'no broker is registered with the controllers'
    : `the brokers have no ${protocolOf(login)} listener, only ${[...offered].join(', ')}: give their login as --command-config`
}

function protocolOf({ tls, sasl }: Pick<TransportSettings, 'tls' | 'sasl'>): string {
  return `${sasl === null ? '' : 'SASL_'}${tls === null ? 'PLAINTEXT' : 'SSL'}`
}
