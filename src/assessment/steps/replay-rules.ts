import { rangesToReplay } from '../../incident/ledger.js'
import { unmatchedIn } from '../../incident/log-ranges.js'
import type { WatchedPartition } from '../../incident/record.js'
import { isLeftOutOfReplay } from '../../incident/recovery-options.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { INTERNAL_TOPICS, knownLeader, type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import { offsetsIn } from '../../kafka/replication/ranges.js'
import { rankOrder } from '../../kafka/replication/rank.js'
import { replicaOnBroker } from './partition.js'
import type { ProposedStep } from './step.js'
import type { World } from './world.js'

/**
 * Whether the partition is offline and its future leader lacks some of the saved records. `leader` is the log of the
 * leader in the forecast. If that log is unknown, the best known log is used. False for Kafka's internal topics.
 */
function willLackSaved({ topic, logs, saved }: WatchedPartition, state: PartitionState, leader?: ReplicaLog): boolean {
  if (state.leader !== null || saved.length === 0 || INTERNAL_TOPICS.has(topic)) return false
  const log = leader ?? logs.map(({ log }) => log).sort(rankOrder(state, 'rank'))[0]
  return log !== undefined && saved.some(({ ranges }) => unmatchedIn(log, ranges).length > 0)
}

/** Replays the saved records that the leaders lack, except in the topics that the operator has left out. */
export function produce({
  incident,
  reading,
  partitions,
  topicsWithSavedTruncation,
  isForecast,
}: World): ProposedStep | null {
  const offline = new Set(
    partitions.filter(({ state }) => state.leader === null).map(({ state }) => partitionName(state)),
  )
  // Skip deleted topics, since their records cannot be replayed.
  const existing = incident.progress.partitions.flatMap((watched) => {
    const state = findPartition(reading.snapshot.partitions, watched)
    return state === undefined || isLeftOutOfReplay(incident.progress, watched.topic) ? [] : [{ watched, state }]
  })
  const due = existing
    .filter(({ watched }) => !offline.has(partitionName(watched)))
    .map(({ watched }) => ({ watched, ranges: rangesToReplay(watched, reading.missingFolders) }))
    .filter(({ ranges }) => ranges.length > 0)
  const leaders = new Map<string, ReplicaLog>()
  for (const { state, replicas } of isForecast ? partitions : []) {
    const log = replicaOnBroker(replicas, knownLeader(state.leader))?.log
    if (log != null) leaders.set(partitionName(state), log)
  }
  const isExpected =
    [...topicsWithSavedTruncation].some((topic) => !isLeftOutOfReplay(incident.progress, topic)) ||
    (isForecast &&
      existing.some(({ watched, state }) => willLackSaved(watched, state, leaders.get(partitionName(state)))))
  if (!(reading.isLive || isForecast) || (due.length === 0 && !isExpected)) return null
  const folders = due
    .flatMap(({ watched }) => watched.saved.map(({ folder }) => folder))
    .filter((folder) => !reading.missingFolders.has(folder))
  const offsets = due.reduce((sum, { ranges }) => sum + offsetsIn(ranges), 0)
  return {
    action: { kind: 'produce', folders: [...new Set(folders)], offsets },
    partitions: due.map(({ watched }) => watched),
  }
}
