import { Socket } from 'node:net'
import { HOST } from '../model/broker.js'

/**
 * Keeps the system from giving a closed port to another listener, until the returned socket is destroyed. Otherwise a
 * second simulator could answer for a broker that is down. A socket that is connected to itself occupies the port,
 * while clients are still refused and the broker can listen again. Only Linux is known to allow that.
 */
export function reservePort(port: number): Socket | null {
  if (process.platform !== 'linux') return null
  // A port that cannot be reserved is merely left free.
  const socket = new Socket().on('error', () => undefined)
  return socket.connect({ host: HOST, port, localAddress: HOST, localPort: port }).unref()
}
