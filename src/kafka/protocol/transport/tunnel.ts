import type { Socket } from 'node:net'
import { answeredWithin } from '../../../lib/deadline.js'
import type { BrokerAddress } from './address.js'

/** Leads to a server that this machine cannot connect to. Both methods reject with a TunnelError. */
export interface Route {
  /** Does the slow part of the next connection ahead of it. */
  prepare(): Promise<void>
  /** Opens a socket for one connection. The signal aborts the attempt. */
  connect(signal: AbortSignal): Promise<Socket>
}

/** Gives the route that leads to a server now, or null if the server is reached directly. */
export type Tunnel = (server: BrokerAddress) => Route | null

const FIRST_OPEN_MS = 30_000
const OTHERS_OPEN_MS = 3_000

/** Opens tunnels ahead of the connections, whose timeouts would take a slow tunnel for a broker that is down. */
export async function openTunnels(tunnel: Tunnel, servers: readonly BrokerAddress[]): Promise<void> {
  const begunMs = performance.now()
  const opening = servers.flatMap((server) => tunnel(server)?.prepare() ?? [])
  await answeredWithin(FIRST_OPEN_MS, Promise.any(opening))
  // A tunnel to a failed machine hangs, so the first one shows how long the others are worth waiting for.
  await answeredWithin(OTHERS_OPEN_MS + performance.now() - begunMs, Promise.allSettled(opening))
}
