import { join } from 'node:path'
import type { PartitionEvidence, ReplicaLog, ReplicaRead } from '../../cluster/replica-log.js'
import { type PartitionState, partitionName, type TopicPartition } from '../../cluster/snapshot.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { type ElectedPartition, type ElectionReport, isResultKnown } from '../../recovery/files/report-file.js'
import { lossOf } from '../../recovery/planning/loss.js'
import type { Loss, LostRange } from '../../recovery/planning/plan.js'
import type { EpochHistory } from '../../recovery/planning/truncation.js'
import { errorText } from '../../text/error-text.js'
import type { PartitionLoss } from '../take/partition-salvage.js'
import { offsetsIn, withoutRanges } from '../take/ranges.js'
import type { ClusterToSave, PlanToSave } from '../take/take.js'
import { AlreadySaved } from './already-saved.js'
import { type MountedLogDir, topicIdIn } from './mounted-log-dir.js'
import { StoredLog } from './stored-log.js'

/** What a disk holds beyond the leaders that were elected without it. */
export interface LostOnDisk {
  readonly plan: PlanToSave
  /** Reads the disk as a salvage reads brokers. */
  readonly disk: ClusterToSave
  /** Partitions of the report that are on the disk and could not be compared; one line each. */
  readonly unreadable: readonly (TopicPartition & { readonly reason: string })[]
  /** Partitions that never had a record on this disk, though their leader had: it may be a new disk, or a copy that failed. */
  readonly empty: readonly TopicPartition[]
  /** Partitions on the disk whose elected leader is its own broker: that log lost nothing. */
  readonly ledByIt: number
}

/**
 * Compares the logs of a directory with those that the elections of a report made leaders.
 * @param before what was saved before that election
 * @throws InputFileError for a disk of another cluster
 */
export async function lostOnDisk(
  dir: MountedLogDir,
  { clusterId, elected }: Pick<ElectionReport, 'clusterId' | 'elected'>,
  before = new AlreadySaved([]),
): Promise<LostOnDisk> {
  if (dir.clusterId !== null && dir.clusterId !== clusterId) {
    throw new InputFileError(`${dir.path}: is of cluster ${dir.clusterId}, the report is of ${clusterId}`)
  }
  const logs = new Map<string, StoredLog>()
  const partitions: PartitionLoss[] = []
  const unreadable: (TopicPartition & { readonly reason: string })[] = []
  const empty: TopicPartition[] = []
  let ledByIt = 0
  for (const one of elected) {
    const name = partitionName(one)
    if (!dir.folders.has(name)) continue
    if (one.leader === dir.broker && isResultKnown(one)) {
      ledByIt += 1
      continue
    }
    const log = await storedLog(dir, one)
    if (typeof log === 'string') unreadable.push({ topic: one.topic, partition: one.partition, reason: log })
    else {
      logs.set(name, log)
      if (log.log.logEndOffset === 0 && one.leaderLog.logEndOffset > 0) empty.push(one)
      const lost = lossOfDisk(one, log)
      // Where another leader may lack more, what was saved lies in the middle. A gap there could hide the marker that aborts a transaction.
      partitions.push(isResultKnown(one) ? { ...lost, loss: before.withoutSaved(lost, lost.loss) } : lost)
    }
  }
  const plan = { clusterId, planId: null, partitions }
  return { plan, disk: clusterOf(clusterId, partitions, logs), unreadable, empty, ledByIt }
}

async function storedLog(dir: MountedLogDir, one: ElectedPartition): Promise<StoredLog | string> {
  const name = partitionName(one)
  const folder = join(dir.path, name)
  const topicId = await topicIdIn(folder)
  if (topicId !== null && one.leaderLog.topicId !== null && topicId !== one.leaderLog.topicId) {
    return 'this disk holds another topic of that name: it was deleted and created again'
  }
  return StoredLog.open(folder, dir.broker, dir.deletedTo.get(name) ?? 0).catch(errorText)
}

/** The logs that may have become leader, without that of this broker. */
function otherLeaders({ leader, leaderLog, possibleLeaders }: ElectedPartition, broker: number): EpochHistory[] {
  return (possibleLeaders ?? [{ ...leaderLog, broker: leader }]).filter((log) => log.broker !== broker)
}

/** All that one of these leaders cuts from the log. What the real one still has is left out when it is produced. */
function lossUnderAny(leaders: readonly EpochHistory[], log: ReplicaLog): Loss {
  const losses = leaders.map((leader) => lossOf(leader, log))
  const ranges: LostRange[] = []
  for (const loss of losses) ranges.push(...withoutRanges(loss.ranges, ranges))
  ranges.sort((a, b) => a.from - b.from)
  const atLeast = offsetsIn(ranges)
  const known = losses.every(({ offsets }) => offsets !== null) ? atLeast : null
  return { known, atLeast, perReplica: [{ broker: log.broker, offsets: known, ranges }] }
}

function lossOfDisk(elected: ElectedPartition, { log }: StoredLog): PartitionLoss {
  const { topic, partition, leader } = elected
  const { topicId, epochs } = elected.leaderLog
  const state: PartitionState = {
    topic,
    topicId,
    partition,
    leader,
    leaderEpoch: (epochs.at(-1)?.epoch ?? 0) + 1,
    replicas: [leader, log.broker],
    isr: [],
    elr: null,
    lastKnownElr: null,
    offlineReplicas: [],
  }
  const loss = lossUnderAny(otherLeaders(elected, log.broker), log)
  return { topic, topicId, partition, loss, evidence: { state, replicas: [log], readAt: new Date(0) } }
}

function clusterOf(
  clusterId: string,
  partitions: readonly PartitionLoss[],
  logs: ReadonlyMap<string, StoredLog>,
): ClusterToSave {
  return {
    readPartitions: async () => ({
      found: partitions.map(({ evidence }) => evidence.state),
      missing: [],
      brokersUp: new Set(),
      clusterId,
    }),
    directories: async () => ({ kind: 'read', logDirs: [], topics: new Set() }),
    // Whether a topic is compacted is not written on a disk.
    topicConfigs: async () => new Map(),
    readReplicaLogs: async (partitions) =>
      partitions.map((state): PartitionEvidence => {
        const log = logs.get(partitionName(state))?.log
        return { state, replicas: log === undefined ? [] : [log satisfies ReplicaRead], readAt: new Date(0) }
      }),
    records: {
      async fetch(_broker, wanted, { maxBytes }) {
        // One log after the other: a disk reads best in one go.
        const [first] = wanted
        const log = first === undefined ? undefined : logs.get(partitionName(first))
        if (first === undefined || log === undefined) return []
        const { topic, partition, offset } = first
        try {
          return [{ topic, partition, kind: 'records', bytes: await log.read(offset, maxBytes) }]
        } catch (error) {
          return [{ topic, partition, kind: 'error', code: -1, text: errorText(error), retriable: true }]
        }
      },
    },
  }
}
