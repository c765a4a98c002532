import type { BrokerLink } from './broker-link.js'
import type { ClusterSession } from './session.js'

/**
 * Why what answers there is not, or may not be, that broker; null: no doubt. Where its identity cannot be asked for, the address that the cluster
 * advertises is believed, one of the operator's is not. @throws TransportError
 */
export async function identityDoubt(session: ClusterSession, id: number, link: BrokerLink): Promise<string | null> {
  const identity = await session.identity(id, link)
  if (identity.kind === 'confirmed') return null
  if (identity.kind === 'unconfirmed' && !session.connections.hasEndpoint(id)) return null
  return identity.text
}
