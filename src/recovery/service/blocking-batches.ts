import type { Progress } from '../../incident/state/progress.js'
import { type BatchCluster, type BatchSearch, intactPart } from '../../kafka/cluster/intact-batches.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import type { ServiceFault } from '../../kafka/cluster/service.js'
import { type ClusterSnapshot, isUnreachedEpoch, partitionName } from '../../kafka/cluster/snapshot.js'

// A damaged batch in a leader's log stops every follower and consumer at its offset, although the partition has a
// leader. This file fetches from the leader to find such a batch, and from the other in-sync replicas to find one that
// is intact there and could lead instead.

/** Where a leader's log is searched for damage. */
export interface Search extends BatchSearch {
  readonly leader: number
  /**
   * A follower that has left the ISR, but has reached the leader's high watermark. It is proposed as the leader only if
   * no in-sync replica is intact, and could be the `successor`.
   */
  readonly heir?: number
}

/** Maximum partitions that one call of `faultsFoundBy` searches. The next reading finds those that are left. */
const SEARCHED_PARTITIONS = 10

export async function faultsFoundBy(cluster: BatchCluster, searches: readonly Search[]): Promise<ServiceFault[]> {
  const found = await Promise.all(searches.slice(0, SEARCHED_PARTITIONS).map((one) => faultInLeaderLog(cluster, one)))
  return found.filter((one) => one !== null)
}

/** Selects the leaders' logs in which a save has found damage. After a clean stop, Kafka loads them unrepaired. */
export function searchesAtKnownDamage(progress: Progress, { partitions }: ClusterSnapshot): Search[] {
  return progress.partitions.flatMap((watched) =>
    (watched.damaged ?? []).flatMap(({ broker, ranges: [first] }) => {
      const state = findPartition(partitions, watched)
      return state?.leader === broker && first !== undefined
        ? { state, leader: broker, offset: first.from, fetches: 1 }
        : []
    }),
  )
}

/** Finds the damaged batch that stops a leader's readers, and an in-sync replica that is intact there, if any. */
async function faultInLeaderLog(cluster: BatchCluster, search: Search): Promise<ServiceFault | null> {
  const { state, leader } = search
  const { end, isDamaged, firstEpoch = 0 } = await intactPart(cluster, leader, search)
  if (!isDamaged) return isUnreachedEpoch(firstEpoch, state) ? epochAheadFault(search, firstEpoch) : null
  const fault = {
    code: 'damagedLog',
    broker: leader,
    partitions: [{ topic: state.topic, partition: state.partition }],
    cause: `The log of ${partitionName(state)} on its leader, broker ${leader}, is damaged at offset ${end}. Its readers stop there.`,
  } as const
  for (const successor of state.isr.filter((id) => id !== leader)) {
    const other = await intactPart(cluster, successor, search)
    if (!other.isDamaged && other.end > end)
      return { ...fault, successor, offset: end, fix: `Make broker ${successor} its leader.` }
  }
  if (search.heir !== undefined)
    return {
      ...fault,
      fix: `Broker ${search.heir} has all committed records, but cannot copy the rest. Stop broker ${leader}. If the partition then has no leader, run "elect --leader ${partitionName(state)}=${search.heir}". Then run recover, which saves the rest from the disk and replays it.`,
    }
  return {
    ...fault,
    fix: 'No in-sync replica was found whole there. Move its consumers past the damaged batch. Delete nothing unless a follower is stuck at that offset. It goes on only once kafka-delete-records.sh has deleted that batch AND ALL EARLIER RECORDS, also those in tiered storage, so copy the folder of the partition and its remote segments first.',
  }
}

/** A follower skips each batch whose leader epoch the partition has not reached (KAFKA-18723). */
function epochAheadFault({ state, leader }: Search, epoch: number): ServiceFault {
  return {
    code: 'stalledFollower',
    broker: leader,
    partitions: [{ topic: state.topic, partition: state.partition }],
    cause: `Followers refuse the records of ${partitionName(state)} from leader epoch ${epoch}, because the controllers have only reached ${state.leaderEpoch}, as after their restore from a backup.`,
    fix: `Each change of leader raises the epoch: stop broker ${leader}, and run recover, which starts it again. That can take several rounds.`,
  }
}
