import { withoutSuffix } from '../../disks/log-dir/folder-names.js'
import type { MountedLogDir } from '../../disks/log-dir/mounted-log-dir.js'
import type { ElectedPartition } from '../../election/files/report-file.js'
import { type ClusterSnapshot, isCompacted, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { byEpoch, distinctOffsets, lossOf } from '../../kafka/replication/loss.js'
import { commonRanges, offsetsIn, withoutRanges } from '../../kafka/replication/ranges.js'
import { rankOrder } from '../../kafka/replication/rank.js'
import { findRecordsOnlyOnDisk, type RecordsOnlyOnDisk } from '../from-disk/lost-on-disk.js'
import type { SalvagedFile } from '../manifest.js'
import type { PartitionLoss } from '../take/partition-salvage.js'
import { type DiskTopic, mayHoldRecords } from './disk-topics.js'

/** The number of offsets at which a broker's log has diverged from the best log of its partition. */
interface DivergedTail extends TopicPartition {
  readonly broker: number
  readonly offsets: number
}

export interface WholeLogs extends RecordsOnlyOnDisk {
  readonly diverged: readonly DivergedTail[]
}

/** Describes a partition as if its leader had an empty log, so that every record on a disk counts as lost. */
export function withEmptyLeader(
  { topic, topicId, partition }: TopicPartition & { readonly topicId: string | null },
  { isCompacted, isTiered }: { readonly isCompacted: boolean; readonly isTiered: boolean },
): ElectedPartition {
  return {
    topic,
    partition,
    leader: Number.NaN,
    leaderLog: { topicId, logStartOffset: 0, logEndOffset: 0, epochs: [], epochCoverage: 'whole' },
    ...(isCompacted ? { isCompacted } : {}),
    ...(isTiered ? { isTiered } : {}),
  }
}

/** `withEmptyLeader` for partitions whose topics the cluster knows. */
export function withEmptyLeadersIn(
  { topicConfigs }: ClusterSnapshot,
  partitions: readonly Parameters<typeof withEmptyLeader>[0][],
): ElectedPartition[] {
  return partitions.map((partition) => {
    const config = topicConfigs.get(partition.topic)
    return withEmptyLeader(partition, { isCompacted: isCompacted(config), isTiered: config?.remoteStorage === true })
  })
}

/** Plans to save the best log of each partition of these topics. Other replicas fill in what that log cannot supply. */
export async function wholeLogs(
  dirs: readonly MountedLogDir[],
  clusterId: string,
  topics: readonly DiskTopic[],
): Promise<WholeLogs> {
  const filled = topics.map((topic) => ({ ...topic, logs: topic.logs.filter(mayHoldRecords) }))
  const byDir = Map.groupBy(
    filled.flatMap(({ logs }) => logs),
    ({ dir }) => dir,
  )
  const narrowed = dirs.map((dir) => {
    const names = (byDir.get(dir) ?? []).map(({ folder }) => folder)
    return { ...dir, clusterId, folders: Map.groupBy(names, withoutSuffix) }
  })
  const elected = filled.flatMap(({ topic, topicId, isCompacted, logs }) =>
    [...new Set(logs.map(({ partition }) => partition))]
      .sort((a, b) => a - b)
      .map((partition) => withEmptyLeader({ topic, topicId, partition }, { isCompacted, isTiered: false })),
  )
  const lost = await findRecordsOnlyOnDisk(narrowed, { clusterId, elected })
  const histories = lost.plan.partitions.map(bestHistory)
  return {
    ...lost,
    plan: { ...lost.plan, partitions: histories.map(({ planned }) => planned) },
    notFound: topics.flatMap(partitionsWithoutLog),
    diverged: histories.flatMap(({ diverged }) => diverged),
  }
}

/**
 * Narrows a partition's save to the offsets and epochs of its best log. Records that another replica has beyond or
 * instead of those are not saved, and are counted in `diverged`.
 */
function bestHistory(all: PartitionLoss): { readonly planned: PartitionLoss; readonly diverged: DivergedTail[] } {
  const { topic, partition, evidence } = all
  const logs = evidence.replicas.filter((log) => log.kind === 'read').sort(rankOrder(evidence, 'rank'))
  const [best] = logs
  if (best === undefined) return { planned: all, diverged: [] }
  const history = byEpoch(best, best.logStartOffset, best.logEndOffset)
  const perReplica = all.loss.perReplica.map(({ broker, offsets, ranges: held }) => {
    const ranges = commonRanges(held, history)
    return { broker, offsets: offsets === null ? null : offsetsIn(ranges), ranges }
  })
  const atLeast = distinctOffsets(perReplica.flatMap(({ ranges }) => ranges))
  return {
    planned: { ...all, loss: { known: all.loss.known === null ? null : atLeast, atLeast, perReplica } },
    diverged: logs.flatMap((log) => {
      const offsets = offsetsIn(lossOf(best, log).ranges)
      return offsets === 0 ? [] : { topic, partition, broker: log.broker, offsets }
    }),
  }
}

/** Missing partitions are not listed above this count. A folder named `backup-20260101` would imply millions. */
const MAX_PARTITIONS = 100_000

function partitionsWithoutLog({ topic, partitions, logs }: DiskTopic): TopicPartition[] {
  const found = new Set(logs.map(({ partition }) => partition))
  const all = Array.from({ length: partitions > MAX_PARTITIONS ? 0 : partitions }, (_, partition) => partition)
  return all.filter((partition) => !found.has(partition)).map((partition) => ({ topic, partition }))
}

/** Finds a file of an earlier take that is not part of the planned history. One folder must not mix two histories. */
export function fileOfOtherHistory({ plan }: WholeLogs, files: readonly SalvagedFile[]): SalvagedFile | undefined {
  const planned = new Map(plan.partitions.map((one) => [partitionName(one), one]))
  return files.find((file) => {
    const history = planned.get(partitionName(file))?.loss.perReplica.flatMap(({ ranges }) => ranges)
    return history !== undefined && withoutRanges(file.ranges, history).length > 0
  })
}
