import type { Endpoint } from '../../../kafka/config/endpoint.js'
import type { FoundBroker } from '../../../kafka/config/routes.js'
import { formatAddress } from '../../../kafka/protocol/transport/address.js'
import { hasBrokerRole } from '../../layout.js'
import { boundHostOf, brokerListenersIn, isLoopback, protocolOf } from '../../listeners.js'
import { type Container, hostNamesOf } from './container.js'
import type { DockerNode } from './node.js'

/**
 * Where this machine reaches each broker, whether or not its container runs. Unless each has a published port, all are
 * reached through the engine.
 * @param protocol the security protocol of the operator's login
 * @param all every container of the daemon
 */
export function brokersOf(
  nodes: readonly DockerNode[],
  protocol: string,
  daemonHost: string,
  all: readonly Container[],
): FoundBroker[] {
  const brokers = nodes.filter(({ values }) => hasBrokerRole(values))
  const published = brokers.map((node) => publishedBroker(node, protocol, daemonHost, all))
  return published.every((broker) => broker !== null) ? published : brokers.map((node) => relayedBroker(node, protocol))
}

/** Null if no fixed port of a fitting listener is published for this machine. */
function publishedBroker(
  node: DockerNode,
  protocol: string,
  daemonHost: string,
  all: readonly Container[],
): FoundBroker | null {
  const { id, container } = node
  const fitting = routesTo(node, daemonHost).filter((route) => route.protocol === protocol)
  const route = fitting.find(({ isAdvertised }) => isAdvertised) ?? fitting[0]
  if (route === undefined) return null
  const { published, endpoint, isAdvertised } = route
  const rival = container.phase === 'stopped' ? all.find((other) => occupies(other, published)) : undefined
  return rival === undefined
    ? { id, endpoint, isAdvertised, isDirect: true }
    : {
        id,
        problem: `container ${container.name} is stopped, and container ${rival.name} has taken its port ${endpoint.port}`,
      }
}

/** A broker that is reached through `docker exec`. tunnel.ts recognises it by the container's name as the host. */
function relayedBroker({ id, container, values }: DockerNode, protocol: string): FoundBroker {
  const offers = brokerListenersIn(values).map((offer) => ({ ...offer, protocol: protocolOf(offer.listener, values) }))
  const fitting = offers.find((offer) => offer.protocol === protocol)
  if (fitting === undefined)
    return {
      id,
      problem: `container ${container.name} has no ${protocol} listener; give its ${offers[0]?.protocol} login as --command-config`,
    }
  const certificateName = fitting.announced.host || container.hostname
  return { id, endpoint: { host: container.name, port: fitting.listener.port, certificateName }, isAdvertised: false }
}

/** Whether this machine reaches a published port of the container at this address. */
export function publishes({ ports }: Container, { host, port }: Endpoint, daemonHost: string): boolean {
  if (isLoopback(host) && !isLoopback(daemonHost)) return false
  const isBoundTo = (address: string | null): boolean =>
    address === null ? host === daemonHost || isLoopback(host) : address === (host === 'localhost' ? '127.0.0.1' : host)
  return ports.some(({ address, outside }) => outside === port && isBoundTo(address))
}

function occupies({ phase, ports }: Container, { address, outside }: Container['ports'][number]): boolean {
  const overlaps = (other: string | null): boolean => address === null || other === null || other === address
  return phase !== 'stopped' && ports.some((port) => port.outside === outside && overlaps(port.address))
}

/**
 * One route for each published port of a broker's listeners, except those on the loopback address of a remote daemon.
 */
function routesTo({ container, values }: DockerNode, daemonHost: string) {
  return brokerListenersIn(values).flatMap(({ listener, announced }) => {
    const protocol = protocolOf(listener, values)
    const onHost = { inside: listener.port, outside: listener.port, address: boundHostOf(listener) }
    const ports = container.hostConfig.NetworkMode === 'host' ? [onHost] : container.fixedPorts
    return ports
      .filter(({ inside }) => inside === listener.port)
      .filter(({ address }) => isLoopback(daemonHost) || !isLoopback(address ?? ''))
      .map((published) => {
        const host = published.address ?? daemonHost
        // A certificate is issued for the advertised name, so TLS uses that name unless only containers know it.
        const isSameHost = isLoopback(announced.host)
          ? ['localhost', '127.0.0.1'].includes(host)
          : protocol.endsWith('SSL') && !['', ...hostNamesOf(container)].includes(announced.host)
        const endpoint = { host: isSameHost ? announced.host : host, port: published.outside }
        return { protocol, published, endpoint, isAdvertised: formatAddress(endpoint) === formatAddress(announced) }
      })
  })
}
