import { unreadGroupLines } from '../../assessment/consumers/impact.js'
import type { GroupsReading, PartitionCommits } from '../../incident/state/group-events.js'
import type { Commit } from '../../incident/state/truncation.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import { coordinatingPartition } from '../../kafka/cluster/consumers.js'
import { byPartition, PartitionMap } from '../../kafka/cluster/partition-map.js'
import { reportedLog } from '../../kafka/cluster/replica-log.js'
import { type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import { addTo } from '../../lib/groups.js'
import { NONE } from '../../lib/shared-lists.js'
import { errorText } from '../../lib/text/error-text.js'
import { CONSUMERS_WITHIN_MS } from './read-consumer-impact.js'

export type GroupsCluster = Pick<Cluster, 'groupOffsets' | 'readPartitions' | 'readReplicaLogs'>

/** Reads the committed offsets of these partitions, and then the leaders' logs of those with any. It never rejects. */
export function readGroups(cluster: GroupsCluster, wanted: readonly PartitionState[]): Promise<GroupsReading> {
  return readOrReject(cluster, wanted).catch((error: unknown) => ({
    partitions: new PartitionMap(),
    coordinated: new Map(),
    notRead: [errorText(error)],
  }))
}

async function readOrReject(cluster: GroupsCluster, wanted: readonly PartitionState[]): Promise<GroupsReading> {
  const read = await cluster.groupOffsets(wanted, CONSUMERS_WITHIN_MS)
  const notRead = new Set(unreadGroupLines(read))
  const commits = new Map<string, Commit[]>()
  const isActive = (group: string): boolean => read.listed.get(group)?.hasMembers === true
  for (const { topic, partition, ...commit } of read.offsets)
    addTo(commits, partitionName({ topic, partition }), { ...commit, isActive: isActive(commit.group) })
  for (const { group, offset, startOffset: shareStart, offsetReason, ...partition } of read.shareOffsets) {
    if (offset === null || shareStart === null)
      notRead.add(`the offset of share group ${group} is unknown (${offsetReason})`)
    else
      addTo(commits, partitionName(partition), {
        group,
        offset,
        leaderEpoch: null,
        isActive: isActive(group),
        shareStart,
      })
  }
  const partitions = new PartitionMap<PartitionCommits>()
  const consumed: PartitionState[] = []
  for (const state of wanted) {
    if (commits.has(partitionName(state))) consumed.push(state)
    else partitions.set(state, { state, log: null, commits: NONE })
  }
  const { found: states, missing } =
    consumed.length === 0 ? { found: [], missing: [] } : await cluster.readPartitions(consumed, { elr: false })
  for (const { text } of missing) notRead.add(text)
  const leaders = states.flatMap((state) =>
    typeof state.leader === 'number' ? { ...state, replicas: [state.leader] } : [],
  )
  const options = { durationMs: CONSUMERS_WITHIN_MS, history: false }
  const logs = byPartition(leaders.length === 0 ? [] : await cluster.readReplicaLogs(leaders, options))
  for (const state of states) {
    const log = reportedLog(logs.get(state)?.replicas[0]) ?? null
    partitions.set(state, { state, log, commits: commits.get(partitionName(state)) ?? NONE })
  }
  // The groups by the partition of __consumer_offsets that stores their commits.
  const coordinated = Map.groupBy([...read.listed.keys()], (group) =>
    coordinatingPartition(group, read.partitions ?? 1),
  )
  return { partitions, coordinated, notRead: [...notRead] }
}
