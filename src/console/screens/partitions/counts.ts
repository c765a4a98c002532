import type { ClusterSnapshot, Quorum } from '../../../kafka/cluster/snapshot.js'
import { type ReplicationCounts, replicationCounts } from '../../../kafka/replication/in-sync.js'

/** Once for each snapshot: frames come more often. */
const counted = new WeakMap<ClusterSnapshot, ReplicationCounts>()

export function countsOf(snapshot: ClusterSnapshot): ReplicationCounts {
  const counts = counted.get(snapshot) ?? replicationCounts(snapshot)
  counted.set(snapshot, counts)
  return counts
}

/** "3 voters (1 2 3), active 1"; "not reported". With ZooKeeper there is one controller, a broker. */
export function controllersText({ quorum, controller }: Pick<ClusterSnapshot, 'quorum' | 'controller'>): string {
  if (quorum !== null) return quorumText(quorum)
  if (controller === 'none') return 'NONE ACTIVE'
  return controller === null ? 'not reported' : `active ${controller}`
}

function quorumText({ leader, voters }: Quorum): string {
  const ids = voters.map(({ id }) => id).join(' ')
  return `${voters.length} ${voters.length === 1 ? 'voter' : 'voters'} (${ids}), ${leader === null ? 'NONE ACTIVE' : `active ${leader}`}`
}
