import type { Progress } from '../../incident/state/record.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import { readReadingDanger } from '../../kafka/cluster/failed-directories.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import type { ServiceFault } from '../../kafka/cluster/service.js'
import {
  type ClusterSnapshot,
  isUnreachedEpoch,
  type PartitionState,
  partitionName,
} from '../../kafka/cluster/snapshot.js'
import { ErrorCode } from '../../kafka/protocol/error-codes.js'
import { TransportError } from '../../kafka/protocol/transport/transport-error.js'
import { MalformedBatchError } from '../../kafka/records/malformed-batch-error.js'
import { batchesIn, isIntact } from '../../kafka/records/read-batches.js'

type BatchCluster = Pick<Cluster, 'records' | 'directories'>

const LIMITS = { maxBytes: 1024 * 1024, timeoutMs: 10_000 }

/** Where a leader's log is searched for damage. Each fetch reads one MiB. */
export interface Search {
  readonly state: PartitionState
  readonly leader: number
  readonly offset: number
  readonly fetches: number
  /** A follower that has left the ISR, but has reached the leader's high watermark. */
  readonly heir?: number
}

/** Maximum partitions that are searched for one cause. The next reading finds those that are left. */
const SEARCHED_PARTITIONS = 10

export async function faultsFoundBy(cluster: BatchCluster, searches: readonly Search[]): Promise<ServiceFault[]> {
  const found = await Promise.all(searches.slice(0, SEARCHED_PARTITIONS).map((one) => faultInLeaderLog(cluster, one)))
  return found.filter((one) => one !== null)
}

/** Where a save has found damage in the log of a broker that leads now. After a clean stop, Kafka can load such a log whole. */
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

/** The batch at which a leader's readers stop, with an in-sync replica that is whole there. Null: there is none. */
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
    if (!other.isDamaged && other.end > end) return { ...fault, successor, fix: `Make broker ${successor} its leader.` }
  }
  if (search.heir !== undefined)
    return {
      ...fault,
      fix: `Broker ${search.heir} has all committed records, but cannot copy the rest. Stop broker ${leader}. If the partition then has no leader, run "elect --leader ${partitionName(state)}=${search.heir}". Then run recover, which saves the rest from the disk and replays it.`,
    }
  return {
    ...fault,
    fix: 'No in-sync replica was found whole there. Move its consumers past the damaged batch. Followers go on only once kafka-delete-records.sh has deleted that batch AND ALL EARLIER RECORDS, so copy the folder of the partition first.',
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

/** Where the intact batches end that could be read, and whether damage follows them. */
async function intactPart(
  cluster: BatchCluster,
  broker: number,
  { state: { topic, partition }, offset, fetches }: Search,
): Promise<{ end: number; isDamaged: boolean; firstEpoch?: number | undefined }> {
  let end = offset
  let firstEpoch: number | undefined
  if ((await readReadingDanger(cluster, broker)) !== null) return { end, isDamaged: false }
  try {
    for (let [done, from] = [0, -1]; done < fetches && from < end; done += 1) {
      from = end
      const [answer] = await cluster.records.fetch(broker, [{ topic, partition, offset: from }], LIMITS)
      if (answer?.kind !== 'records')
        return { end, isDamaged: answer?.kind === 'error' && answer.code === ErrorCode.CORRUPT_MESSAGE }
      for (const batch of batchesIn(answer.bytes)) {
        if (!isIntact(batch)) return { end, isDamaged: true }
        firstEpoch ??= batch.leaderEpoch
        end = batch.lastOffset + 1
      }
    }
  } catch (error) {
    if (error instanceof MalformedBatchError) return { end, isDamaged: error.kind === 'broken' }
    if (!(error instanceof TransportError)) throw error
  }
  return { end, isDamaged: false, firstEpoch }
}
