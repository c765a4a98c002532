import { type Endpoint, endpointText } from '../../../kafka/config/endpoint.js'
import type { FoundBroker } from '../../../kafka/config/routes.js'
import { boundHostOf, brokerListenersIn, isLoopback, protocolOf } from '../listeners.js'
import { type Container, hostNamesOf } from './container.js'
import type { DockerNode } from './node.js'

/**
 * Where this machine reaches each broker, whether or not its container runs.
 * @param protocol the security protocol of the operator's login
 * @param all every container of the daemon
 */
export function brokersOf(
  nodes: readonly DockerNode[],
  protocol: string,
  daemonHost: string,
  all: readonly Container[],
): FoundBroker[] {
  const brokers = nodes.filter(({ values }) => values.get('process.roles')?.trim() !== 'controller')
  return brokers.map((node) => {
    const { id, container } = node
    const routes = routesTo(node, daemonHost)
    const fitting = routes.filter((route) => route.protocol === protocol)
    const route = fitting.find(({ isAdvertised }) => isAdvertised) ?? fitting[0]
    const unreachable = (reason: string): FoundBroker => ({ id, problem: `container ${container.name} ${reason}` })
    if (routes[0] === undefined)
      return unreachable(`publishes no fixed port of a listener; give --broker-endpoint ${id}=HOST:PORT`)
    if (route === undefined)
      return unreachable(`publishes no ${protocol} listener; give its ${routes[0].protocol} login as --command-config`)
    const rival = container.phase === 'stopped' ? all.find((other) => occupies(other, route.published)) : undefined
    if (rival !== undefined)
      return unreachable(`is stopped, and container ${rival.name} has taken its port ${route.endpoint.port}`)
    return { id, endpoint: route.endpoint, isAdvertised: route.isAdvertised }
  })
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

/** One route for each published port of a broker's listeners. */
function routesTo({ container, values }: DockerNode, daemonHost: string) {
  return brokerListenersIn(values).flatMap(({ listener, announced }) => {
    const protocol = protocolOf(listener, values)
    const onHost = { inside: listener.port, outside: listener.port, address: boundHostOf(listener) }
    const ports = container.hostConfig.NetworkMode === 'host' ? [onHost] : container.ports
    return ports
      .filter(({ inside }) => inside === listener.port)
      .map((published) => {
        // The loopback address of a remote daemon must never be taken for that of this machine.
        const host =
          published.address === null || (isLoopback(published.address) && !isLoopback(daemonHost))
            ? daemonHost
            : published.address
        // A certificate is issued for the advertised name, so TLS uses that name unless only containers know it.
        const isSameHost = isLoopback(announced.host)
          ? ['localhost', '127.0.0.1'].includes(host)
          : protocol.endsWith('SSL') && !['', ...hostNamesOf(container)].includes(announced.host)
        const endpoint = { host: isSameHost ? announced.host : host, port: published.outside }
        return { protocol, published, endpoint, isAdvertised: endpointText(endpoint) === endpointText(announced) }
      })
  })
}
