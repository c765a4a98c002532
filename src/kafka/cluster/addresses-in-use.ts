import type { BrokerConfigRead } from './answers.js'
import { isServingDedicatedBroker, listensElsewhere, type NodeOnHost } from './nodes.js'
import { isDynamic } from './voter-set.js'

/**
 * Marks the running brokers that look for a static quorum only at its former addresses. A broker keeps the
 * controller.quorum.voters with which it started. Its disk does not show those once the settings are edited, so the
 * broker is asked. One that does not answer is not marked. Example: the controller moves from host a to host b, and
 * every server.properties is edited. Broker 2 was not restarted, still reports the voter at host a, and is marked.
 *
 * A different address may also be a DNS alias of the same controller. So a broker is checked only if the controllers
 * have fenced it, or if the settings of all nodes now name a controller by its own address.
 */
export async function withAddressesInUse(
  nodes: readonly NodeOnHost[],
  configOf: (broker: number) => Promise<BrokerConfigRead>,
): Promise<readonly NodeOnHost[]> {
  if (isDynamic(nodes.flatMap(({ entry }) => entry ?? []))) return nodes
  const controllers = nodes.flatMap(({ controller }) => controller ?? [])
  const marked = nodes.map(async (node) => {
    const isInDoubt = !node.isUnfenced || controllers.some(({ isBootstrap }) => isBootstrap)
    const read = isInDoubt && isServingDedicatedBroker(node) ? await configOf(node.id) : null
    const voters = (read?.kind === 'read' && read.voters) || []
    return listensElsewhere(controllers, voters) ? { ...node, hasOnlyFormerAddresses: true as const } : node
  })
  return Promise.all(marked)
}
