import { hasNoQuorum } from '../../incident/nodes/observe-nodes.js'
import type { Reading } from '../../incident/state/reading.js'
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
