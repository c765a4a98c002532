import { join } from 'node:path'
import { findLeftOutLogDirs, type LeftOutLogDir } from '../../disks/inspection/former-dirs.js'
import { listLogFiles } from '../../disks/log-dir/log-files.js'
import type { Disks } from '../../hosts/disks.js'
import { isLateEnoughToBeEmptied } from '../../incident/detectors/led-to-read.js'
import type { SeenCluster, SeenDirectory } from '../../incident/state/seen-placements.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import { byPartition } from '../../kafka/cluster/partition-map.js'
import { reportedLog } from '../../kafka/cluster/replica-log.js'
import {
  type ClusterSnapshot,
  isCompacted,
  type PartitionState,
  partitionName,
  sameTopic,
} from '../../kafka/cluster/snapshot.js'
import { answeredWithin } from '../../lib/deadline.js'
import { hostPath } from '../../lib/files/host-path.js'

type LogsCluster = Pick<Cluster, 'leaderStarts' | 'readReplicaLogs' | 'topicConfigs'>

/** A partition whose log starts at offset 0, in a leader epoch that an emptied log can have. */
type LateLog = PartitionState & { readonly firstEpoch: number }

/** How long the brokers, and then each host, are waited for. */
const ANSWER_MS = 5_000

/**
 * Finds the directories that these running brokers have started without, although they hold records that the leaders lack.
 *
 * Example: /data2 is taken out of the log.dirs of broker 1, which creates the only replica of orders-0 again, and leads
 * with it. Nothing is offline, and the log looks like one that was first written in epoch 2. Only the old folder on the
 * host, or its size in an earlier reading, shows that there were records before.
 * @param disks null if no host is reached
 */
export async function leftOutDirsOfLeaders(
  cluster: LogsCluster,
  snapshot: ClusterSnapshot,
  brokers: readonly number[],
  disks: Disks | null,
  seen: SeenCluster,
): Promise<Map<number, LeftOutLogDir[]>> {
  const pathsOf = (id: number) => (snapshot.logDirs ?? []).flatMap(({ broker, path }) => (broker === id ? path : []))
  const missing = seen.directories.filter(
    ({ broker, path }) => pathsOf(broker).length > 0 && !pathsOf(broker).includes(path),
  )
  if (disks === null && missing.length === 0) return new Map()
  const led = snapshot.partitions.filter(({ leaderEpoch }) => isLateEnoughToBeEmptied(leaderEpoch))
  const starts = await cluster.leaderStarts(led, ANSWER_MS)
  const late = led.flatMap((state): LateLog | [] => {
    const { offset, epoch = null } = starts.get(state) ?? {}
    return offset === 0 && epoch !== null && isLateEnoughToBeEmptied(epoch) ? { ...state, firstEpoch: epoch } : []
  })
  const found = brokers.map(async (broker): Promise<[number, LeftOutLogDir[]]> => {
    const own = late.filter(({ replicas }) => replicas.includes(broker))
    const onHost = disks && (await answeredWithin(ANSWER_MS, dirsOnHost(disks, broker, snapshot.clusterId, own)))
    const remembered = onHost?.length ? [] : missing.filter((dir) => dir.broker === broker)
    const dirs = [...(onHost ?? []), ...(await Promise.all(remembered.map((dir) => withShrunkLogs(cluster, dir, own))))]
    return [broker, dirs.filter(({ partitions }) => partitions.length > 0)]
  })
  return new Map((await Promise.all(found)).filter(([, dirs]) => dirs.length > 0))
}

/** A folder that begins in the same epoch as the leader's log is only a leftover of a copy. */
async function dirsOnHost(
  disks: Disks,
  broker: number,
  clusterId: string,
  logs: readonly LateLog[],
): Promise<LeftOutLogDir[]> {
  const dirs = await findLeftOutLogDirs(disks, { broker, clusterId }, logs)
  const older = dirs.map(async ({ path, partitions }) => {
    const held = new Set<PartitionState>(partitions)
    const checked = logs
      .filter((log) => held.has(log))
      .map(async (log) => {
        const { epochs } = await listLogFiles(disks, join(hostPath(broker, path), partitionName(log)), () => {})
        return (epochs[0]?.epoch ?? log.firstEpoch) < log.firstEpoch ? log : []
      })
    return { path, partitions: (await Promise.all(checked)).flat() }
  })
  return (await Promise.all(older)).filter(({ partitions }) => partitions.length > 0)
}

/** A log that starts at offset 0 has lost nothing to retention. Unless it is compacted, it cannot have become smaller. */
async function withShrunkLogs(
  cluster: LogsCluster,
  { path, replicas }: SeenDirectory,
  logs: readonly LateLog[],
): Promise<LeftOutLogDir> {
  const earlier = new Map((replicas ?? []).map((replica) => [partitionName(replica), replica]))
  const sizeBefore = (state: PartitionState): number => {
    const replica = earlier.get(partitionName(state))
    return replica !== undefined && sameTopic(replica, state.topicId) ? (replica.sizeBytes ?? 0) : 0
  }
  const held = logs.filter((state) => sizeBefore(state) > 0)
  if (held.length === 0) return { path, partitions: [] }
  const read = byPartition(await cluster.readReplicaLogs(held, { durationMs: ANSWER_MS, history: true }))
  const configs = await cluster.topicConfigs([...new Set(held.map(({ topic }) => topic))])
  const partitions = held.filter((state) => {
    const log = reportedLog(read.get(state)?.replicas.find(({ broker }) => broker === state.leader))
    if (log?.sizeBytes == null) return false
    return isCompacted(configs.get(state.topic)) ? log.logEndOffset === 0 : log.sizeBytes < sizeBefore(state)
  })
  return { path, partitions }
}
