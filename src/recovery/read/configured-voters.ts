import { hasNoQuorum } from '../../incident/nodes/observe-nodes.js'
import type { Reading } from '../../incident/state/reading.js'
import { withAddressesInUse } from '../../kafka/cluster/addresses-in-use.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import type { ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import { failedVotersOf } from '../../kafka/cluster/voters.js'

/** Reads the voters from a broker's settings if there is no quorum to ask, or it names no hosts (before 3.9). */
export async function configuredVoters(
  cluster: Pick<Cluster, 'brokerConfig'>,
  snapshot: ClusterSnapshot,
): Promise<Pick<Reading, 'configuredVoters'>> {
  const isNeeded = hasNoQuorum(snapshot) || failedVotersOf(snapshot).some(({ listeners }) => listeners?.length === 0)
  const broker = isNeeded ? snapshot.brokers.find(({ state }) => state === 'up') : undefined
  const read = broker === undefined ? null : await cluster.brokerConfig(broker.id)
  return read?.kind === 'read' && read.voters !== undefined ? { configuredVoters: read.voters } : {}
}

/** Completes the nodes on the hosts with what only the running brokers know, if those report no quorum. */
export async function withStrandedBrokers(
  cluster: Pick<Cluster, 'brokerConfig'>,
  snapshot: ClusterSnapshot,
): Promise<ClusterSnapshot> {
  if (snapshot.nodes === undefined || !snapshot.brokers.some(({ state }) => state === 'up')) return snapshot
  return { ...snapshot, nodes: await withAddressesInUse(snapshot.nodes, (broker) => cluster.brokerConfig(broker)) }
}
