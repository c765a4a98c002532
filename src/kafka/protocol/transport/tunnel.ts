import { answeredWithin } from '../../../lib/deadline.js'
import type { BrokerAddress } from './address.js'

/**
 * Gives the address on this machine that leads to a server now, or null if the server is reached directly. It is asked
 * for each connection, and rejects with a TunnelError.
 */
export type Tunnel = (server: BrokerAddress) => Promise<BrokerAddress> | null

const FIRST_OPEN_MS = 30_000
const OTHERS_OPEN_MS = 3_000

/** Opens tunnels ahead of the connections, whose timeouts would take a slow tunnel for a broker that is down. */
export async function openTunnels(tunnel: Tunnel, servers: readonly BrokerAddress[]): Promise<void> {
  const begunMs = performance.now()
  const opening = servers.flatMap((server) => tunnel(server) ?? [])
  await answeredWithin(FIRST_OPEN_MS, Promise.any(opening))
  // A tunnel to a failed machine hangs, so the first one shows how long the others are worth waiting for.
  await answeredWithin(OTHERS_OPEN_MS + performance.now() - begunMs, Promise.allSettled(opening))
}
