import type { BrokerConfigRead } from './answers.js'
import { isServingDedicatedBroker, listensElsewhere, type NodeOnHost } from './nodes.js'
import { isDynamic } from './voter-set.js'

/**
 * Marks the running brokers that look for a static quorum only at its former addresses. A broker keeps the
 * controller.quorum.voters with which it started. Its disk does not show those once the settings are edited, so the broker
 * is asked. One that does not answer is not marked.
 *
 * A broker may also know the same controllers by other names, such as aliases in DNS. So other addresses count only if
 * the settings of all nodes have the controllers' own by now, or if the controllers have fenced that broker.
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
