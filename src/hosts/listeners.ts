import type { Endpoint } from '../kafka/config/endpoint.js'
import { isSecurityProtocol } from '../kafka/config/security-protocols.js'
import { controllerListenerNamesIn, listenersIn, listOf, type NodeSettings } from './layout.js'

/** Kafka's default of `listeners`. */
export const DEFAULT_LISTENER = 'PLAINTEXT://:9092'

export interface Listener extends Endpoint {
  readonly name: string
}

export function isLoopback(host: string): boolean {
  return /^(localhost|127(\.\d+){3}|::1)$/.test(host)
}

export function parseListener(text: string): Listener {
  const [, name = '', host = '', port] = /^(.*?):\/\/\[?(.*?)\]?:(\d+)$/.exec(text) ?? []
  return { name: name.toUpperCase(), host, port: Number(port) }
}

/** Without a map of protocols, Kafka gives PLAINTEXT to a controller listener that is not named after a protocol. */
export function protocolOf({ name }: Pick<Listener, 'name'>, values: NodeSettings['values']): string {
  if (!values.has('listener.security.protocol.map'))
    return controllerListenerNamesIn(values).includes(name) && !isSecurityProtocol(name) ? 'PLAINTEXT' : name
  const pairs = listOf(values.get('listener.security.protocol.map')?.toUpperCase()).map((pair) => pair.split(/\s*:\s*/))
  return pairs.find(([listener]) => listener === name)?.[1] ?? name
}

/** Null if the listener accepts connections on every address. */
export function boundHostOf({ host }: Listener): string | null {
  return ['', '0.0.0.0', '::'].includes(host) ? null : host
}

/** The listeners of a broker, each with the address that it advertises. */
export function brokerListenersIn(values: NodeSettings['values']): { listener: Listener; announced: Listener }[] {
  // In ZooKeeper mode, this listener is reserved for the controller's requests.
  const controlPlane = values.get('control.plane.listener.name')?.trim().toUpperCase()
  const [own = [], advertised = []] = ['listeners', 'advertised.listeners'].map((key) =>
    listenersIn(values, key, false)
      .map(parseListener)
      .filter(({ name }) => name !== controlPlane),
  )
  return (own.length > 0 ? own : [parseListener(DEFAULT_LISTENER)]).map((listener) => ({
    listener,
    announced: advertised.find(({ name }) => name === listener.name) ?? listener,
  }))
}

/** The `host:port` of a node's controllers, or of its ZooKeeper servers with their path. */
export function quorumAddressesIn(values: NodeSettings['values']): string[] {
  const [, ensemble, root = ''] = /^([^/]*)(.*)$/s.exec(values.get('zookeeper.connect')?.trim() ?? '') ?? []
  return [...controllerAddressesIn(values), ...listOf(ensemble).map((server) => server + root)]
}

export function controllerAddressesIn(values: NodeSettings['values']): string[] {
  return [
    ...listOf(values.get('controller.quorum.voters')).map((voter) => voter.replace(/^\d+@/, '')),
    ...listOf(values.get('controller.quorum.bootstrap.servers')),
  ]
}
