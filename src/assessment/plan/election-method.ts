import type { Capabilities } from '../../kafka/cluster/cluster.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import { brokerList } from '../../lib/text/wording.js'

/** The election method as it was asked for; `auto`: the best that the cluster offers. */
export type MethodChoice = 'auto' | 'designated' | 'reorder' | 'unclean'

/** The election method that was asked for by name is none that this cluster offers. */
class MethodNotOfferedError extends Error {
  override readonly name = 'MethodNotOfferedError'
}

/** Why designated leaders are not used, by the first reason that holds; one line. */
export function whyNotDesignated({ brokers }: Capabilities): string {
  if (brokers.length === 0) return 'no broker was reached'
  const lacking = brokers.filter(({ designatedElection }) => !designatedElection)
  if (lacking.length > 0) return 'not every broker offers ElectLeaders 3 (KIP-1275)'
  const states = new Set(brokers.map(({ replicaLogInfoState }) => replicaLogInfoState))
  if (states.has('notConfigured')) {
    return 'ElectLeaders 3 is offered, but no key of GetReplicaLogInfo is configured (unstable.getReplicaLogInfoApiKey)'
  }
  const unproven = brokers.filter(({ replicaLogInfo }) => !replicaLogInfo).map(({ id }) => id)
  return `${brokerList(unproven)} did not prove GetReplicaLogInfo by an answer`
}

/** How elections will be made. Where it is unknown what the brokers are, `auto` plans as on a stock cluster, but writing needs the method by name. */
export function electionsBy(method: MethodChoice, capabilities: Capabilities): PlanningContext['elections'] {
  switch (method) {
    case 'auto':
      return capabilities.method === 'designated' ? 'designated' : 'stock'
    case 'designated':
      if (capabilities.method === 'designated') return 'designated'
      throw new MethodNotOfferedError(
        `--election-method designated: ${whyNotDesignated(capabilities)}; use --election-method reorder`,
      )
    case 'reorder':
      return 'stock'
    case 'unclean':
      return 'unclean'
  }
}
