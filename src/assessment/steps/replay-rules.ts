import { rangesToReplay, salvagesOf, seenRangesLackedBy, withTruncated } from '../../incident/ledger/ledger.js'
import type { WatchedPartition } from '../../incident/state/progress.js'
import { isLeftOutOfReplay } from '../../incident/state/recovery-options.js'
import { byPartition, findPartition } from '../../kafka/cluster/partition-map.js'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { knownLeader } from '../../kafka/cluster/snapshot.js'
import { offsetsIn } from '../../kafka/replication/ranges.js'
import { rankOrder } from '../../kafka/replication/rank.js'
import { type Partition, replicaOnBroker, standingOf } from './partition.js'
import type { ProposedStep } from './step.js'
import type { World } from './world.js'

/**
 * Replays the saved records that the leaders lack, except in the topics that the operator has left out. A salvage is a
 * folder of saved records. The step names the partitions that have a leader and are `due`. It is also proposed, without
 * offsets, if a forecast expects that an earlier election or start truncates saved records (`isExpected`).
 */
export function produce({
  incident,
  reading,
  partitions,
  topicsWithSavedTruncation,
  isForecast,
}: World): ProposedStep | null {
  const salvaged = incident.progress.partitions.filter(
    (watched) => salvagesOf(watched, reading.missingFolders).length > 0,
  )
  if (salvaged.length + topicsWithSavedTruncation.size === 0) return null
  const forecast = byPartition(partitions)
  // Skip deleted topics, since their records cannot be replayed.
  const existing = salvaged.flatMap((watched) => {
    const state = findPartition(reading.snapshot.partitions, watched)
    return state === undefined || isLeftOutOfReplay(incident.progress, watched.topic) ? [] : [{ watched, state }]
  })
  const due = existing
    .filter(({ watched }) => forecast.get(watched)?.state.leader !== null)
    .map(({ watched }) => ({ watched, ranges: rangesToReplay(watched, reading.missingFolders) }))
    .filter(({ ranges }) => ranges.length > 0)
  const awaitsReplayOnceLed = ({ watched, state }: (typeof existing)[number]): boolean => {
    if (state.leader !== null) return false
    const log = expectedLeaderLog(forecast.get(state), watched)
    if (log === null) return false
    const led = withTruncated(watched, seenRangesLackedBy(log, watched, reading.missingFolders))
    return rangesToReplay(led, reading.missingFolders).length > 0
  }
  const isExpected =
    [...topicsWithSavedTruncation].some((topic) => !isLeftOutOfReplay(incident.progress, topic)) ||
    (isForecast && existing.some(awaitsReplayOnceLed))
  if (!(reading.isLive || isForecast) || (due.length === 0 && !isExpected)) return null
  const folders = due.flatMap(({ watched }) => salvagesOf(watched, reading.missingFolders).map(({ folder }) => folder))
  const offsets = due.reduce((sum, { ranges }) => sum + offsetsIn(ranges), 0)
  return {
    action: { kind: 'produce', folders: [...new Set(folders)], offsets },
    partitions: due.map(({ watched }) => watched),
  }
}

/** The log of the leader in the forecast, or the best log that was seen if that one is unread. */
function expectedLeaderLog(partition: Partition | undefined, { logs }: WatchedPartition): ReplicaLog | null {
  if (partition === undefined) return null
  const { state, replicas } = partition
  const seen = logs.map(({ log }) => ({ log, isRefilled: false }))
  return (
    replicaOnBroker(replicas, knownLeader(state.leader))?.log ??
    logs.map(({ log }) => log).sort(rankOrder({ state, standing: standingOf(seen) }, 'rank'))[0] ??
    null
  )
}
