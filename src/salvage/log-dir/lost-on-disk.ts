import { join } from 'node:path'
import type { PartitionEvidence, ReplicaRead } from '../../cluster/replica-log.js'
import { type PartitionState, partitionName, type TopicPartition } from '../../cluster/snapshot.js'
import { InputFileError } from '../../lib/input-file-error.js'
import type { ElectedPartition, ElectionReport } from '../../recovery/files/report-file.js'
import { lossUnder } from '../../recovery/planning/loss.js'
import { errorText } from '../../text/error-text.js'
import type { PartitionLoss } from '../take/partition-salvage.js'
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
    if (one.leader === dir.broker) {
      ledByIt += 1
      continue
    }
    const log = await storedLog(dir, one)
    if (typeof log === 'string') unreadable.push({ topic: one.topic, partition: one.partition, reason: log })
    else {
      logs.set(name, log)
      if (log.log.logEndOffset === 0 && one.leaderLog.logEndOffset > 0) empty.push(one)
      const lost = lossOfDisk(one, log)
      partitions.push({ ...lost, loss: before.withoutSaved(lost, lost.loss) })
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

function lossOfDisk({ topic, partition, leader, leaderLog }: ElectedPartition, { log }: StoredLog): PartitionLoss {
  const { topicId, ...history } = leaderLog
  const leaders = { ...log, ...history, broker: leader }
  const state: PartitionState = {
    topic,
    topicId,
    partition,
    leader,
    leaderEpoch: (history.epochs.at(-1)?.epoch ?? 0) + 1,
    replicas: [leader, log.broker],
    isr: [],
    elr: null,
    lastKnownElr: null,
    offlineReplicas: [],
  }
  const loss = lossUnder(leaders, [log], [leader, log.broker])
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
