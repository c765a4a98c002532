import { TunnelError } from '../../../kafka/protocol/transport/transport-error.js'
import type { Tunnel } from '../../../kafka/protocol/transport/tunnel.js'
import { boundHostOf, brokerListenersIn } from '../../listeners.js'
import { Relays } from '../relays.js'
import type { DockerNode } from './node.js'

/**
 * Reaches `CONTAINER:PORT` through the engine, which needs neither a published port nor a route to the daemon's
 * machine.
 */
export function tunnelThroughEngine(nodes: readonly DockerNode[]): Tunnel {
  const relays = new Relays()
  return ({ host: name, port }) => {
    const node = nodes.find(({ container }) => container.name === name)
    const found = node && brokerListenersIn(node.values).find(({ listener }) => listener.port === port)
    if (found === undefined) return null
    return relays.to({
      name,
      exec: ['docker', 'exec', '--interactive', name],
      inside: { host: boundHostOf(found.listener) ?? '127.0.0.1', port },
      failureOf(output, lacksTools) {
        const text = `${name}:${port}: docker exec failed: ${output.trim().split('\n')[0]}`
        return new TunnelError(lacksTools ? 'authentication' : 'connection', text, false)
      },
    })
  }
}
