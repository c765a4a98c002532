import { hasNoQuorum } from '../../incident/nodes/observe-nodes.js'
import type { Reading } from '../../incident/state/reading.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import type { ClusterSnapshot } from '../../kafka/cluster/snapshot.js'

/** Without a quorum no controller names the voters, while a broker still reports its own configuration. */
export async function configuredVoters(
  cluster: Pick<Cluster, 'brokerConfig'>,
  snapshot: ClusterSnapshot,
): Promise<Pick<Reading, 'configuredVoters'>> {
  const broker = hasNoQuorum(snapshot) ? snapshot.brokers.find(({ state }) => state === 'up') : undefined
  const read = broker === undefined ? null : await cluster.brokerConfig(broker.id)
  return read?.kind === 'read' && read.voters !== undefined ? { configuredVoters: read.voters } : {}
}
