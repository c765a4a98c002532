import type { Capabilities } from '../../kafka/cluster/cluster.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import { brokerList } from '../../lib/text/wording.js'

/** The election method that the operator asked for. `auto` is the best one that the cluster offers. */
export type MethodChoice = 'auto' | 'designated' | 'reorder' | 'unclean'

/** The cluster does not offer the election method that the operator named. */
class MethodNotOfferedError extends Error {
  override readonly name = 'MethodNotOfferedError'
}

/** Returns the first reason why designated leaders cannot be used, in one line. */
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

/**
 * Decides how elections will be made. For unrecognized brokers, `auto` plans as for stock Kafka, but the election
 * itself is refused until the operator names a method.
 */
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
