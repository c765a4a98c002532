import type { BrokerLink } from './broker-link.js'
import type { ClusterSession } from './session.js'

/**
 * Says why the server on this link is not, or may not be, broker `id`. Returns null if there is no doubt. If the server
 * cannot be asked for its identity, an advertised address is trusted, but the operator's endpoint is not.
 * @throws TransportError
 */
export async function identityDoubt(session: ClusterSession, id: number, link: BrokerLink): Promise<string | null> {
  const identity = await session.identity(id, link)
  if (identity.kind === 'confirmed') return null
  if (identity.kind === 'unconfirmed' && !session.connections.hasEndpoint(id)) return null
  return identity.text
}
